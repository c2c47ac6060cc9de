# Beside it one secret: pulumi config set --secret kubeconfig < KUBECONFIG
config:
  gateway:hostname: shop.example.com
  # One of the cluster's metallb.addresses.
  gateway:address: 192.168.10.240
