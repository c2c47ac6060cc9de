import { BUNDLE_SERVER } from "../../../../lab/lab";

/** Stands in for the site's registry: imports the network's image, which the package does not install, as soon as containerd runs. */
export const IMPORT_NETWORK_IMAGE = `bundle=http://${BUNDLE_SERVER.address}:${BUNDLE_SERVER.port}
  curl -fsS -o /root/network.tar "$bundle/$(curl -fsS $bundle/manifest.txt | awk '/kube-router/ { print $2 }')"
  systemd-run --collect sh -c 'until /usr/local/bin/ctr -n k8s.io images import --local /root/network.tar; do sleep 3; done'`;
