apiVersion: k0sctl.k0sproject.io/v1beta1
kind: Cluster
metadata:
  name: Branch_Office
spec:
  hosts:
    - role: controller+worker
      noTaints: true
      hostname: n1
      privateAddress: 192.168.10.101
      ssh: &login
        address: 192.168.11.101
        user: ops
        port: 2222
        keyPath: ~/.ssh/office
    - role: controller+worker
      installFlags:
        - --no-taints
        - --labels="example.com/disk=ssd,tier=1"
        - --token=flag-password
      ssh:
        <<: *login
        address: 192.168.11.102
    - role: controller+worker
      privateInterface: eth1
      openSSH:
        address: 192.168.11.103
    - role: worker
      installFlags: [--taints, "slow=true:NoSchedule"]
      ssh:
        address: 192.168.11.104
        bastion:
          address: gate.corp.example
    - role: worker
      reset: true
      ssh:
        address: 192.168.11.105
  k0s:
    version: v1.36.3+k0s.0
---
apiVersion: k0s.k0sproject.io/v1beta1
kind: ClusterConfig
spec:
  api:
    sans: api.corp.example
  network:
    provider: custom
    podCIDR: 10.32.0.0/16
    controlPlaneLoadBalancing:
      enabled: true
      keepalived:
        vrrpInstances:
          - virtualIPs: [192.168.10.100/24]
            authPass: vrrp-password
  extensions:
    helm:
      charts:
        - name: cilium
