# Test cases of every alert. `fires` has series with which the alert fires at a time, and the complete alert; `also` has a second such case.
# With the series of `silent` it does not fire. If the alert has a threshold, the values of `fires` are just above and those of `below` just
# below.
# Series have promtool's format: "1x10" means 1 and ten more samples of 1, 15 s apart; "_" means no sample.
NodeDown:
  fires:
    series: { 'up{job="node-exporter",node="w1",instance="192.168.10.111:9100"}': "1x3 0x20" }
    at: 4m
    labels: { severity: critical, job: node-exporter, node: w1, instance: "192.168.10.111:9100" }
    summary: "Node w1 does not answer"
    description: "Its node-exporter at 192.168.10.111:9100 has not answered for 2 minutes. Next: check the host itself; if it is a node of the cluster: kubectl describe node w1."
  silent:
    # The node answers again before two minutes have passed.
    series: { 'up{job="node-exporter",node="w1",instance="192.168.10.111:9100"}': "1x3 0x6 1x20" }
    at: 4m
KubeletDown:
  fires:
    series: { 'up{job="kubelet",node="w1",instance="192.168.10.111:10250"}': "0x20" }
    at: 3m
    labels: { severity: critical, job: kubelet, node: w1, instance: "192.168.10.111:10250" }
    summary: "The kubelet of w1 does not answer"
    description: "No pod is started, stopped or probed there. Next: on w1: systemctl status kubelet; journalctl -u kubelet -n 50."
  silent:
    series: { 'up{job="kubelet",node="w1",instance="192.168.10.111:10250"}': "1x20" }
    at: 3m
NodeNotReady:
  fires:
    series:
      'kube_node_status_condition{node="w1",condition="Ready",status="true"}': "0x20"
      'kube_node_status_condition{node="w1",condition="Ready",status="unknown"}': "1x20"
    at: 3m
    labels: { severity: critical, node: w1, condition: Ready, status: "true" }
    summary: "Node w1 is not Ready"
    description: "Its pods move to other nodes. Next: kubectl describe node w1."
  silent:
    # On a healthy node all other conditions are false.
    series:
      'kube_node_status_condition{node="w1",condition="Ready",status="true"}': "1x20"
      'kube_node_status_condition{node="w1",condition="DiskPressure",status="true"}': "0x20"
    at: 3m
NodeHighCPU:
  fires:
    series: { 'node_cpu_seconds_total{node="w1",instance="w1:9100",cpu="0",mode="idle"}': "0+2.85x80" }
    at: 15m
    labels: { severity: warning, node: w1, instance: "w1:9100" }
    summary: "w1 uses 81 % of its CPUs"
    description: "Above 80 % for 5 minutes: if a node fails, the others may not be able to take over its work. Next: kubectl top pods -A --sort-by=cpu."
  below:
    series: { 'node_cpu_seconds_total{node="w1",instance="w1:9100",cpu="0",mode="idle"}': "0+3.15x80" }
    at: 15m
  silent:
    # One of two processors is busy.
    series:
      'node_cpu_seconds_total{node="w1",instance="w1:9100",cpu="0",mode="idle"}': "0+0x80"
      'node_cpu_seconds_total{node="w1",instance="w1:9100",cpu="1",mode="idle"}': "0+15x80"
    at: 15m
NodeHighMemory:
  fires:
    series:
      'node_memory_MemAvailable_bytes{node="w1",instance="w1:9100"}': "14x40"
      'node_memory_MemTotal_bytes{node="w1",instance="w1:9100"}': "100x40"
    at: 6m
    labels: { severity: warning, node: w1, instance: "w1:9100" }
    summary: "w1 uses 86 % of its memory"
    description: "Above 85 % for 5 minutes; when the memory is used up, the kernel kills processes. Next: kubectl top pods -A --sort-by=memory."
  below:
    series:
      'node_memory_MemAvailable_bytes{node="w1",instance="w1:9100"}': "16x40"
      'node_memory_MemTotal_bytes{node="w1",instance="w1:9100"}': "100x40"
    at: 6m
  silent:
    series:
      'node_memory_MemAvailable_bytes{node="w1",instance="w1:9100"}': "60x40"
      'node_memory_MemTotal_bytes{node="w1",instance="w1:9100"}': "100x40"
    at: 6m
NodeDiskAlmostFull:
  fires:
    series:
      'node_filesystem_avail_bytes{node="w1",mountpoint="/",fstype="ext4",device="/dev/vda"}': "14x40"
      'node_filesystem_size_bytes{node="w1",mountpoint="/",fstype="ext4",device="/dev/vda"}': "100x40"
    at: 6m
    labels: { severity: warning, node: w1, mountpoint: /, fstype: ext4, device: /dev/vda }
    summary: "/ of w1 is 86 % full"
    description: "At 85 % the kubelet begins to remove images, and then pods. Next: on w1: df -h; du -xh -d 2 / | sort -h | tail."
  below:
    series:
      'node_filesystem_avail_bytes{node="w1",mountpoint="/",fstype="ext4",device="/dev/vda"}': "16x40"
      'node_filesystem_size_bytes{node="w1",mountpoint="/",fstype="ext4",device="/dev/vda"}': "100x40"
    at: 6m
  silent:
    # A read-only image is always full.
    series:
      'node_filesystem_avail_bytes{node="w1",mountpoint="/snap",fstype="squashfs",device="/dev/loop0"}': "0x40"
      'node_filesystem_size_bytes{node="w1",mountpoint="/snap",fstype="squashfs",device="/dev/loop0"}': "100x40"
    at: 6m
