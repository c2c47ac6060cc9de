import assert from "node:assert/strict";
import type { HostSpec } from "../../components/spec/types";
import type { RegisteredResource, Wire } from "./support/engine";
import { example, exampleRun, STACKS } from "./support/stacks";
import { reveal, text } from "./support/wire";

type Props = Record<string, Wire>;

describe("every phase on a host", () => {
  for (const stack of STACKS) {
    it(`uses the pinned keys of the host and its jump host in the ${stack} example`, async () => {
      const { hosts } = example(stack);
      const byName = new Map(
        Object.values(hosts).flatMap((list) => list.map((host) => [host.name, host] as const)),
      );
      const run = await exampleRun(stack);
      for (const step of [...run.of("command:remote:Command"), ...run.of("command:remote:CopyToRemote")]) {
        const host = /-(checks|cni|removal)-master-|-rolling-steps$/.test(step.name)
          ? hosts.masters[0]
          : [...byName.values()].find(({ name }) => step.urn.includes(`-${name}-`));
        assert.ok(host, step.name);
        assertReaches(step, host);
      }
    });

    it(`has no triggers, no \`update\` and no log in the ${stack} example`, async () => {
      const run = await exampleRun(stack);
      for (const { name, inputs, options } of run.of("command:remote:Command")) {
        const { triggers, retainOnDelete, deletedWith } = options;
        assert.deepEqual(
          { triggers, retainOnDelete, deletedWith },
          { triggers: false, retainOnDelete: false, deletedWith: "" },
          name,
        );
        assert.deepEqual(
          [inputs["triggers"], inputs["logging"], inputs["addPreviousOutputInEnv"], inputs["environment"]],
          [undefined, "none", false, undefined],
          name,
        );
        // Without `update` a changed phase runs `create` again.
        assert.equal(inputs["update"], undefined, name);
      }
    });

    it(`copies the script again only for another user or host key in the ${stack} example`, async () => {
      const run = await exampleRun(stack);
      for (const { inputs, name } of run.of("command:remote:CopyToRemote")) {
        const { user, hostKey } = reveal(inputs["connection"] ?? null) as Props;
        assert.deepEqual(inputs["triggers"], [user, hostKey], name);
      }
    });
  }

  it("compares the script's checksum, and passes the host's name and address", async () => {
    const run = await exampleRun("small");
    for (const { name, inputs } of run.of("command:remote:Command")) {
      // It runs no script: its steps are a hook in the program.
      if (name.endsWith("-rolling-steps")) continue;
      assert.match(
        text(inputs["create"]),
        /^echo [0-9a-f]{64} (\.ha-kubernetes-\w+\.sh) \| sha256sum -c --quiet && bash \1 \w+ host=\S+ address=\S+/,
        name,
      );
    }
  });

  it("has one wipe for each host, which does nothing on a host without the script", async () => {
    const run = await exampleRun("small");
    const deletes = run.of("command:remote:Command").filter(({ inputs }) => inputs["delete"] !== undefined);
    const wiped = run
      .of("ha-kubernetes:index:RemoteHost")
      .filter(({ name }) => !/-(checks|cni|removal)-master$/.test(name));
    // The removal of hosts ends with a phase of its own.
    assert.equal(deletes.length, wiped.length + 1);
    for (const { name, inputs } of deletes) {
      assert.match(
        text(inputs["delete"]),
        /; \[ ! -e (\.ha-kubernetes-\w+\.sh) \] \|\| bash \1 (wipe|release) host=\S+ address=\S+$/,
        name,
      );
    }
  });
});

function assertReaches(step: RegisteredResource, { ssh }: HostSpec): void {
  const connection = reveal(step.inputs["connection"] ?? null) as Props;
  assert.deepEqual(endpointOf(connection), { ...endpoint(ssh), privateKey: "CANARY-ssh" }, step.name);
  const proxy = connection["proxy"] as Props | undefined;
  assert.deepEqual(
    proxy && endpointOf(proxy),
    ssh.jump && { ...endpoint(ssh.jump), privateKey: "CANARY-ssh" },
    step.name,
  );
}

function endpointOf({ host, port, user, hostKey, privateKey }: Props): Props {
  return { host, port, user, hostKey, privateKey } as Props;
}

function endpoint({ address, port, user, hostKey }: HostSpec["ssh"]): Props {
  assert.match(hostKey, /^(ssh-ed25519|ecdsa-sha2-nistp\d+) \S+/);
  return { host: address, port, user, hostKey };
}

describe("an edit that is taken back", () => {
  it("runs both phases again: they get an id that is replaced whenever their script changes", async () => {
    const run = await exampleRun("small");
    const phases = run.of("command:remote:Command").filter(({ name }) => /-(stage|apply)$/.test(name));
    assert.notEqual(phases.length, 0);
    for (const { name, inputs } of phases) {
      const line = text(reveal(inputs["create"] ?? null));
      // The mocks make the id from its resource's name.
      const [, id = name] = / edit=id-(\S+)/.exec(line) ?? [];
      const { script } = run.named(id, "random:index/randomString:RandomString").inputs["keepers"] as Props;
      assert(line.includes(text(script)), name);
    }
  });
});
