import assert from "node:assert/strict";
import { existsSync, readdirSync } from "node:fs";
import { TestHost } from "./testHost";

const NOTES = "/var/lib/ha-kubernetes";
const OTHER_DIRECTORIES = ["/var/cache/ha-kubernetes", "/var/log/ha-kubernetes", "/run/ha-kubernetes-cache"];

describe("the last part of every wipe", () => {
  let host: TestHost;
  TestHost.each((made) => {
    host = made;
    host.fake("systemctl");
    for (const directory of [`${NOTES}/textfile`, `${NOTES}/etcd-backups`, ...OTHER_DIRECTORIES])
      host.write(`${directory}/file`, "");
  });

  const wipe = (before = "") =>
    host.run({
      phase: `
        host_metrics_off() { :; }; host_firewall_off() { :; }; host_egress_off() { :; }
        ${before}
        wipe_common`,
    });
  const left = (paths: readonly string[]) => paths.filter((path) => existsSync(host.at(path)));

  it("removes the notes, caches and logs", async () => {
    const { status, stderr } = await wipe();
    assert.equal(status, 0, stderr);
    assert.deepEqual(left([NOTES, ...OTHER_DIRECTORIES]), []);
  });

  it("succeeds while a load balancer on the same host writes its metrics", async () => {
    // Many files keep rm in the directory for long enough to meet the writer, which ends with the script.
    const { status, stderr } = await wipe(`
      touch ${NOTES}/textfile/{1..3000}
      (while kill -0 $$; do true >${NOTES}/textfile/.vrrp.$RANDOM || true; done) 2>/dev/null &`);
    assert.equal(status, 0, stderr);
    assert.deepEqual(left(OTHER_DIRECTORIES), []);
    const notes = existsSync(host.at(NOTES)) ? readdirSync(host.at(NOTES)) : [];
    assert.deepEqual(
      notes.filter((name) => name !== "textfile"),
      [],
    );
  });

  for (const directory of [`${NOTES}/etcd-backups`, "/var/cache/ha-kubernetes"])
    it(`fails with the words of rm if ${directory} can't be removed`, async () => {
      const { status, stderr } = await wipe(`mount --bind -o ro ${directory} ${directory}`);
      assert.equal(status, 1, stderr);
      assert.match(stderr, new RegExp(`${directory}/file.*Read-only file system`));
    });
});
