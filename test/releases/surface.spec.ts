import assert from "node:assert/strict";
import { meaningOf, type Example } from "./support/examples";
import { FORMATS, frozen, ROOT } from "./support/releases";
import { surfaceOf, type Surface } from "./support/surface";

/** Defaults that have changed on purpose. No frozen example sets these keys. */
const NEW_DEFAULTS: Record<string, unknown> = { "loadBalancer.advertSeconds": 0.1 };

/** Those of `before` that `now` lacks. */
function lost<T>(before: readonly T[], now: readonly T[]): T[] {
  return before.filter((one) => !now.includes(one));
}

describe("surface of the releases", () => {
  let today: Surface;
  before(() => (today = surfaceOf(ROOT)));

  for (const format of FORMATS) {
    describe(`format ${format}`, () => {
      const release = frozen(format, "surface.json") as Surface;

      it("keeps every config key, with its types, values and range", () => {
        assert.ok("hosts[].ssh.hostKey" in release.configKeys);
        for (const [path, was] of Object.entries(release.configKeys)) {
          const now = today.configKeys[path];
          assert.ok(now, `${path} is gone`);
          assert.deepEqual(lost(was.types, now.types), [], `${path} has lost types`);
          if (now.values)
            assert.deepEqual(lost(was.values ?? ["any"], now.values), [], `${path} has lost values`);
          assert.ok((now.min ?? -Infinity) <= (was.min ?? -Infinity), `${path} has a higher minimum`);
          assert.ok((now.max ?? Infinity) >= (was.max ?? Infinity), `${path} has a lower maximum`);
        }
        assert.deepEqual(lost(release.kubernetesVersions, today.kubernetesVersions), []);
      });

      it("needs no further config key, except within new groups", () => {
        const group = (path: string): string => path.split(".").slice(0, -1).join(".");
        const demanded = Object.keys(today.configKeys)
          .filter((path) => today.configKeys[path]?.required && !release.configKeys[path]?.required)
          .filter((path) => group(path) === "" || group(path) in release.configKeys);
        assert.deepEqual(demanded, []);
      });

      for (const { file, config, meaning } of frozen(format, "examples.json") as Example[]) {
        it(`keeps the meaning of its ${file}`, () => {
          const now = meaningOf(ROOT, config);
          assert.ok("storage.localPath.folder" in meaning);
          assert.deepEqual(
            Object.fromEntries(Object.keys(meaning).map((path) => [path, now[path]])),
            Object.fromEntries(
              Object.keys(meaning).map((path) => [path, NEW_DEFAULTS[path] ?? meaning[path]]),
            ),
          );
        });
      }

      for (const [command, was] of Object.entries(release.commands)) {
        it(`keeps the command lines of ${command}`, () => {
          const now = today.commands[command];
          assert.ok(now, "the command is gone");
          assert.deepEqual(lost(was.flags, now.flags), [], "flags are gone");
          assert.deepEqual(lost(now.requiredFlags, was.requiredFlags), [], "more flags are required");
          assert.ok(now.leastArguments <= was.leastArguments, "more arguments are required");
          assert.ok(now.mostArguments >= was.mostArguments, "fewer arguments are accepted");
        });
      }

      it("keeps every npm script", () => {
        assert.deepEqual(lost(release.npmScripts, today.npmScripts), []);
      });

      it("keeps every policy, and no advisory one has become mandatory", () => {
        assert.deepEqual(lost(Object.keys(release.policies), Object.keys(today.policies)), []);
        for (const [name, level] of Object.entries(release.policies))
          if (level === "advisory") assert.equal(today.policies[name], level, name);
      });
    });
  }
});
