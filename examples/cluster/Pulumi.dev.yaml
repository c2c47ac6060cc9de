# Stacked etcd: 3 control plane nodes, 3 workers, 2 load balancers, and the light pod network.
# Every key is documented in docs/config.md. The host keys are well-formed examples that no host has
# (made from a hash, so that nobody holds their private halves): put your hosts' own there.
config:
  ha-kubernetes:cluster:
    name: small-stacked
    profile: small
    kubernetesVersion: 1.36.4
    topology: stacked
    endpoint:
      address: 192.168.10.100
      dnsName: k8s-api.example.com
    network:
      cni: kube-router
    hosts:
      # Load balancers
      - name: lb-1
        address: 192.168.10.11
        role: loadbalancer
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGk8q8b6PlkLwHTzbTMMSau6C0nwgdMCmozUbjmafbDA
      - name: lb-2
        address: 192.168.10.12
        role: loadbalancer
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKxHdmiH3eRig+0HwLP/3Jgx2W5t0VZuIyl3NuzzqmZT
      # Control plane nodes, which hold etcd as well
      - name: master-1
        address: 192.168.10.101
        role: control-plane
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICz2Kst1HKLbqkkqaJL20c0Q+cDfmje4z7CI+a+eStZk
      - name: master-2
        address: 192.168.10.102
        role: control-plane
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGGxhtWsF/v7s6+AWiKazU7aOjkNZabsm7uev6WPWbOz
      - name: master-3
        address: 192.168.10.103
        role: control-plane
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILp6B7vzKc63lFol1N9zxSjH9+ZfKtT4D4jFNIhZUDlg
      # Workers
      - name: worker-1
        address: 192.168.10.111
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOZNzfq1LRWuAFogtalv56Cl6WMA4o2e+DUCIKkJApmv
      - name: worker-2
        address: 192.168.10.112
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMYI5kvxKdHzy1EyfTDeDigbEk3EcOv0SKuDBZqomkbi
      - name: worker-3
        address: 192.168.10.113
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHArNbq9qNxDD4EsixZwyLgeLc4MnHVuv8gYyDjWgfDV