WorkersOvercommitted:
  fires:
    # w2 is the largest worker; the others have 100 cores. w1 is a control plane node too. Pods on masters, and pods that have ended, don't count.
    series:
      'kube_node_role{node="m1",role="control-plane"}': "1x60"
      'kube_node_status_allocatable{node="m1",resource="cpu",unit="core"}': "1000x60"
      'kube_node_role{node="w1",role="control-plane"}': "1x60"
      'kube_node_role{node="w1",role="worker"}': "1x60"
      'kube_node_status_allocatable{node="w1",resource="cpu",unit="core"}': "40x60"
      'kube_node_status_allocatable{node="w2",resource="cpu",unit="core"}': "90x60"
      'kube_node_status_allocatable{node="w3",resource="cpu",unit="core"}': "60x60"
      'kube_pod_container_resource_requests{namespace="a",pod="runs",container="one",node="w1",resource="cpu",unit="core"}': "30x60"
      'kube_pod_container_resource_requests{namespace="a",pod="runs",container="two",node="w1",resource="cpu",unit="core"}': "10x60"
      'kube_pod_container_resource_requests{namespace="a",pod="waits",container="one",resource="cpu",unit="core"}': "61x60"
      'kube_pod_container_resource_requests{namespace="a",pod="ended",container="one",node="w1",resource="cpu",unit="core"}': "500x60"
      'kube_pod_container_resource_requests{namespace="a",pod="master",container="one",node="m1",resource="cpu",unit="core"}': "500x60"
      'kube_pod_status_phase{namespace="a",pod="runs",phase="Running"}': "1x60"
      'kube_pod_status_phase{namespace="a",pod="runs",phase="Pending"}': "0x60"
      'kube_pod_status_phase{namespace="a",pod="waits",phase="Pending"}': "1x60"
      'kube_pod_status_phase{namespace="a",pod="ended",phase="Running"}': "0x60"
      'kube_pod_status_phase{namespace="a",pod="ended",phase="Succeeded"}': "1x60"
      'kube_pod_status_phase{namespace="a",pod="master",phase="Running"}': "1x60"
    at: 11m
    labels: { severity: warning, resource: cpu }
    summary: "Pods request 101 % of the cpu that is left when a worker fails"
    description: "The other workers would have no room for some pods of a failed one. Next: add a worker, or lower requests: kubectl describe nodes | grep -A 6 'Allocated resources'."
  below:
    series:
      'kube_node_status_allocatable{node="w1",resource="memory",unit="byte"}': "100x60"
      'kube_node_status_allocatable{node="w2",resource="memory",unit="byte"}': "100x60"
      'kube_pod_container_resource_requests{namespace="a",pod="runs",container="one",node="w1",resource="memory",unit="byte"}': "99x60"
      'kube_pod_status_phase{namespace="a",pod="runs",phase="Running"}': "1x60"
    at: 11m
  silent:
    # All pods with requests run on masters.
    series:
      'kube_node_role{node="m1",role="control-plane"}': "1x60"
      'kube_node_status_allocatable{node="w1",resource="cpu",unit="core"}': "1x60"
      'kube_node_status_allocatable{node="w2",resource="cpu",unit="core"}': "1x60"
      'kube_pod_container_resource_requests{namespace="a",pod="master",container="one",node="m1",resource="cpu",unit="core"}': "9x60"
      'kube_pod_status_phase{namespace="a",pod="master",phase="Running"}': "1x60"
    at: 11m
KubeletCertificateExpires:
  fires:
    series:
      'kubelet_certificate_manager_client_ttl_seconds{node="w1"}': "30000000x60"
      'kubelet_certificate_manager_server_ttl_seconds{node="w1"}': "172800x60"
    at: 12m
    labels: { severity: critical, node: w1 }
    summary: "A certificate of w1's kubelet expires in 2d 0h 0m 0s"
    description: "It should have been renewed long ago. Next: kubectl get csr; on w1: journalctl -u kubelet -n 50."
  silent:
    series:
      'kubelet_certificate_manager_client_ttl_seconds{node="w1"}': "30000000x60"
      'kubelet_certificate_manager_server_ttl_seconds{node="w1"}': "30000000x60"
    at: 12m
PodCrashLooping:
  fires:
    series:
      {
        'kube_pod_container_status_restarts_total{namespace="default",pod="web-1",container="web"}': "0x19 1x19 2x19 3x19 4x40",
      }
    at: 20m
    labels: { severity: warning, namespace: default, pod: web-1, container: web }
    summary: "default/web-1 keeps restarting"
    description: "Container web restarted 3 times in 15 minutes. Next: kubectl -n default logs web-1 -c web --previous."
  silent:
    # A single restart within 15 minutes.
    series:
      {
        'kube_pod_container_status_restarts_total{namespace="default",pod="web-1",container="web"}': "7x40 8x40",
      }
    at: 15m
PodNotReady:
  fires:
    series:
      'kube_pod_status_ready{namespace="default",pod="web-1",condition="true"}': "0x60"
      'kube_pod_status_phase{namespace="default",pod="web-1",phase="Running"}': "1x60"
    at: 11m
    labels: { severity: warning, namespace: default, pod: web-1 }
    summary: "default/web-1 has not been ready for 10 minutes"
    description: "Next: kubectl -n default describe pod web-1."
  silent:
    # Pods of jobs that have ended or failed are not ready either.
    series:
      'kube_pod_status_ready{namespace="default",pod="job-1",condition="true"}': "0x60"
      'kube_pod_status_phase{namespace="default",pod="job-1",phase="Failed"}': "1x60"
      'kube_pod_status_ready{namespace="default",pod="job-2",condition="true"}': "0x60"
      'kube_pod_status_phase{namespace="default",pod="job-2",phase="Succeeded"}': "1x60"
    at: 11m
