import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DATABASE_IMAGES } from "../../../components/spec/samples";
import { downloadsOf } from "../../../lab/downloads/bundle";
import { downloadFile } from "../../../lab/downloads/files";
import { CORE_SHAPE, DEFAULT_SHAPE, type Shape } from "../../../lab/labHosts";

describe("what the lab downloads", () => {
  const images = (shape: Shape, ...brought: string[]) => downloadsOf(shape, brought).images.join(" ");

  it("follows its parts, its pod network and its version", () => {
    assert.match(images(DEFAULT_SHAPE), /prometheus.*velero|velero.*prometheus/);
    assert.doesNotMatch(images(CORE_SHAPE), /prometheus|velero|calico/);
    assert.match(
      images({ ...CORE_SHAPE, cni: "calico", kubernetes: "1.35.8" }),
      /kube-proxy:v1\.35\.8.*calico\/node/,
    );
  });

  it("has no database if the user brings MySQL", () => {
    assert.match(images(DEFAULT_SHAPE), /mariadb/);
    assert.doesNotMatch(images(DEFAULT_SHAPE, DATABASE_IMAGES.mysql), /mariadb|mysql/);
  });
});

describe("a download of the lab", () => {
  const SUM = createHash("sha256").update("program").digest("hex");
  let answers: [status: number, body: string, length?: number][];
  let cache: string;
  let url: string;
  const server = createServer((_, response) => {
    const [status, body, length = body.length] = answers.shift() ?? [404, ""];
    response.writeHead(status, { "content-length": length, connection: "close" }).end(body);
  });
  before(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/kubectl`;
  });
  after(() => server.close());
  beforeEach(() => (cache = mkdtempSync(join(tmpdir(), "ha-kubernetes-downloads-"))));
  afterEach(() => rmSync(cache, { recursive: true }));

  it("outlasts a 502, and is not repeated", async () => {
    answers = [
      [502, ""],
      [200, "program"],
    ];
    const file = await downloadFile(cache, url, SUM);
    assert.equal(readFileSync(file, "utf8"), "program");
    assert.equal(await downloadFile(cache, url, SUM), file);
  });

  it("begins anew when it is cut off, but not for ever", async () => {
    answers = Array.from({ length: 4 }, () => [200, "pro", 7]);
    answers.push([200, "program"]);
    await assert.rejects(downloadFile(cache, url, SUM), /exit code 18/);
    assert.equal(readFileSync(await downloadFile(cache, url, SUM), "utf8"), "program");
  });

  it("removes what an interrupted run has left, but not the work of a running one", async () => {
    const [old, running, whole] = ["x.part-AAAAAA", "y.part-BBBBBB", "z"];
    for (const name of [old, running, whole]) mkdirSync(join(cache, "downloads", name), { recursive: true });
    for (const name of [old, whole]) utimesSync(join(cache, "downloads", name), 0, 0);
    answers = [[200, "program"]];
    await downloadFile(cache, url, SUM);
    assert.deepEqual(readdirSync(join(cache, "downloads")).toSorted(), [SUM, running, whole]);
  });

  it("is not kept with another checksum than the pinned one, or else the publisher's", async () => {
    answers = [
      [200, "a login page"],
      [200, `${SUM}\n`],
      [200, "a login page"],
    ];
    for (const pinned of [SUM, undefined])
      await assert.rejects(
        downloadFile(cache, url, pinned),
        new RegExp(`kubectl has the checksum .* not ${SUM}`),
      );
    assert.deepEqual(readdirSync(join(cache, "downloads")), []);
  });

  it("names a file that is missing", async () => {
    answers = [];
    await assert.rejects(downloadFile(cache, url, SUM), /kubectl.*404/s);
  });
});
