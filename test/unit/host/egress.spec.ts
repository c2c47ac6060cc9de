import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { spawnSync } from "node:child_process";
import { egressFiles } from "../../../components/host/egress";
import { parseCluster } from "../../../components/spec/parse";
import { proxyVariables } from "../../../components/spec/proxy";
import { goodConfig } from "../spec/configs";
import { OWN_ETC } from "./ownEtc";
import { render, TestHost, type ScriptResult } from "./testHost";

describe("a host's way out", () => {
  let host: TestHost;
  let server: Server;
  let url: string;
  /** "proxied" or "direct" for each request, with the login of a proxied one. */
  let asked: string[];
  TestHost.each((made) => (host = made));
  beforeEach(async () => {
    asked = [];
    server = createServer((request, response) => {
      const login = Buffer.from(request.headers["proxy-authorization"]?.slice(6) ?? "", "base64").toString();
      asked.push(request.url?.startsWith("http:") === true ? `proxied ${login}`.trim() : "direct");
      response.end();
    }).listen(0, "127.0.0.2");
    await once(server, "listening");
    url = `http://127.0.0.2:${(server.address() as AddressInfo).port}`;
  });
  afterEach(() => server.close());

  /** Runs a phase on a host whose environment has the test's server as its proxy. */
  const run = async (phase: string, files = {}, stdin = ""): Promise<ScriptResult> => {
    const script = render({ phase: `${OWN_ETC}\n${phase}`, files, shell: ["host/scripts/direct.sh"] });
    const result = await host.runScript(`export http_proxy=${url} HTTPS_PROXY=${url}\n${script}`, [], stdin);
    assert.equal(result.status, 0, result.stderr);
    return result;
  };

  it("leads through the host's own proxy for downloads only, and kubeadm finds no variable to copy", async () => {
    const { stderr } = await run(`curl -sS ${url}; outbound curl -sS ${url}; env >&4`);
    assert.deepEqual(asked, ["direct", "proxied"]);
    assert.doesNotMatch(stderr, /^\w*_proxy=/im);
  });

  it("leads through the config's proxy, with any login, until that leaves the config", async () => {
    const [user, password] = [String.raw`CORP\o'k`, `p@ss:/$& "%41#ü`];
    const cluster = parseCluster(goodConfig({ proxy: { url, user, passwordSecret: "word" } }));
    assert(cluster.proxy);
    const lines = Object.entries(proxyVariables(cluster, cluster.proxy, password)).map((pair) =>
      pair.join("="),
    );
    const stdin = `=== /var/other\nx=y\n=== /etc/ha-kubernetes/proxy.env\n${lines.join("\n")}\n`;
    const get = `outbound curl -sS ${url}`;
    await run(`secrets=$(cat); ${get}; host_egress`, egressFiles(cluster), stdin);
    const { stderr } = await run(`${get}; curl -sS ${url}; { outbound_note; stat -c %a "$PROXY_FILE"; } >&4`);
    await run(`host_egress; ${get}`);
    const login = `proxied ${user}:${password}`;
    assert.deepEqual(asked, [login, login, "direct", "proxied"]);
    assert(stderr.includes(`the proxy ${url} `) && stderr.endsWith("600\n"), stderr);
  });

  it("trusts the config's CAs, until they leave the config or the host is wiped", async function () {
    this.timeout(120_000);
    host.fake("systemctl");
    const [first = "", second = ""] = ["first", "second"].map((name) => {
      const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "/dev/null"];
      const pem = spawnSync("openssl", ["req", "-x509", ...key, "-subj", `/CN=${name}`]).stdout.toString();
      host.write(`/var/${name}.crt`, pem);
      return pem;
    });
    // Without the public CAs an update takes a tenth of the time.
    await run(": >/etc/ca-certificates.conf; rm -rf /etc/ssl/certs/* /etc/ca-certificates/update.d/*");
    const trustedAfter = async (phase: string, trustedCas: string[]): Promise<string> => {
      const files = egressFiles(parseCluster(goodConfig({ trustedCas })));
      const look = `for name in first second; do ! openssl verify /var/$name.crt || echo $name >&4; done
        find /etc/ssl/certs -xtype l >&4`;
      return (await run(`${phase}\n${look}`, files)).stderr;
    };
    assert.equal(await trustedAfter("host_egress", [`# a bundle\n${first}${second}`]), "first\nsecond\n");
    assert.equal(await trustedAfter("host_egress", [second]), "second\n");
    assert.equal(await trustedAfter("put_back_all; host_egress_off", [second]), "");
  });
});