DeploymentReplicasMismatch:
  fires:
    series:
      'kube_deployment_spec_replicas{namespace="default",deployment="web"}': "3x60"
      'kube_deployment_status_replicas_available{namespace="default",deployment="web"}': "1x60"
    at: 11m
    labels: { severity: warning, namespace: default, deployment: web }
    summary: "default/web lacks 2 replicas"
    description: "For 10 minutes. Next: kubectl -n default describe deployment web."
  silent:
    # During a rollout there may be more replicas than specified.
    series:
      'kube_deployment_spec_replicas{namespace="default",deployment="web"}': "3x60"
      'kube_deployment_status_replicas_available{namespace="default",deployment="web"}': "4x60"
    at: 11m
StatefulSetReplicasMismatch:
  fires:
    series:
      'kube_statefulset_replicas{namespace="default",statefulset="db"}': "3x60"
      'kube_statefulset_status_replicas_ready{namespace="default",statefulset="db"}': "2x60"
    at: 11m
    labels: { severity: warning, namespace: default, statefulset: db }
    summary: "default/db lacks 1 replicas"
    description: "For 10 minutes. Next: kubectl -n default describe statefulset db."
  silent:
    series:
      'kube_statefulset_replicas{namespace="default",statefulset="db"}': "3x60"
      'kube_statefulset_status_replicas_ready{namespace="default",statefulset="db"}': "3x60"
    at: 11m
PersistentVolumeAlmostFull:
  fires:
    series:
      'kubelet_volume_stats_used_bytes{namespace="default",persistentvolumeclaim="data-db-0"}': "91x40"
      'kubelet_volume_stats_capacity_bytes{namespace="default",persistentvolumeclaim="data-db-0"}': "100x40"
    at: 6m
    labels: { severity: critical, namespace: default, persistentvolumeclaim: data-db-0 }
    summary: "The volume of default/data-db-0 is 91 % full"
    description: "Next: free space in it, or raise spec.resources.requests.storage of the claim where its class allows it."
  below:
    series:
      'kubelet_volume_stats_used_bytes{namespace="default",persistentvolumeclaim="data-db-0"}': "89x40"
      'kubelet_volume_stats_capacity_bytes{namespace="default",persistentvolumeclaim="data-db-0"}': "100x40"
    at: 6m
  silent:
    series:
      'kubelet_volume_stats_used_bytes{namespace="default",persistentvolumeclaim="data-db-0"}': "10x40"
      'kubelet_volume_stats_capacity_bytes{namespace="default",persistentvolumeclaim="data-db-0"}': "100x40"
    at: 6m
APIServerDown:
  fires:
    series:
      'up{job="apiserver",node="m1",instance="192.168.10.101:6443"}': "0x20"
      'up{job="apiserver",node="m2",instance="192.168.10.102:6443"}': "1x20"
    at: 2m
    labels: { severity: critical, job: apiserver, node: m1, instance: "192.168.10.101:6443" }
    summary: "The API server of m1 does not answer"
    description: "The load balancer uses the other API servers. Next: on that control plane node: journalctl -u kubelet -n 50; ls /var/log/pods."
  # Prometheus knows no API server at all.
  also:
    series: { 'up{job="kubelet",node="m1"}': "1x20" }
    at: 2m
    labels: { severity: critical, job: apiserver }
    summary: "Prometheus finds no API server"
    description: "All API servers are down, or Prometheus can't reach them. Next: on each control plane node: journalctl -u kubelet -n 50; ls /var/log/pods."
  silent:
    series: { 'up{job="apiserver",node="m1",instance="192.168.10.101:6443"}': "0x2 1x20" }
    at: 2m
APIServerHighLatency:
  fires:
    series:
      'apiserver_request_duration_seconds_bucket{verb="LIST",resource="pods",subresource="",le="1"}': "0+79x80"
      'apiserver_request_duration_seconds_bucket{verb="LIST",resource="pods",subresource="",le="1.25"}': "0+80x80"
      'apiserver_request_duration_seconds_bucket{verb="LIST",resource="pods",subresource="",le="+Inf"}': "0+80x80"
      'apiserver_request_duration_seconds_count{verb="LIST",resource="pods",subresource=""}': "0+80x80"
    at: 12m
    labels: { severity: warning, verb: LIST, resource: pods }
    summary: "LIST of pods takes 1.1 s at the API"
    description: "This is the 99th percentile over 5 minutes; Kubernetes aims at 1 s at most. Next: look at etcd's fsync latency, and at the clients that send most requests: kubectl get --raw /metrics | grep apiserver_flowcontrol_current."
  below:
    # 0.95 s.
    series:
      'apiserver_request_duration_seconds_bucket{verb="LIST",resource="pods",subresource="",le="0.9"}': "0+98x80"
      'apiserver_request_duration_seconds_bucket{verb="LIST",resource="pods",subresource="",le="1"}': "0+100x80"
      'apiserver_request_duration_seconds_bucket{verb="LIST",resource="pods",subresource="",le="+Inf"}': "0+100x80"
      'apiserver_request_duration_seconds_count{verb="LIST",resource="pods",subresource=""}': "0+100x80"
    at: 12m
  silent:
    # Watches and requests for logs stay open on purpose.
    series:
      'apiserver_request_duration_seconds_bucket{verb="WATCH",resource="pods",subresource="",le="1"}': "0+0x80"
      'apiserver_request_duration_seconds_bucket{verb="WATCH",resource="pods",subresource="",le="60"}': "0+10x80"
      'apiserver_request_duration_seconds_bucket{verb="WATCH",resource="pods",subresource="",le="+Inf"}': "0+10x80"
      'apiserver_request_duration_seconds_bucket{verb="GET",resource="pods",subresource="log",le="1"}': "0+0x80"
      'apiserver_request_duration_seconds_bucket{verb="GET",resource="pods",subresource="log",le="60"}': "0+10x80"
      'apiserver_request_duration_seconds_bucket{verb="GET",resource="pods",subresource="log",le="+Inf"}': "0+10x80"
      'apiserver_request_duration_seconds_count{verb="WATCH",resource="pods",subresource=""}': "0+10x80"
      'apiserver_request_duration_seconds_count{verb="GET",resource="pods",subresource="log"}': "0+10x80"
      'apiserver_request_duration_seconds_bucket{verb="GET",resource="pods",subresource="",le="1"}': "0+10x80"
      'apiserver_request_duration_seconds_bucket{verb="GET",resource="pods",subresource="",le="+Inf"}': "0+10x80"
      'apiserver_request_duration_seconds_count{verb="GET",resource="pods",subresource=""}': "0+10x80"
      # Four slow requests in a minute.
      'apiserver_request_duration_seconds_bucket{verb="DELETE",resource="pods",subresource="",le="1"}': "0+0x80"
      'apiserver_request_duration_seconds_bucket{verb="DELETE",resource="pods",subresource="",le="3"}': "0+1x80"
      'apiserver_request_duration_seconds_bucket{verb="DELETE",resource="pods",subresource="",le="+Inf"}': "0+1x80"
      'apiserver_request_duration_seconds_count{verb="DELETE",resource="pods",subresource=""}': "0+1x80"
    at: 12m
