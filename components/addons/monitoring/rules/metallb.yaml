groups:
  - name: metallb
    rules:
      - alert: ServiceWithoutAddress
        expr: >-
          max by (namespace, service) (kube_service_spec_type{type="LoadBalancer"})
          unless on (namespace, service) kube_service_status_load_balancer_ingress
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The Service {{ $labels.namespace }}/{{ $labels.service }} has no external address"
          description: "All of metallb.addresses are in use, the Service asks for an address that is not among them, or MetalLB's controller is down. Next: kubectl -n {{ $labels.namespace }} describe service {{ $labels.service }}."
      - alert: ServiceAddressNotAnnounced
        expr: >-
          max by (namespace, service, ip) (kube_service_status_load_balancer_ingress{ip!=""})
          unless on (ip) metallb_speaker_announced
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "No worker announces {{ $labels.ip }}, the address of {{ $labels.namespace }}/{{ $labels.service }}"
          description: "The Service has no ready pod, or no worker that may announce it has a speaker. Next: kubectl -n {{ $labels.namespace }} describe service {{ $labels.service }}; kubectl -n metallb-system get pods -o wide."
      - alert: ServiceAddressAnnouncedTwice
        # Services may share an address, so the nodes are counted.
        expr: count by (ip) (count by (ip, node) (metallb_speaker_announced{protocol="layer2"})) > 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} workers announce {{ $labels.ip }}"
          description: "The speakers don't reach each other, and clients' connections may break. Next: allow TCP and UDP port 7946 between the workers; kubectl -n metallb-system logs ds/metallb-speaker --tail=20."
      - alert: MetalLBConfigRefused
        expr: max(metallb_k8s_client_config_stale_bool) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "MetalLB refuses its configuration, and keeps the one before"
          description: "An object in namespace metallb-system is wrong, such as a second pool that overlaps metallb.addresses. Next: kubectl -n metallb-system get configurationstates -o yaml."
