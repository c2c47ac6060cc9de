# The smallest cluster: three hosts, each a control plane node, a worker and a load balancer. `ha init` writes such a file for your hosts.
# Every key is documented in docs/config.md. The host keys are well-formed examples that no host has
# (made from a hash, so that nobody holds their private halves): put your hosts' own there.
config:
  ha-kubernetes:cluster:
    name: compact
    profile: compact
    kubernetesVersion: 1.36.4
    endpoint:
      address: 192.168.10.100
      dnsName: k8s-api.example.com
    network:
      cni: kube-router
    monitoring:
      grafana: false
    logs:
      store: victorialogs
    hosts:
      - name: node-1
        address: 192.168.10.101
        role: [control-plane, worker, loadbalancer]
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHG6s3XYDEmDDWxxzdOsD+dUOiQMfbIJojgr0JscNGrq
      - name: node-2
        address: 192.168.10.102
        role: [control-plane, worker, loadbalancer]
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDjCn9WBsiZroq2u9KqsMiywmUrFRmCm89CktinTRAc9
      - name: node-3
        address: 192.168.10.103
        role: [control-plane, worker, loadbalancer]
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILvHf4KzJP08TBYcsMhOY0WSRaQVct/J+JaTZuCF1saU