ControllerManagerDown:
  fires:
    series: { 'up{job="kube-controller-manager",instance="192.168.10.101:10257"}': "0x20" }
    at: 3m
    labels: { severity: critical }
    summary: "No controller-manager answers"
    description: "Lost pods are not replaced, and nothing is scaled. Next: kubectl -n kube-system get pods -l component=kube-controller-manager."
  silent:
    # One of three is enough.
    series:
      'up{job="kube-controller-manager",instance="192.168.10.101:10257"}': "0x20"
      'up{job="kube-controller-manager",instance="192.168.10.102:10257"}': "1x20"
    at: 3m
SchedulerDown:
  fires:
    series: { 'up{job="kube-scheduler",instance="192.168.10.101:10259"}': "0x20" }
    at: 3m
    labels: { severity: critical }
    summary: "No scheduler answers"
    description: "New pods are not assigned to nodes. Next: kubectl -n kube-system get pods -l component=kube-scheduler."
  silent:
    series:
      'up{job="kube-scheduler",instance="192.168.10.101:10259"}': "0x20"
      'up{job="kube-scheduler",instance="192.168.10.102:10259"}': "1x20"
    at: 3m
ClientCertificateExpires:
  fires:
    series:
      'apiserver_client_certificate_expiration_seconds_bucket{instance="m1",le="86400"}': "0+1x80"
      'apiserver_client_certificate_expiration_seconds_bucket{instance="m1",le="604800"}': "0+1x80"
      'apiserver_client_certificate_expiration_seconds_bucket{instance="m1",le="+Inf"}': "0+10x80"
      'apiserver_client_certificate_expiration_seconds_count{instance="m1"}': "0+10x80"
    at: 18m
    labels: { severity: warning, instance: m1 }
    summary: "A client of the API uses a certificate that expires within 7 days"
    description: "Next: docs/operations/certificates.md; on each control plane node: kubeadm certs check-expiration."
  silent:
    series:
      'apiserver_client_certificate_expiration_seconds_bucket{instance="m1",le="86400"}': "0+0x80"
      'apiserver_client_certificate_expiration_seconds_bucket{instance="m1",le="604800"}': "0+0x80"
      'apiserver_client_certificate_expiration_seconds_bucket{instance="m1",le="31104000"}': "0+10x80"
      'apiserver_client_certificate_expiration_seconds_bucket{instance="m1",le="+Inf"}': "0+10x80"
      'apiserver_client_certificate_expiration_seconds_count{instance="m1"}': "0+10x80"
    at: 18m
etcdDown:
  fires:
    series: { 'up{job="etcd",node="e1",instance="192.168.10.201:2381"}': "0x20" }
    at: 2m
    labels: { severity: critical, job: etcd, node: e1, instance: "192.168.10.201:2381" }
    summary: "The etcd member e1 does not answer"
    description: "If another one of three members fails, etcd has no quorum. Next: on that host: systemctl status etcd; journalctl -u etcd -n 50."
  silent:
    series: { 'up{job="etcd",node="e1",instance="192.168.10.201:2381"}': "1x5 0x2 1x5" }
    at: 2m
etcdNoLeader:
  fires:
    series: { 'etcd_server_has_leader{job="etcd",node="e1",instance="192.168.10.201:2381"}': "0x20" }
    at: 2m
    labels: { severity: critical, job: etcd, node: e1, instance: "192.168.10.201:2381" }
    summary: "The etcd member e1 has no leader"
    description: "It accepts no writes. Next: check the network between the members; on each of them: journalctl -u etcd -n 50."
  silent:
    series: { 'etcd_server_has_leader{job="etcd",node="e1",instance="192.168.10.201:2381"}': "1x20" }
    at: 2m
