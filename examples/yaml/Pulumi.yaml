name: yaml
description: A whole cluster of ha-kubernetes
runtime: yaml
resources:
  # Reads the key ha-kubernetes:cluster of the stack's config, and refuses changes that would harm the running cluster.
  cluster:
    type: ha-kubernetes:HaCluster
# The next run and the command `ha` read these outputs, under exactly these names.
outputs:
  access: ${cluster.access}
  builtWith: ${cluster.builtWith}
  kubeconfig: ${cluster.kubeconfig}
