# The same as inventory.ini, with the group names of Kubespray's earlier releases.
all:
  vars:
    ansible_user: ops
    kube_pods_subnet: 10.1.0.0/16
  hosts:
    cp1: { ansible_host: 192.168.11.101, ip: 192.168.10.101 }
    cp2: { ansible_host: 192.168.11.102, ip: 192.168.10.102, ansible_port: 2222 }
    cp3: { ansible_host: 192.168.11.103, ip: 192.168.10.103, ansible_password: "pass word#1" }
  children:
    kube-master:
      hosts:
        cp[1:3]:
    etcd:
      children:
        kube-master:
    kube-node:
      hosts:
        node[01:02].corp.example:
        gpu:
          ansible_host: 192.168.11.113
          node_labels:
            example.com/gpu: true
    bastion:
      hosts:
        gate: { ansible_host: gate.corp.example, ansible_user: visitor }
    storage:
      hosts:
        nas: { ansible_host: 192.168.11.200 }
