import { strict as assert } from "node:assert";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { engineOf, operate } from "../../../../lab/up";
import { checkPods } from "../../support/checks";
import { withCluster } from "../../support/cluster";
import { kubectl } from "../../support/kubectl";
import { editConfig, lab, progress } from "../../support/lab";
import { WITH_SAMPLES } from "../../support/samples";
import { eventually, within } from "../../support/timeouts";

const MISSING = "docker.io/library/nginx:0.0.0";
const SAMPLE = ["-n", "web-app", "deployment/web-app", "-o"];

/** Changes the samples' image in the config; returns the previous one. */
async function setImage(image: string): Promise<string> {
  let before = "";
  await editConfig((cluster) => {
    const samples = cluster["samples"] as { nginxImage: string };
    before = samples.nginxImage;
    samples.nginxImage = image;
  });
  return before;
}

describe("an image that can't be pulled", () => {
  withCluster(WITH_SAMPLES);

  let image: string;
  before(async () => {
    image = await setImage(MISSING);
  });

  it("is reported by `up` within a minute, while the old pods keep running", async () => {
    const events = join(lab.dir, "bad-image-events.jsonl");
    await rm(events, { force: true });
    const engine = await engineOf(lab);
    const up = engine.start(
      ["up", "--yes", "--skip-preview", "--parallel", "48"],
      join(lab.dir, "bad-image.log"),
      events,
    );
    const ended = new Promise((resolve) => up.on("close", resolve));
    const hasEvent = async (pattern: RegExp) =>
      assert(
        pattern.test(await readFile(events, "utf8").catch(() => "")),
        `no event of up matches ${pattern}`,
      );
    try {
      await eventually(120, () => hasEvent(/"op":"update".*lab-sample-nginx-ha/));
      const from = Date.now();
      await within(60, () => hasEvent(/Pod nginx-ha\/.*(ErrImagePull|ImagePullBackOff).*nginx:0\.0\.0/));
      progress.say(
        `the image was reported ${((Date.now() - from) / 1000).toFixed(0)} s after its update began`,
      );
      // Pulumi treats web-app as updated, as two of its pods are available. The checks at the end of `up` would report it.
      await eventually(60, async () => {
        const { verdict, seen } = (await checkPods("web-app"))!;
        assert.equal(verdict, "fail");
        assert.match(seen, /web-app-\S+ is Pending, (ErrImagePull|ImagePullBackOff) \S+nginx:0\.0\.0/);
      });
      const ready = await kubectl("get", ...SAMPLE, "jsonpath={.status.availableReplicas}");
      assert(Number(ready) >= 2, `${ready} replicas`);
    } finally {
      up.kill("SIGINT");
      await ended;
    }
  });

  it("can be replaced by `up --refresh`", async () => {
    await setImage(image);
    const args = ["up", "--yes", "--skip-preview", "--refresh", "--parallel", "48"];
    await operate(lab, await engineOf(lab), progress, args);
    const path = "jsonpath={.spec.template.spec.containers[0].image} {.status.availableReplicas}";
    assert.equal(await kubectl("get", ...SAMPLE, path), `${image} 3`);
  });
});
