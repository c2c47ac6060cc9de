# The medium profile with etcd on the control plane nodes: 3 control plane nodes, 12 workers, 2 load balancers, hosts reached through a jump host
# and binaries from a mirror.
# Every key is documented in docs/config.md. The host keys are well-formed examples that no host has
# (made from a hash, so that nobody holds their private halves): put your hosts' own there.
config:
  ha-kubernetes:cluster:
    name: medium
    profile: medium
    kubernetesVersion: 1.36.4
    topology: stacked
    endpoint:
      address: 192.168.10.100
      dnsName: k8s-api.example.com
    network:
      proxyMode: nftables
    artifacts:
      source: mirror
      baseUrl: https://mirror.example.com/kubernetes
      registryMirror: https://registry.example.com
    ssh:
      user: ops
      # Set by: pulumi config set --secret sshPrivateKey < KEYFILE
      privateKey: sshPrivateKey
      jump:
        address: jump.example.com
        hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIH/ao1iXi4iN18o5oa6oNjY0pFhX+wisE4U+FzG9KIH7
    hosts:
      # Load balancers
      - name: lb-1
        address: 192.168.10.11
        role: loadbalancer
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILqJGeLgxbT4kfodexgg0HDtZ+Fkougs1HW/w2eIfMlV
      - name: lb-2
        address: 192.168.10.12
        role: loadbalancer
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFutnbngr2ZJhVVFE7y/7c5CDrO2GG6dKwXznSZT+7Ot
      # Control plane nodes, which hold etcd as well
      - name: master-1
        address: 192.168.10.101
        role: control-plane
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIM+C3SokUWtTlFuDA2beTwfFxNOqKY4TdAa/Z3U+2MIX
      - name: master-2
        address: 192.168.10.102
        role: control-plane
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDK+yQPtXWY0ekobW5ZC5ZefNYfygSnftOwOql+4FYK/
      - name: master-3
        address: 192.168.10.103
        role: control-plane
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIeZxZ6UYsON1ahZUUxrXSWxFmy1mKtSqCS553N40qQw
      # Workers
      - name: worker-01
        address: 192.168.10.111
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAnIK3ZgtJd+nPhmryBQgPOeA8weGfP6AW9eTy9ZAtdX
      - name: worker-02
        address: 192.168.10.112
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMJR/BCAN7AiQUczOgsTmfbTX48z2VsBO4LdvQ45/p05
      - name: worker-03
        address: 192.168.10.113
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICaWBR84B4zTqX3BzxPLL3HEK9MEnPtl2C6udMzi6Y1r
      - name: worker-04
        address: 192.168.10.114
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICTqPoDe133FRrltASBcygmsKXR8Fmkz/7g827t2jslI
      - name: worker-05
        address: 192.168.10.115
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIP4MUZCvPVxQ1YpeQgbd3sLY0OFBhR2tNYtoZ1N5apiG
      - name: worker-06
        address: 192.168.10.116
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGyQnKUVz7TCxNDz89gK/ZYXnvzQrq9c2/9oovF398ap
      - name: worker-07
        address: 192.168.10.117
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDvN5o0pDXid1qy4ve4engkERZU0wR9l+MfnZyKRVjQ8
      - name: worker-08
        address: 192.168.10.118
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIC5WF+4FwVdS3N6l1bQIMcaotgE5jBges5+Lw/coqPaX
      - name: worker-09
        address: 192.168.10.119
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPTM/BeN9PUZmucdr+lhJn/DJflrf0t61HdeSxoTDxDF
      - name: worker-10
        address: 192.168.10.120
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIhasAkavVf2pD+df/nsf5yZztCG3/1A8tU3MMu6fHWO
      - name: worker-11
        address: 192.168.10.121
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKm9MuzfB0E4QfL2z6BsXn/5ji6IRh+KbigMwSOxI4c9
      - name: worker-12
        address: 192.168.10.122
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILZ5sbw3JEPQm06IzOs15R12wj57dCoXKDDYU/0zVY0U
