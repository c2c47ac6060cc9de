#!/usr/bin/env bash
# Versions, packages and build settings of the lab's tools; sourced by build.sh and pin-shared.sh, which set "here".
# shellcheck disable=SC2034,SC2154,SC2206 # the caller sets "here" and reads the other variables; no package has a space in its name

# required MODULE: prints a module's version in the shared module's go.mod, without "v".
required() { awk -v module="$1" '$1 == module && $2 ~ /^v/ { print substr($2, 2); exit }' "$here/modules/shared/go.mod"; }

# shared_or_own NAME MODULE: without a version, the tool has that of the shared module; any other is pinned in a module of its own.
shared_or_own() {
  local default
  default=$(required "$2")
  version=${version:-$default}
  [[ $version == "$default" ]] || module=$1/$version
}

# describe NAME [VERSION]: sets these variables of a tool:
#   version    VERSION, or the default
#   module     folder below modules/
#   binaries   NAME=PACKAGE...
#   names      further names of the first binary
#   stamp      flags for the linker
#   tags       build tags
#   cgo        1: needs a C compiler
#   separate   1: needs a `go build` of its own
#   library    MODULE@VERSION that only this tool needs, in a build of its own
#   companion  tool whose binaries belong into the same folder
describe() {
  version=${2:-} module=shared binaries=() names=() stamp='' cgo=0 separate='' library='' companion=''
  # Prometheus without the service discovery of clouds.
  tags=remove_all_sd,enable_kubernetes_sd,enable_file_sd
  local m
  case $1 in
  kubernetes)
    m=k8s.io/component-base/version
    shared_or_own "$1" k8s.io/kubernetes
    local minor=${version#1.}
    # The scripts start these two hundreds of times, and each start of the joint binary initialises all servers.
    binaries=(kubernetes=./kubernetes kubeadm=k8s.io/kubernetes/cmd/kubeadm kubectl=k8s.io/kubernetes/cmd/kubectl)
    names=(kube-apiserver kube-controller-manager kube-scheduler kube-proxy kubelet)
    stamp="-X $m.gitVersion=v$version -X $m.gitMajor=1 -X $m.gitMinor=${minor%%.*} -X $m.gitTreeState=clean"
    stamp+=" -X $m.gitCommit=unknown -X $m.buildDate=1970-01-01T00:00:00Z"
    ;;
  agnhost)
    # The version of the image, which upstream numbers apart from Kubernetes.
    version=2.63.0
    binaries=(agnhost=k8s.io/kubernetes/test/images/agnhost)
    stamp="-X main.Version=$version"
    ;;
  pulumi)
    m=github.com/pulumi/pulumi
    version=$(required $m/pkg/v3)
    binaries=(pulumi=$m/pkg/v3/cmd/pulumi)
    companion=pulumi-language-nodejs
    stamp="-X $m/sdk/v3/go/common/version.Version=v$version"
    ;;
  pulumi-language-nodejs)
    # The last version whose module the Go module proxy serves.
    m=github.com/pulumi/pulumi/sdk/v3
    version=3.67.1 module=$1/3.67.1
    binaries=(pulumi-language-nodejs=ha-kubernetes.lab/pulumi-language-nodejs/pulumi-language-nodejs)
    stamp="-X $m/go/common/version.Version=v$version"
    ;;
  pulumi-resource-kubernetes)
    # The version of the release: the module is required by commit.
    version=4.25.0
    binaries=(pulumi-resource-kubernetes=./pulumi-resource-kubernetes)
    stamp="-X github.com/pulumi/pulumi-kubernetes/provider/v4/pkg/version.Version=$version"
    ;;
  etcd)
    m=go.etcd.io/etcd
    shared_or_own "$1" $m/server/v3
    binaries=(etcd=$m/server/v3 etcdctl=$m/etcdctl/v3 etcdutl=$m/etcdutl/v3)
    ;;
  containerd)
    m=github.com/containerd/containerd/v2
    shared_or_own "$1" $m
    binaries=(containerd=$m/cmd/containerd containerd-shim-runc-v2=$m/cmd/containerd-shim-runc-v2 ctr=$m/cmd/ctr)
    stamp="-X $m/version.Version=v$version"
    ;;
  cni-plugins)
    m=github.com/containernetworking/plugins
    version=$(required $m)
    binaries=(bridge=$m/plugins/main/bridge loopback=$m/plugins/main/loopback host-local=$m/plugins/ipam/host-local
      portmap=$m/plugins/meta/portmap bandwidth=$m/plugins/meta/bandwidth tuning=$m/plugins/meta/tuning)
    stamp="-X $m/pkg/utils/buildversion.BuildVersion=v$version"
    ;;
  runc)
    version=1.4.3 module=$1/1.4.3 cgo=1 tags=seccomp,netgo,osusergo
    binaries=(runc=github.com/opencontainers/runc)
    stamp="-linkmode=external -extldflags=-static"
    ;;
  coredns)
    version=$(required github.com/coredns/coredns)
    binaries=(coredns=./coredns)
    ;;
  kube-router)
    m=github.com/cloudnativelabs/kube-router/v2
    version=$(required $m)
    binaries=(kube-router=$m/cmd/kube-router)
    stamp="-X $m/pkg/version.Version=v$version"
    # Newer versions of netlink report an interrupted list of links as an error, and kube-router then gives up a route.
    separate=1 library=github.com/vishvananda/netlink@v1.2.1-beta.2
    ;;
  metrics-server)
    m=sigs.k8s.io/metrics-server
    version=$(required $m)
    binaries=(metrics-server=$m/cmd/metrics-server)
    stamp="-X $m/pkg/version.gitVersion=v$version"
    ;;
  local-path-provisioner)
    m=github.com/rancher/local-path-provisioner
    version=$(required $m)
    binaries=(local-path-provisioner=$m)
    stamp="-X main.VERSION=v$version"
    # It imports logrus by its former name, which `go build` refuses together with the present one.
    separate=1
    ;;
  node-exporter)
    m=github.com/prometheus
    version=$(required $m/node_exporter)
    binaries=(node_exporter=$m/node_exporter)
    stamp="-X $m/common/version.Version=$version"
    ;;
  kube-state-metrics)
    m=k8s.io/kube-state-metrics/v2
    version=$(required $m)
    binaries=(kube-state-metrics=$m)
    stamp="-X github.com/prometheus/common/version.Version=v$version"
    ;;
  prometheus)
    m=github.com/prometheus
    # Module 0.316.0 is release 3.16.0.
    version=$(required $m/prometheus | sed -E 's/^0\.([0-9])([0-9]+)/\1.\2/')
    binaries=(prometheus=$m/prometheus/cmd/prometheus promtool=$m/prometheus/cmd/promtool)
    stamp="-X $m/common/version.Version=$version"
    ;;
  alertmanager)
    # Later modules lack the built pages that the program embeds.
    m=github.com/prometheus
    version=0.28.1 module=$1/0.28.1
    binaries=(alertmanager=$m/alertmanager/cmd/alertmanager amtool=$m/alertmanager/cmd/amtool)
    stamp="-X $m/common/version.Version=$version"
    ;;
  opentelemetry-collector)
    version=$(required go.opentelemetry.io/collector/otelcol)
    binaries=(otelcol-contrib=./opentelemetry-collector)
    stamp="-X main.Version=$version"
    ;;
  victoria-logs)
    m=github.com/VictoriaMetrics
    version=$(required $m/VictoriaLogs)
    binaries=(victoria-logs=$m/VictoriaLogs/app/victoria-logs)
    stamp="-X $m/VictoriaMetrics/lib/buildinfo.Version=victoria-logs-v$version"
    ;;
  velero)
    m=github.com/vmware-tanzu/velero
    version=$(required $m)
    binaries=(velero=$m/cmd/velero velero-helper=$m/cmd/velero-helper velero-restore-helper=$m/cmd/velero-restore-helper)
    stamp="-X $m/pkg/buildinfo.Version=v$version -X $m/pkg/buildinfo.ImageRegistry=velero"
    ;;
  velero-plugin-for-aws)
    m=github.com/vmware-tanzu/velero-plugin-for-aws
    version=$(required $m)
    binaries=(velero-plugin-for-aws=$m/velero-plugin-for-aws cp-plugin=$m/hack/cp-plugin)
    ;;
  metallb)
    m=go.universe.tf/metallb
    version=0.16.2 module=$1/0.16.2
    binaries=(controller=$m/controller speaker=$m/speaker)
    ;;
  versitygw)
    m=github.com/versity/versitygw
    version=$(required $m)
    binaries=(versitygw=$m/cmd/versitygw)
    stamp="-X main.Version=v$version"
    ;;
  vegeta)
    m=github.com/tsenart/vegeta/v12
    version=$(required $m)
    binaries=(vegeta=$m)
    stamp="-X main.Version=$version"
    ;;
  pause)
    version=3.10.2
    binaries=(pause=./pause)
    ;;
  *)
    echo "build.sh: no tool is called $1" >&2
    return 1
    ;;
  esac
  if [[ ! -e $here/modules/$module/go.mod ]]; then
    echo "build.sh: $1 $version is not pinned (see README.md)" >&2
    return 1
  fi
}