etcdHighFsyncDuration:
  fires:
    series:
      'etcd_disk_wal_fsync_duration_seconds_bucket{node="e1",instance="e1",le="0.256"}': "0+0x80"
      'etcd_disk_wal_fsync_duration_seconds_bucket{node="e1",instance="e1",le="0.512"}': "0+10x80"
      'etcd_disk_wal_fsync_duration_seconds_bucket{node="e1",instance="e1",le="+Inf"}': "0+10x80"
    at: 12m
    labels: { severity: critical, node: e1, instance: e1 }
    summary: "An fsync of etcd on e1 takes 0.51 s"
    description: "This is the 99th percentile over 5 minutes; etcd needs 0.01 s. Next: find out what else writes to that disk: iostat -x 1."
  below:
    # 0.49 s.
    series:
      'etcd_disk_wal_fsync_duration_seconds_bucket{node="e1",instance="e1",le="0.256"}': "0+883x80"
      'etcd_disk_wal_fsync_duration_seconds_bucket{node="e1",instance="e1",le="0.512"}': "0+1000x80"
      'etcd_disk_wal_fsync_duration_seconds_bucket{node="e1",instance="e1",le="+Inf"}': "0+1000x80"
    at: 12m
  silent:
    series:
      'etcd_disk_wal_fsync_duration_seconds_bucket{node="e1",instance="e1",le="0.008"}': "0+10x80"
      'etcd_disk_wal_fsync_duration_seconds_bucket{node="e1",instance="e1",le="+Inf"}': "0+10x80"
    at: 12m
etcdDatabaseNearQuota:
  fires:
    series:
      'etcd_mvcc_db_total_size_in_bytes{node="e1",instance="e1"}': "81x40"
      'etcd_server_quota_backend_bytes{node="e1",instance="e1"}': "100x40"
    at: 6m
    labels: { severity: critical, node: e1, instance: e1 }
    summary: "etcd's database on e1 uses 81 % of its quota"
    description: "When the quota is used up, the cluster accepts no writes. Next: defragment the database, or find out which objects fill it: kubectl get --raw /metrics | grep apiserver_storage_objects."
  below:
    series:
      'etcd_mvcc_db_total_size_in_bytes{node="e1",instance="e1"}': "79x40"
      'etcd_server_quota_backend_bytes{node="e1",instance="e1"}': "100x40"
    at: 6m
  silent:
    series:
      'etcd_mvcc_db_total_size_in_bytes{node="e1",instance="e1"}': "10x40"
      'etcd_server_quota_backend_bytes{node="e1",instance="e1"}': "100x40"
    at: 6m
EtcdBackupTooOld:
  fires:
    series:
      'ha_kubernetes_etcd_backup_taken_timestamp_seconds{node="e1"}': "-10800+0x90"
      'ha_kubernetes_etcd_backup_taken_timestamp_seconds{node="e2"}': "-50000+0x90"
      'ha_kubernetes_etcd_backup_interval_seconds{node="e1"}': "3600x90"
    at: 20m
    labels: { severity: critical }
    summary: "No etcd member has taken a snapshot for 3h 20m 0s"
    description: "If most members lose their disks, all changes since then are lost. Next: on a host with etcd: journalctl -u ha-kubernetes-etcd-backup -n 20."
  silent:
    # One member has been down for long, and another takes snapshots.
    series:
      'ha_kubernetes_etcd_backup_taken_timestamp_seconds{node="e1"}': "0x90"
      'ha_kubernetes_etcd_backup_taken_timestamp_seconds{node="e2"}': "-50000+0x90"
      'ha_kubernetes_etcd_backup_interval_seconds{node="e1"}': "3600x90"
    at: 20m
EtcdBackupNotStored:
  fires:
    series:
      'ha_kubernetes_etcd_backup_taken_timestamp_seconds{node="e1"}': "0x90"
      'ha_kubernetes_etcd_backup_stored_timestamp_seconds{node="e1"}': "-10800+0x90"
      'ha_kubernetes_etcd_backup_interval_seconds{node="e1"}': "3600x90"
    at: 20m
    labels: { severity: critical }
    summary: "No snapshot of etcd has reached the remote store for 3h 20m 0s"
    description: "Newer snapshots are only on the members' own hosts. Next: on a host with etcd: journalctl -u ha-kubernetes-etcd-backup -n 20."
  silent:
    # Without a remote store there is no timestamp; `pulumi preview` warns about that.
    series:
      'ha_kubernetes_etcd_backup_taken_timestamp_seconds{node="e1"}': "0x90"
      'ha_kubernetes_etcd_backup_interval_seconds{node="e1"}': "3600x90"
    at: 20m
EtcdBackupUnproven:
  fires:
    series: { 'ha_kubernetes_etcd_backup_verified_timestamp_seconds{node="e1"}': "-172800+0x700" }
    at: 150m
    labels: { severity: warning }
    summary: "No snapshot of etcd in the remote store has been verified for 2d 2h 30m 0s"
    description: "The snapshots there may be unusable, and old ones are no longer deleted. Next: on a host with etcd: journalctl -u ha-kubernetes-etcd-verify -n 20."
  silent:
    series:
      'ha_kubernetes_etcd_backup_verified_timestamp_seconds{node="e1"}': "-172800+0x700"
      'ha_kubernetes_etcd_backup_verified_timestamp_seconds{node="e2"}': "-90000+0x700"
    at: 150m
ClusterKeysNotStored:
  fires:
    series: { 'ha_kubernetes_etcd_backup_keys_timestamp_seconds{node="m1"}': "-86400+0x700" }
    at: 150m
    labels: { severity: warning }
    summary: "The cluster's CAs and keys have not reached the remote store for 1d 2h 30m 0s"
    description: "Without them no cluster can be rebuilt from a snapshot of etcd. Next: on a control plane node: journalctl -u ha-kubernetes-etcd-backup -n 20."
  silent:
    series: { 'ha_kubernetes_etcd_backup_keys_timestamp_seconds{node="m1"}': "-3600+0x700" }
    at: 150m
