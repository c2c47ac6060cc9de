loadbalancer_apiserver:
  address: 192.168.10.100
  port: 8443
apiserver_loadbalancer_domain_name: api.corp.example
https_proxy: http://jane:proxy-password@proxy.corp.example:3128
additional_no_proxy: localhost,.corp.example,not/a/name
kube_network_plugin: flannel
ntp_enabled: yes
helm_enabled: no
containerd_registries_mirrors:
  - prefix: docker.io
    mirrors:
      - host: https://harbor.corp.example/v2/hub
        header:
          Authorization: Basic header-password
