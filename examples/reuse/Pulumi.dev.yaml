# parseCluster checks whole clusters, so all hosts are named here; this program builds on the etcd hosts only.
# The host keys are the examples of ../../Pulumi.dev.yaml.
config:
  reuse:cluster:
    name: dev
    profile: small
    topology: external
    endpoint:
      address: 192.168.10.100
      dnsName: k8s-api.example.com
    hosts:
      # Load balancers: HAProxy and Keepalived hold the VIP, 192.168.10.100.
      - name: lb-1
        address: 192.168.10.11
        role: loadbalancer
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBd7X5+s09rF7io5/Or89pjsLGyx2vrwVwY25n+79oe/
      - name: lb-2
        address: 192.168.10.12
        role: loadbalancer
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAjeNlfLOKailnZbYk6nYVtmh2RZr1iIZ6XUdpPFV7o/
      # Control plane nodes
      - name: master-1
        address: 192.168.10.101
        role: control-plane
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIF1MDDkQBkQUoA7OwALeq9/QsuB06vUuYdEQB1n8N+gg
      - name: master-2
        address: 192.168.10.102
        role: control-plane
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDW4mjaKL/iX86jDzdbAo/TQpoyj4glG54A9+wvBjJec
      - name: master-3
        address: 192.168.10.103
        role: control-plane
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEtDXYZATIH20vuBWV8zRO3meAlWPnAFkwVAjhJIHrfo
      # etcd; a replacement would be etcd-4 at 192.168.10.204
      - name: etcd-1
        address: 192.168.10.201
        role: etcd
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHz+V7P9GhYDWzUE2VmKEpSFucKlp57Lga3MaGEB1ldU
      - name: etcd-2
        address: 192.168.10.202
        role: etcd
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDq7baK0XV+FvVEPchoSoLIwm97yHXc2hNSW6PbukMFU
      - name: etcd-3
        address: 192.168.10.203
        role: etcd
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOvlF65mXwJeNotd0PeXfI35HhkYSRGbKq8fIzuTiS/X
      # Workers
      - name: worker-1
        address: 192.168.10.111
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOOovCBJRe3oGreyiOfzMUeQ7JESQshGWPYEUyl47k+W
      - name: worker-2
        address: 192.168.10.112
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIP45CqhRttRALz/B1sj9Csr7Gv2xiX+yRopi1F2hoV98
      - name: worker-3
        address: 192.168.10.113
        role: worker
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAhZ/T5fOv13ESD9tQpEPXe0r5OIfo+Y9DYI/HKkWbGm
