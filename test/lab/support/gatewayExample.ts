import { cp, mkdir, readFile, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { Engine } from "../../../lab/engine";
import type { EventFollower } from "../../../lab/events";
import type { Lab } from "../../../lab/lab";
import { pulumiUp, readState } from "../../../lab/up";
import { lab, progress } from "./lab";

/** A stack of examples/gateway for the lab's cluster. */
export interface GatewayExample {
  readonly engine: Engine;
  up(): Promise<EventFollower>;
}

/** Makes a new stack of a copy of the example, with the lab's plugins. */
export async function gatewayExample(hostname: string, address: string): Promise<GatewayExample> {
  const dir = join(lab.dir, "gateway");
  const own: Lab = { ...lab, dir, root: join(dir, "program") };
  await rm(dir, { recursive: true, force: true });
  await mkdir(dir);
  await cp(join(lab.root, "examples/gateway"), own.root, { recursive: true });
  // The checkout's compiler, which checks no types and is much faster.
  await cp(join(lab.root, "tsconfig.json"), join(own.root, "tsconfig.json"));
  await symlink(join(lab.dir, "pulumi"), join(dir, "pulumi"));
  const engine = new Engine(own, (await readState(lab))?.tools.pulumi ?? "");
  await engine.prepare();
  await engine.pulumi(["config", "set", "hostname", hostname]);
  await engine.pulumi(["config", "set", "address", address]);
  const input = await readFile(join(lab.dir, "kubeconfig"), "utf8");
  await engine.pulumi(["config", "set", "--secret", "kubeconfig"], { input });
  return { engine, up: () => pulumiUp(own, engine, progress) };
}
