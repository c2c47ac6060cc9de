kube_version: v1.26.1
kube_network_plugin: calico
# Inside the default Service network, so it passes only together with the next one.
kube_pods_subnet: 10.100.0.0/16
kube_service_addresses: 10.233.0.0/18
cluster_name: corp.local
dns_domain: "{{ cluster_name }}"
kubeadm_certificate_key: "{{ lookup('password', 'key.creds') }}"
kube_oidc_auth: true
kube_oidc_url: https://sso.corp.example
kube_oidc_client_id: kubernetes
kube_oidc_groups_claim: groups
system_reserved: true
system_memory_reserved: 2Gi
kubelet_logfiles_max_size: 50Mi
kubelet_max_pods: 100
kube_kubeadm_apiserver_extra_args:
  event-ttl: 4h
  etcd-servers: https://elsewhere:2379
