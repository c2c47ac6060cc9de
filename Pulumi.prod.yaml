# The large profile: 3 control plane nodes, 5 etcd members, 50 workers and 2 load balancers in three racks, one rack per zone.
# Any rack may be lost: the etcd members are 2, 2 and 1.
# Every key is documented in docs/config.md. The host keys are well-formed examples that no host has
# (made from a hash, so that nobody holds their private halves): put your hosts' own there.
config:
  ha-kubernetes:cluster:
    name: prod
    profile: large
    kubernetesVersion: 1.36.4
    # pulumi destroy refuses, until pulumi up has run with false here.
    protect: true
    endpoint:
      address: 192.168.10.100
      dnsName: k8s-api.example.com
    controlPlane:
      extraSans:
        - k8s-api.internal.example.com
    # Copies of etcd's snapshots, encrypted, in a bucket far from these hosts: pulumi config set --secret etcdAccessKey, etcdSecretKey
    # and etcdBackupPassword. Keep that password outside of this stack too.
    etcd:
      backup:
        s3:
          url: https://s3.example.com
          bucket: prod-etcd
          accessKeySecret: etcdAccessKey
          secretKeySecret: etcdSecretKey
        passwordSecret: etcdBackupPassword
    # 53 nodes behind one address need more pulls than Docker Hub allows without a login: pulumi config set --secret dockerHubToken
    registries:
      docker.io:
        user: example
        passwordSecret: dockerHubToken
    # Volumes of a Ceph cluster beside it; its user's key: pulumi config set --secret cephKey
    storage:
      ceph:
        clusterId: b9127830-b0cc-4e34-aa47-9d1a2e9949a8
        monitors:
          - 192.168.10.51:6789
          - 192.168.10.52:6789
          - 192.168.10.53:6789
        pool: kubernetes
        keySecret: cephKey
    # Who is told of alerts, and who misses the sign of life: pulumi config set --secret alertWebhook, and alertWatchdog
    monitoring:
      receivers:
        webhook:
          urlSecret: alertWebhook
        watchdog:
          urlSecret: alertWatchdog
    # Lines of all pods and nodes, in a bucket of an S3 store beside it; its keys: pulumi config set --secret logsAccessKey, and logsSecretKey
    logs:
      s3:
        url: https://s3.example.com
        bucket: prod-logs
        accessKeySecret: logsAccessKey
        secretKeySecret: logsSecretKey
    # Objects and volumes of workloads, every night; its keys: pulumi config set --secret backupAccessKey, and backupSecretKey
    backup:
      s3:
        url: https://s3.example.com
        bucket: prod-backups
        accessKeySecret: backupAccessKey
        secretKeySecret: backupSecretKey
    hosts:
      # Load balancers
      - name: lb-1
        address: 192.168.10.11
        role: loadbalancer
        rack: rack-1
        zone: zone-a
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMMWlhrrH4FbrzxqNseAB19XPr4O2JgYVJDx0aD3no+u
      - name: lb-2
        address: 192.168.10.12
        role: loadbalancer
        rack: rack-2
        zone: zone-b
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB5ojf7DXrLlStNUqVvPXpcM9U2MM+YOyeogGHm7oYRT
      # Control plane nodes
      - name: master-1
        address: 192.168.10.101
        role: control-plane
        rack: rack-1
        zone: zone-a
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHf5JTPZJYwDVOMbbyrl7CIQw+BJjTes4DPaWD86UOKP
      - name: master-2
        address: 192.168.10.102
        role: control-plane
        rack: rack-2
        zone: zone-b
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGGqwcnSwRFTZ/WuKlMrofLo87kq2FbB1zeJQC/feCRf
      - name: master-3
        address: 192.168.10.103
        role: control-plane
        rack: rack-3
        zone: zone-c
        cpus: 8
        memoryGiB: 16
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILAeE7+jeDiopsy7xJOjFLlhg72Z5Itd9NiE7Z/zzQCn
      # etcd
      - name: etcd-1
        address: 192.168.10.201
        role: etcd
        rack: rack-1
        zone: zone-a
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn+ICUG/sE/vCcCcpYHIE6SNTKVPTfvUFqmwJZgp3d5
      - name: etcd-2
        address: 192.168.10.202
        role: etcd
        rack: rack-2
        zone: zone-b
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBKHDb3UK5TFvP6oWVLXzN3lRzl1vcVGLSk8qdDuZQwv
      - name: etcd-3
        address: 192.168.10.203
        role: etcd
        rack: rack-3
        zone: zone-c
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILQKUM/VpaYcuy2a2FJd2rkPdXQS14OhJYXuWs3Q6GSY
      - name: etcd-4
        address: 192.168.10.204
        role: etcd
        rack: rack-1
        zone: zone-a
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFpJOWvY+Lq5im9GnUduorR51XzY6dKARysOysdUmtZL
      - name: etcd-5
        address: 192.168.10.205
        role: etcd
        rack: rack-2
        zone: zone-b
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIN/wPDITP/aBlt9NgVjC43kfIBH3EQnRPmv7XFA1Mlid
      # Workers
      - name: worker-01
        address: 192.168.10.111
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFNiDHlWLpm856Fd3/ZKhqmyClJzEso8NOd4XsX9fe+K
      - name: worker-02
        address: 192.168.10.112
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHn71a4CcyHSHzcNdVDOsgNPHC800Qnq/B+K/WONIKpe
      - name: worker-03
        address: 192.168.10.113
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINO7Fr+/EXpWy4FJSeAzHynbvBPOV7CcJNMSyiZhF6Pg
      - name: worker-04
        address: 192.168.10.114
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBhqOS6dXqXmwG+r+M89ZMKtnFZxwQnoE2UXvuIeJ3OG
      - name: worker-05
        address: 192.168.10.115
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPksqrKPB+JRMKGXHy/6I/wAXf1h88ecPN56hY8nc1e1
      - name: worker-06
        address: 192.168.10.116
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFFsj+Z6ubP3lhTsZwVrzp3ScD0sBePPfYaKObkSSK9l
      - name: worker-07
        address: 192.168.10.117
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIH8xQ5BFpc889fT7dkTIGXWVAY7gMKTdvCtIFjaalak2
      - name: worker-08
        address: 192.168.10.118
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDevf7FojpNU/Fkw34CR2bZrWVDWiHNi6uxbs3FfDlb7
      - name: worker-09
        address: 192.168.10.119
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAA1LJT/rDbA6jqrVCT7+aEc6/ci1A+RUboTw1dJQMPl
      - name: worker-10
        address: 192.168.10.120
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJAYUr3gq4P8a7WvApFctluW4DRp0G6qv/WRuLNdqaCe
      - name: worker-11
        address: 192.168.10.121
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIBPDuE1beH+p4lS2WvcpzaemkBVrb+sihL0VDHvVnJ6
      - name: worker-12
        address: 192.168.10.122
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEf9PFHhjN0kx0CJceEAiRc0pf8qrpomNaR2+QQFclHY
      - name: worker-13
        address: 192.168.10.123
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMReYslblz6LExPNKIu4t3nwXwefH4MoeAA9uZ4h1Pol
      - name: worker-14
        address: 192.168.10.124
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHuttuJrLNE8FqD4EXV9qek8ssC22jjYjSWpP/Emi+g7
      - name: worker-15
        address: 192.168.10.125
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGjjPl3hWImSOK+8CF2yst6OoahQ9cDb5V/ixc7+dbFk
      - name: worker-16
        address: 192.168.10.126
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGqoffWQ5ESFk4CSul3OuZC2Kjr+RZ2CcKr/SLd5WNRw
      - name: worker-17
        address: 192.168.10.127
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFg8fPNqRADzhfYf6Bvui3GxK2lnzp11NmJfUP0Zn/0B
      - name: worker-18
        address: 192.168.10.128
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMz8xHhz0tMPIk2N5kOU71gpcEQa8wvEFPF5SwYFObY7
      - name: worker-19
        address: 192.168.10.129
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGDUBL9jzRVRVZREK6J7BOLtY5GbrATA76JS5LMXfTxB
      - name: worker-20
        address: 192.168.10.130
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGAcMYmBNqRLsBcWQXDPBJn7rvp8hWR3FZ53XWaJemBf
      - name: worker-21
        address: 192.168.10.131
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHBeJtuOc5XtgRlarXWjZIPxNrb1Vm9LkhZUNc/+AjS0
      - name: worker-22
        address: 192.168.10.132
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPPFGsEKJQXneCBaP5C9+A0Mho1JoiGxjHDXkwfwdjmk
      - name: worker-23
        address: 192.168.10.133
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHMOykF2ikzRN655MhvuM9ViAfxWmLlk20wWEUWAq0Tb
      - name: worker-24
        address: 192.168.10.134
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDtOINoSMJiQD8amDeetcN29Q1l0LbcVYcPHWUs+BP4P
      - name: worker-25
        address: 192.168.10.135
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIPao1VbiWHd1hvcsXZjD5vHB31ene5mu1T2CcVcMQRab
      - name: worker-26
        address: 192.168.10.136
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAII7Xgtj+ii2aay+N6p67Nmk2AU+a5ZGOXUmvqUfIeSSp
      - name: worker-27
        address: 192.168.10.137
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILazYxufQ+/+MGO66u+yq3egSCQSrQ7XTBhst2Mer99d
      - name: worker-28
        address: 192.168.10.138
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIBmnFRwyIhxZRW2ZiIF/H4b3shDLFlO5R2PMG0XZso46
      - name: worker-29
        address: 192.168.10.139
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL+sbDQtLcY22v0UwhYbXKsaB/Ik8sYfTDbGuEF7yBSS
      - name: worker-30
        address: 192.168.10.140
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICcUvCPAXMlcBejPvRQW2jhetfZHS3i0YxIf6sRDnQ/o
      - name: worker-31
        address: 192.168.10.141
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIek4M+QZxoOstqTzgrwx/UX7P7+IxzH2147KNR7uRqH
      - name: worker-32
        address: 192.168.10.142
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAILbX1kp/yV1qKdYoFOGtsGvAQSXFeeCFsKMwoV2J0R3L
      - name: worker-33
        address: 192.168.10.143
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDAMag0UieXMk3GoLSR545q8VLl2Fgd+g9ao9qfZGsWg
      - name: worker-34
        address: 192.168.10.144
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJUpV8hujAfDft0HiTe43aDZYzh8ne4Z67foO4+sIKbm
      - name: worker-35
        address: 192.168.10.145
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINS06ej9P/I5IuCpyeqpReWuiP3/9+jUTpmYy2NfGAuh
      - name: worker-36
        address: 192.168.10.146
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIARd+g0CnafOfz8WLtbmdUgxbBUnc0cSvaC1d0vO/d/V
      - name: worker-37
        address: 192.168.10.147
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIP7cjtD+6MgMD1+HMCBDcv9zPQLkkwHmIpiQpMR/Po03
      - name: worker-38
        address: 192.168.10.148
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICCrF2H89aSJnqhY7wlkQQQwmr+1ixdhHS3hQ3XXePo0
      - name: worker-39
        address: 192.168.10.149
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIL4PUpjzYEae+2BuFPRDvUodOQ8Ol7UEU2Wh58zzMsi5
      - name: worker-40
        address: 192.168.10.150
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKB44BwBxlpxlXwpXuJeD28DzrirFOGeqGKJMGOlyCLe
      - name: worker-41
        address: 192.168.10.151
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMI2YonSXjKiDIVySKwzqAtl66UQZvMQtImWgquFQ0ak
      - name: worker-42
        address: 192.168.10.152
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIItVpdw0cmhRxh0SznqITPKtWMe9mK1iDrxM5NHzwrKz
      - name: worker-43
        address: 192.168.10.153
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIK0etf3f6FxzVuDgeDoOgHAYRP3hspPAwtD9ssvT2Hnc
      - name: worker-44
        address: 192.168.10.154
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGIrTdpXY6V0pKqQM2jfhoQ+0wSTvaOr6rCAR96CDRzD
      - name: worker-45
        address: 192.168.10.155
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIfrfJUzBC2UXYaCyUdVKMS2su7o9mkDXIbDFXY8QyCw
      - name: worker-46
        address: 192.168.10.156
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGKmE7p+3xh1z5d0PfO4dPeL0zgF265KkrEzCRQQrQuh
      - name: worker-47
        address: 192.168.10.157
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEqmiwaO/xlTln/dFDXaXPhk3HBlOvKDkKNoqxJfnydS
      - name: worker-48
        address: 192.168.10.158
        role: worker
        rack: rack-3
        zone: zone-c
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIETw6tQTKrzwWKyIWETbmubkBlk55mFLmeHg4z0oDk4N
      - name: worker-49
        address: 192.168.10.159
        role: worker
        rack: rack-1
        zone: zone-a
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIIOBywhX2KQ7Vy7HafPIllH88JJ0p1czPmlfQwc5yd6Y
      - name: worker-50
        address: 192.168.10.160
        role: worker
        rack: rack-2
        zone: zone-b
        cpus: 16
        memoryGiB: 64
        ssh:
          hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGgWx3maceAaCxYmFiRJgGSXXe6t3wh1ivbdD32STaiQ