LoadBalancerDown:
  fires:
    series: { 'up{job="haproxy",node="lb1",instance="192.168.10.11:8404"}': "0x20" }
    at: 2m
    labels: { severity: critical, job: haproxy, node: lb1, instance: "192.168.10.11:8404" }
    summary: "The load balancer lb1 does not answer"
    description: "The API depends on the other load balancer alone. Next: on that host: systemctl status haproxy keepalived."
  silent:
    series: { 'up{job="haproxy",node="lb1",instance="192.168.10.11:8404"}': "1x20" }
    at: 2m
LoadBalancerBackendDown:
  fires:
    series:
      {
        'haproxy_server_status{node="lb1",instance="192.168.10.11:8404",proxy="apiservers",server="m1",state="UP"}': "0x20",
      }
    at: 2m
    labels:
      {
        severity: warning,
        node: lb1,
        instance: "192.168.10.11:8404",
        proxy: apiservers,
        server: m1,
        state: UP,
      }
    summary: "The load balancer lb1 considers the API server of m1 down"
    description: "Its check of /readyz fails. Next: on m1: journalctl -u kubelet -n 50; ls /var/log/pods."
  silent:
    # For a server that is up, the series of all other states are 0.
    series:
      'haproxy_server_status{node="lb1",instance="192.168.10.11:8404",proxy="apiservers",server="m1",state="UP"}': "1x20"
      'haproxy_server_status{node="lb1",instance="192.168.10.11:8404",proxy="apiservers",server="m1",state="DOWN"}': "0x20"
    at: 2m
Watchdog:
  fires:
    series: {}
    at: 0m
    labels: { severity: none }
    summary: "Alerts are delivered"
    description: "This alert always fires. If a receiver no longer gets it, Prometheus or Alertmanager is down."
TargetDown:
  fires:
    series: { 'up{job="coredns",instance="10.244.1.2:9153"}': "0x40" }
    at: 6m
    labels: { severity: warning, job: coredns, instance: "10.244.1.2:9153" }
    summary: "Prometheus can't scrape coredns at 10.244.1.2:9153"
    description: "Alerts that need its metrics can't fire. Next: Prometheus' page Status, Target health, says why."
  silent:
    series: { 'up{job="coredns",instance="10.244.1.2:9153"}': "0x10 1x40" }
    at: 6m
TargetMissing:
  fires:
    series:
      'up{job="coredns",instance="10.244.1.2:9153"}': "1x240 _x100"
      'up{job="coredns",instance="10.244.1.3:9153"}': "1x240 _x100"
      'up{job="kube-state-metrics",instance="1"}': "1x340"
      'up{job="kubelet",instance="1"}': "1x340"
      'up{job="cadvisor",instance="1"}': "1x340"
      'up{job="node-exporter",instance="1"}': "1x340"
      'up{job="etcd",instance="1"}': "1x340"
    at: 75m
    labels: { severity: warning, job: coredns }
    summary: "Prometheus finds no targets of job coredns"
    description: "Alerts that need its metrics can't fire. Next: Prometheus' page Status, Service discovery."
  # Prometheus has never found a target of the job.
  also:
    series:
      'up{job="coredns",instance="10.244.1.3:9153"}': "1x340"
      'up{job="kubelet",instance="1"}': "1x340"
      'up{job="cadvisor",instance="1"}': "1x340"
      'up{job="node-exporter",instance="1"}': "1x340"
      'up{job="etcd",instance="1"}': "1x340"
    at: 75m
    labels: { severity: warning, job: kube-state-metrics }
    summary: "Prometheus finds no targets of job kube-state-metrics"
    description: "Alerts that need its metrics can't fire. Next: Prometheus' page Status, Service discovery."
  silent:
    # One of two targets disappeared.
    series:
      'up{job="coredns",instance="10.244.1.2:9153"}': "1x240 _x100"
      'up{job="coredns",instance="10.244.1.3:9153"}': "1x340"
      'up{job="kube-state-metrics",instance="1"}': "1x340"
      'up{job="kubelet",instance="1"}': "1x340"
      'up{job="cadvisor",instance="1"}': "1x340"
      'up{job="node-exporter",instance="1"}': "1x340"
      'up{job="etcd",instance="1"}': "1x340"
    at: 75m
PrometheusRuleFails:
  fires:
    series: { 'prometheus_rule_evaluation_failures_total{pod="prometheus-0"}': "0+1x60" }
    at: 10m
    labels: { severity: critical, pod: prometheus-0 }
    summary: "prometheus-0 can't evaluate a rule"
    description: "Next: kubectl -n monitoring logs prometheus-0 --tail=20."
  silent:
    series: { 'prometheus_rule_evaluation_failures_total{pod="prometheus-0"}': "3x60" }
    at: 10m
AlertsNotSent:
  fires:
    series:
      'prometheus_notifications_dropped_total{pod="prometheus-0"}': "0x60"
      'prometheus_notifications_alertmanagers_discovered{pod="prometheus-0"}': "0x60"
    at: 10m
    labels: { severity: critical, pod: prometheus-0 }
    summary: "prometheus-0 can't send its alerts to Alertmanager"
    description: "Next: kubectl -n monitoring get pods -l app.kubernetes.io/name=alertmanager."
  silent:
    series:
      'prometheus_notifications_dropped_total{pod="prometheus-0"}': "0x60"
      'prometheus_notifications_alertmanagers_discovered{pod="prometheus-0"}': "3x60"
    at: 10m
