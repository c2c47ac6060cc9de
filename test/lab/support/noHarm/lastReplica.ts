import { strict as assert } from "node:assert";
import { assertNothingBroken, ha, health } from "../ha";
import { apply, kubectl } from "../kubectl";
import { runOn } from "../lab";
import { preview } from "../preview";
import { eventually } from "../timeouts";

const HOOK = "dead.example.com";

/** A webhook for all new pods that fails closed. Its Service does not exist. */
const WEBHOOK = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingWebhookConfiguration",
  metadata: { name: "dead" },
  webhooks: [
    {
      name: HOOK,
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      failurePolicy: "Fail",
      clientConfig: { service: { namespace: "default", name: "dead" } },
      rules: [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }],
    },
  ],
};

const deleteWebhook = (): Promise<string> =>
  kubectl("delete", "validatingwebhookconfiguration", WEBHOOK.metadata.name, "--ignore-not-found");

/** Nodes of the ready pods of CoreDNS. */
async function dnsNodes(): Promise<string[]> {
  const table = await kubectl(
    "-n",
    "kube-system",
    "get",
    "pods",
    "--selector=k8s-app=kube-dns",
    "--no-headers",
    "-o",
    "wide",
  );
  // The node is followed by the nominated node and the readiness gates.
  return table
    .split("\n")
    .filter((line) => / 1\/1 +Running /.test(line))
    .map((line) => line.trim().split(/ +/).at(-3) ?? "");
}

/** Start of the host's process 1, which differs after each boot. */
const started = (name: string): Promise<string> => runOn(name, "cut -d ' ' -f 22 /proc/1/stat");

/** Registers the tests of a reboot while no pod can be created. They need a running cluster, and leave it healthy. */
export function keepsTheLastReplica(): void {
  describe("while a webhook that fails closed is down", () => {
    let nodes: string[] = [];
    before(async () => {
      await eventually(120, async () => {
        nodes = await dnsNodes();
        assert.equal(new Set(nodes).size, 2);
      });
      await apply(JSON.stringify(WEBHOOK));
    });
    after(deleteWebhook);

    it("`ha health` and the preview name it", async () => {
      const findings = (await health()).findings.flatMap((cause) => [cause, ...cause.followers]);
      assert.ok(findings.some(({ check, seen }) => check === "webhooks" && seen.includes(HOOK)));
      assert.match(await preview(), /dead\.example\.com.*no ready endpoint/);
    });

    it("`ha reboot` stops before the last DNS pod, says why, and leaves its node in service", async () => {
      const last = nodes.at(-1) ?? "";
      const before = await started(last);
      const { code, output } = await ha("reboot", ...nodes);
      assert.equal(code, 2);
      assert.match(output, /is the last ready pod of .*FailedCreate.*dead\.example\.com/);
      assert.equal(await started(last), before);
      assert.ok((await dnsNodes()).includes(last));
      assert.equal(
        await kubectl("get", "nodes", "--field-selector=spec.unschedulable=true", "-o", "name"),
        "",
      );
    });

    it("`ha reboot` goes on when the webhook is gone", async () => {
      await deleteWebhook();
      assert.equal((await ha("reboot", ...nodes.slice(-1))).code, 0);
      await eventually(300, async () => assert.equal((await dnsNodes()).length, 2));
      await assertNothingBroken();
    });
  });
}
