import pulumi
import pulumi_ha_kubernetes as ha
import pulumi_kubernetes as kubernetes

# Reads the key ha-kubernetes:cluster of the stack's config, and refuses changes that would harm the running cluster.
cluster = ha.HaCluster("cluster")

# The next run and the command `ha` read these outputs, under exactly these names.
pulumi.export("access", cluster.access)
pulumi.export("builtWith", cluster.built_with)
pulumi.export("kubeconfig", cluster.kubeconfig)

api = kubernetes.Provider("api", kubeconfig=cluster.kubeconfig, cluster_identifier=cluster.cluster_id)
kubernetes.core.v1.Namespace(
    "team",
    metadata={"name": "team", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}},
    opts=pulumi.ResourceOptions(provider=api, depends_on=[cluster]),
)
