import assert from "node:assert/strict";
import { imageOf, pinnedVersion } from "../../../components/spec/addOnVersions";
import { DEFAULT_VERSIONS } from "../../../components/spec/programVersions";
import { labVersions } from "../../../lab/labVersions";

const router = (version: string) => `5 images/a.tar docker.io/cloudnativelabs/kube-router:v${version}\n`;
const containerd = (v: string) =>
  `5 github.com/containerd/containerd/releases/download/v${v}/containerd-${v}-linux-amd64.tar.gz\n`;

const COMPILED = `${containerd("2.3.4")}${router("2.1.0")}5 images/b.tar quay.io/prometheus/alertmanager:v0.28.1
5 images/c.tar ${imageOf("prometheus")}\n`;
const PINNED = `${router(DEFAULT_VERSIONS.kubeRouter)}5 images/d.tar ${imageOf("alertmanager")}\n`;

describe("the versions in the lab's config", () => {
  it("are those that the lab compiles in another release than the pinned one", () => {
    assert.deepEqual(labVersions(COMPILED), {
      containerd: "2.3.4",
      kubeRouter: "2.1.0",
      alertmanager: "0.28.1",
    });
  });

  it("are the pinned ones where the user brings their images, so that a running cluster moves too", () => {
    assert.deepEqual(labVersions(COMPILED + PINNED), {
      containerd: "2.3.4",
      kubeRouter: DEFAULT_VERSIONS.kubeRouter,
      alertmanager: pinnedVersion("alertmanager"),
    });
  });

  it("are none with downloads", () => {
    assert.deepEqual(labVersions(containerd(DEFAULT_VERSIONS.containerd) + PINNED), {});
  });
});