NotificationsFail:
  fires:
    series:
      { 'alertmanager_notifications_failed_total{pod="alertmanager-0",integration="webhook"}': "0+1x60" }
    at: 10m
    labels: { severity: critical, pod: alertmanager-0, integration: webhook }
    summary: "alertmanager-0 can't send alerts by webhook"
    description: "Next: kubectl -n monitoring logs alertmanager-0 --tail=20."
  silent:
    series: { 'alertmanager_notifications_failed_total{pod="alertmanager-0",integration="webhook"}': "2x60" }
    at: 10m
LoadBalancerWithoutPeer:
  fires:
    series: { 'ha_kubernetes_vrrp_state{node="lb2",instance_name="api",state="FAULT"}': "0x4 1x20" }
    at: 3m
    labels: { severity: critical, node: lb2, instance_name: api, state: FAULT }
    summary: "lb2 can't take over the VIP (FAULT)"
    description: "If the other load balancer fails too, the API can't be reached. Next: on lb2: journalctl -t api-vip -n 20; systemctl status haproxy keepalived."
  silent:
    # One load balancer has the address, and the other is ready to take it over.
    series:
      'ha_kubernetes_vrrp_state{node="lb1",instance_name="api",state="MASTER"}': "1x20"
      'ha_kubernetes_vrrp_state{node="lb2",instance_name="api",state="BACKUP"}': "1x20"
      'ha_kubernetes_vrrp_state{node="lb2",instance_name="api",state="FAULT"}': "0x20"
    at: 3m
VIPMoved:
  fires:
    series: { 'ha_kubernetes_vrrp_state{node="lb2",instance_name="api",state="MASTER"}': "0x10 1x20" }
    at: 5m
    labels: { severity: info, node: lb2, instance_name: api, state: MASTER }
    summary: "lb2 took or gave up the VIP in the last 10 minutes"
    description: "New connections failed for about a second. Unless the move was planned, one load balancer has a problem. Next: on both load balancers: journalctl -t api-vip -n 20."
  silent:
    # The series is new: the address did not move.
    series: { 'ha_kubernetes_vrrp_state{node="lb1",instance_name="api",state="MASTER"}': "_x10 1x20" }
    at: 5m
CertificateExpires:
  fires:
    series:
      {
        'ha_kubernetes_certificate_expires_timestamp_seconds{node="m1",path="/etc/kubernetes/pki/apiserver.crt"}': "2506200x50",
      }
    at: 12m
    labels: { severity: warning, node: m1, path: /etc/kubernetes/pki/apiserver.crt }
    summary: "/etc/kubernetes/pki/apiserver.crt on m1 expires in 28d 23h 58m 0s"
    description: "After that no other part of the cluster accepts it. Next: docs/operations/certificates.md."
  silent:
    series:
      {
        'ha_kubernetes_certificate_expires_timestamp_seconds{node="m1",path="/etc/kubernetes/pki/apiserver.crt"}': "2678400x50",
      }
    at: 12m
LogsPileUp:
  fires:
    series:
      'otelcol_exporter_queue_size{job="log-collector",node="w1"}': "60000x60"
      'otelcol_exporter_queue_capacity{job="log-collector",node="w1"}': "100000x60"
    at: 12m
    labels: { severity: warning, job: log-collector, node: w1 }
    summary: "The queue of the log collector on w1 is 60 % full"
    description: "The log store accepts lines slowly or not at all. When the queue is full, new lines stay in their files, where rotation may delete them. Next: kubectl -n monitoring get pods -o wide; kubectl -n monitoring logs ds/log-collector --tail=20."
  silent:
    series:
      'otelcol_exporter_queue_size{job="log-collector",node="w1"}': "40000x60"
      'otelcol_exporter_queue_capacity{job="log-collector",node="w1"}': "100000x60"
    at: 12m
LogsNotStored:
  fires:
    series: { 'loki_ingester_chunks_flush_failures_total{job="loki",pod="loki-0"}': "0+1x120" }
    at: 19m
    labels: { severity: warning, job: loki, pod: loki-0 }
    summary: "loki-0 can't write logs to its storage"
    description: "Its volume is full, or the bucket refuses its uploads. Next: kubectl -n monitoring logs loki-0 --tail=20; docs/operations/logs.md."
  silent:
    series: { 'loki_ingester_chunks_flush_failures_total{job="loki",pod="loki-0"}': "0x5 1x120" }
    at: 19m
# Promtool's clock starts at 0, in 1970, so earlier times are negative.
WorkloadBackupTooOld:
  fires:
    series:
      'velero_backup_last_successful_timestamp{job="velero",pod="velero-a",schedule="daily"}': "-129000+0x90"
      'velero_backup_last_successful_timestamp{job="velero",pod="velero-a",schedule=""}': "0x90"
    at: 20m
    labels: { severity: critical, schedule: daily }
    summary: "The last successful backup of schedule daily is 36 hours old"
    description: "Next: kubectl -n velero get backups.velero.io -o custom-columns=NAME:.metadata.name,PHASE:.status.phase; kubectl -n velero logs deploy/velero --tail=50."
  silent:
    series:
      {
        'velero_backup_last_successful_timestamp{job="velero",pod="velero-a",schedule="daily"}': "-126000+0x90",
      }
    at: 20m
