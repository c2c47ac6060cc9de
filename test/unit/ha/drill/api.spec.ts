import { strict as assert } from "node:assert";
import { connect, type Socket } from "node:net";
import { Duplex } from "node:stream";
import { retry } from "../../../../components/host/retry";
import type { ApiObject } from "../../../../components/observe/objects";
import { createObjects, deleteObjects } from "../../../../ha/drill/objects";
import { ProbeClient } from "../../../../ha/drill/probes/client";
import * as writer from "../../../../ha/drill/probes/writer";
import { ApiServer } from "../../node/apiServer";

describe("a drill on a real API server", () => {
  let server: ApiServer;
  ApiServer.forSuite((one) => (server = one));

  it("creates its objects, says that their pods don't start, and deletes no other namespace", async () => {
    const { kube } = server;
    await kube.create("/api/v1/namespaces", { metadata: { name: "ha-kubernetes-drill-of-a-user" } });
    const fault = { title: "", hosts: ["m1", "e1"], packets: "all", expected: [], pod: "volume" } as const;
    await assert.rejects(createObjects(kube, "ha-kubernetes-drill-1", fault, 0), /pods do not start/);
    await deleteObjects(kube, 0);
    const all = await kube.list<ApiObject>("/api/v1/namespaces");
    assert.deepEqual(
      all.flatMap(({ metadata }) => (metadata.deletionTimestamp ? metadata.name : [])),
      ["ha-kubernetes-drill-1"],
    );
  });

  it("lets the retained volume of a killed drill go, and no other", async () => {
    const { kube } = server;
    const namespaces = { killed: "ha-kubernetes-drill-0a1b2c", users: "ha-kubernetes-drill-of-a-user" };
    for (const [name, namespace] of Object.entries(namespaces))
      await kube.create("/api/v1/persistentvolumes", {
        metadata: { name },
        spec: {
          ...{ capacity: { storage: "1Mi" }, accessModes: ["ReadWriteOnce"], hostPath: { path: "/none" } },
          claimRef: { namespace, name: "volume" },
          persistentVolumeReclaimPolicy: "Retain",
        },
      });
    await deleteObjects(kube, 0);
    const all = await kube.list<ApiObject & { spec: Record<string, unknown> }>("/api/v1/persistentvolumes");
    assert.deepEqual(
      all.map(({ metadata, spec }) => [metadata.name, spec["persistentVolumeReclaimPolicy"]]),
      [
        ["killed", "Delete"],
        ["users", "Retain"],
      ],
    );
  });

  it("writes on after broken and refused connections, and its watch has each acknowledged write once", async () => {
    const sockets: Socket[] = [];
    const client = new ProbeClient({
      address: "127.0.0.1",
      tls: { rejectUnauthorized: false },
      headers: { authorization: "Bearer admin" },
      open: () => {
        if (sockets.length === 1 && refusals-- > 0) return new Duplex({ read: endAtOnce, write: discard });
        const socket = connect({ port: server.port, host: "127.0.0.1" });
        sockets.push(socket);
        // A stream without a descriptor, as that of ssh.
        return Duplex.from({ readable: socket, writable: socket });
      },
    });
    let refusals = 3;
    const samples: writer.Sample[] = [];
    const more = (count = writer.acknowledged(samples).length + 5) =>
      retry(60, async () => assert(writer.acknowledged(samples).length >= count), 100);
    const path = writer.configMaps("kube-public");
    const version = (await server.kube.get<ApiObject>(path))?.metadata.resourceVersion ?? "";
    const end = writer.startWriter(client, { namespace: "kube-public", rate: 20, version }, (one) =>
      samples.push(one),
    );
    try {
      await more();
      sockets[0]?.destroy(new Error("reset"));
      await retry(60, async () => assert(sockets.length > 1), 100);
      await more();
      await end();
      await retry(30, async () => assert.deepEqual(writer.wrongEvents(samples), []), 100);
    } finally {
      await end();
      client.close();
    }
    assert(writer.writesIn(samples).some(({ status, error }) => status === 0 && error !== ""));
    const names = (await server.kube.list<ApiObject>(path)).map(({ metadata }) => metadata.name);
    for (const { number } of writer.acknowledged(samples)) assert(names.includes(`write-${number}`));
  });
});

function endAtOnce(this: Duplex): void {
  this.push(null);
}

function discard(_chunk: unknown, _encoding: unknown, next: () => void): void {
  next();
}