WorkloadBackupUnproven:
  fires:
    series:
      'kube_namespace_created{namespace="velero"}': "-129600+0x90"
      'kube_namespace_created{namespace="monitoring"}': "-129600+0x90"
      # A manual backup does not count.
      'velero_backup_last_successful_timestamp{schedule=""}': "0x90"
    at: 20m
    labels: { severity: critical, namespace: velero }
    summary: "No successful scheduled backup exists"
    description: "Namespace velero is 36 hours old. Next: kubectl -n velero get pods,schedules.velero.io; kubectl -n velero get backups.velero.io -o custom-columns=NAME:.metadata.name,PHASE:.status.phase; kubectl -n velero logs deploy/velero --tail=50."
  silent:
    series:
      'kube_namespace_created{namespace="velero"}': "-129600+0x90"
      'velero_backup_last_successful_timestamp{schedule="daily"}': "-129600+0x90"
    at: 20m
WorkloadBackupFailed:
  fires:
    series:
      'velero_backup_failure_total{schedule="daily"}': "0x100"
      'velero_backup_partial_failure_total{schedule="daily"}': "0x10 1x90"
      'velero_backup_validation_failure_total{schedule="daily"}': "0x100"
    at: 10m
    labels: { severity: warning, schedule: daily }
    summary: "A backup of schedule daily failed completely or partially in the last day"
    description: "Next: kubectl -n velero get backups.velero.io -o custom-columns=NAME:.metadata.name,PHASE:.status.phase; kubectl -n velero logs deploy/velero | grep level=error."
  silent:
    # Velero restarted, so its counters begin at 0 again.
    series:
      'velero_backup_failure_total{schedule="daily"}': "1x10 0x90"
      'velero_backup_partial_failure_total{schedule="daily"}': "0x100"
      'velero_backup_validation_failure_total{schedule="daily"}': "0x100"
    at: 10m
BackupStoreUnavailable:
  fires:
    series:
      { 'velero_backup_location_status_gauge{backup_location_name="default",pod="velero-a"}': "1x3 0x40" }
    at: 8m
    labels: { severity: critical, backup_location_name: default }
    summary: "The backup storage location default is unavailable"
    description: "No backup can be made or restored. Next: kubectl -n velero get backupstoragelocation default -o jsonpath={.status.message}."
  silent:
    series:
      { 'velero_backup_location_status_gauge{backup_location_name="default",pod="velero-a"}': "1x3 0x8 1x40" }
    at: 8m
ServiceWithoutAddress:
  fires:
    series: { 'kube_service_spec_type{namespace="shop",service="web",type="LoadBalancer"}': "1x40" }
    at: 6m
    labels: { severity: warning, namespace: shop, service: web }
    summary: "The Service shop/web has no external address"
    description: "All of metallb.addresses are in use, the Service asks for an address that is not among them, or MetalLB's controller is down. Next: kubectl -n shop describe service web."
  silent:
    series:
      'kube_service_spec_type{namespace="shop",service="web",type="LoadBalancer"}': "1x40"
      'kube_service_spec_type{namespace="shop",service="db",type="ClusterIP"}': "1x40"
      'kube_service_status_load_balancer_ingress{namespace="shop",service="web",ip="192.168.10.240"}': "1x40"
    at: 6m
ServiceAddressNotAnnounced:
  fires:
    series:
      'kube_service_status_load_balancer_ingress{namespace="shop",service="web",ip="192.168.10.240"}': "1x40"
      'metallb_speaker_announced{protocol="layer2",service="shop/api",node="w1",ip="192.168.10.241"}': "1x40"
    at: 6m
    labels: { severity: warning, namespace: shop, service: web, ip: 192.168.10.240 }
    summary: "No worker announces 192.168.10.240, the address of shop/web"
    description: "The Service has no ready pod, or no worker that may announce it has a speaker. Next: kubectl -n shop describe service web; kubectl -n metallb-system get pods -o wide."
  silent:
    series:
      'kube_service_status_load_balancer_ingress{namespace="shop",service="web",ip="192.168.10.240"}': "1x40"
      'metallb_speaker_announced{protocol="layer2",service="shop/web",node="w1",ip="192.168.10.240"}': "1x40"
    at: 6m
ServiceAddressAnnouncedTwice:
  fires:
    series:
      'metallb_speaker_announced{protocol="layer2",service="shop/web",node="w1",ip="192.168.10.240"}': "1x40"
      'metallb_speaker_announced{protocol="layer2",service="shop/web",node="w2",ip="192.168.10.240"}': "1x40"
    at: 6m
    labels: { severity: critical, ip: 192.168.10.240 }
    summary: "2 workers announce 192.168.10.240"
    description: "The speakers don't reach each other, and clients' connections may break. Next: allow TCP and UDP port 7946 between the workers; kubectl -n metallb-system logs ds/metallb-speaker --tail=20."
  silent:
    # Two Services share the address.
    series:
      'metallb_speaker_announced{protocol="layer2",service="dns/tcp",node="w1",ip="192.168.10.240"}': "1x40"
      'metallb_speaker_announced{protocol="layer2",service="dns/udp",node="w1",ip="192.168.10.240"}': "1x40"
    at: 6m
MetalLBConfigRefused:
  fires:
    series: { 'metallb_k8s_client_config_stale_bool{job="metallb-controller"}': "1x40" }
    at: 6m
    labels: { severity: warning }
    summary: "MetalLB refuses its configuration, and keeps the one before"
    description: "An object in namespace metallb-system is wrong, such as a second pool that overlaps metallb.addresses. Next: kubectl -n metallb-system get configurationstates -o yaml."
  silent:
    series: { 'metallb_k8s_client_config_stale_bool{job="metallb-controller"}': "1x4 0x40" }
    at: 6m
