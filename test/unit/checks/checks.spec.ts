import { strict as assert } from "node:assert";
import { assertGolden } from "../../golden/golden";
import { withFakeCluster, healthy, lease, node, pod, type FakeCluster } from "./fakeCluster";

describe("checks.sh", () => {
  const { run, runFile, seen, noted } = withFakeCluster();
  const fast = (check: string, change: Partial<FakeCluster>, ...args: string[]) =>
    seen(check, change, "--fast", ...args);

  it("reports no problem of a healthy cluster, and deletes its pods", () => {
    const etcd = "etcd=10.0.0.1,10.0.0.2,10.0.0.3";
    const { findings, status } = run({}, "nodes=m1,m2,w1", "version=1.36.4", etcd);
    assert.deepEqual(
      findings.filter(({ verdict }) => verdict !== "ok").map(({ check, seen: text }) => `${check}: ${text}`),
      ["certificates: none can be seen from here"],
    );
    assert.deepEqual(
      findings.map(({ check }) => check),
      [
        ..."api nodes versions system-pods leases bootstrap-tokens etcd etcd-leader certificates".split(" "),
        ..."kubelets pod-network service dns network-policy".split(" "),
      ],
    );
    assert.equal(status, 0);
    assert.match(noted("deleted"), /delete namespace ha-kubernetes-checks-\d+ --wait=false/);
  });

  it("reads nodes, pods, sets and Leases by the recorded template", () => {
    run({}, "--fast");
    assertGolden("checks-facts.gotmpl", noted("template"));
  });

  it("does the same when an operator runs that file itself", () => {
    const outcome = ({ findings, status }: ReturnType<typeof run>) => ({
      status,
      verdicts: findings.map(({ check, verdict }) => `${check} ${verdict}`),
      template: noted("template"),
      objects: noted("applied").replaceAll(/checks-\d+/g, ""),
    });
    assert.deepEqual(outcome(runFile("etcd=10.0.0.1")), outcome(run({}, "etcd=10.0.0.1")));
  });

  it("creates no pods with --fast", () => {
    const { findings } = run({}, "--fast");
    assert.equal(
      findings.find(({ check }) => check === "pod-network"),
      undefined,
    );
    assert.equal(noted("deleted"), "");
  });

  it("waits by a watch for nodes until half of the deadline, and for pods until the deadline", () => {
    run({}, "deadline=60");
    const waited = noted("waited").replace(/.*wait /gm, "");
    assert.match(
      waited,
      /^--timeout=(30|29|28)s --for=condition=Ready node --all\n--timeout=(60|5\d)s -n \S+ --for=condition=Available deployment\/service\n--timeout=(60|5\d)s -n \S+ --for=condition=Ready pod --all\n$/,
    );
  });

  it("ends with exit code 1 when a check fails, and 0 with a warning", () => {
    assert.equal(run({ tokens: ["bootstrap-token-abcdef|"] }, "--fast").status, 1);
    assert.equal(run({}, "--fast", "nodes=m1,m2").status, 0);
  });

  describe("metrics", () => {
    it("are checked only with metrics=yes", () => {
      assert.equal(fast("metrics", {}), undefined);
      assert.equal(fast("metrics", {}, "metrics=yes"), "ok usage of every node is known");
    });
    it("fail without the usage of a node, and without an answer of the API", () => {
      const usage = '{"items":[{"metadata":{"name":"m1"}},{"metadata":{"name":"m2"}}]}';
      assert.equal(fast("metrics", { usage }, "metrics=yes"), "fail no usage of w1");
      assert.equal(
        fast("metrics", { usage: "" }, "metrics=yes"),
        "fail the metrics API doesn't answer: Error from server (ServiceUnavailable)",
      );
    });
  });

  describe("volume", () => {
    const withPod = (state: string) => ({ pods: [...healthy().pods, `pod/volume|w1|10.244.2.7|${state}`] });

    it("is checked only if there is a storage class", () => {
      assert.equal(seen("volume", {}), undefined);
      assert.equal(
        seen("volume", withPod("Running"), "class=local-path"),
        "ok a claim of class local-path was bound and mounted",
      );
      assert.match(
        noted("applied"),
        /storageClassName: "local-path".*"persistentVolumeClaim".*"volumeMounts": \[\{"name": "volume"/s,
      );
    });
    it("is deleted with its claim, even if its class retains volumes", () => {
      const patched = () => noted("patched");
      seen("volume", withPod("Running"), "class=local-path");
      assert.equal(patched(), "");
      seen("volume", withPod("Pending"), "class=ceph-rbd-ssd", "retains=yes");
      assert.match(
        patched(),
        /patch persistentvolume pvc-1 -p {"spec": {"persistentVolumeReclaimPolicy": "Delete"}}\n$/,
      );
    });
    it("fails if its pod does not run, without a failure of the network", () => {
      assert.equal(
        seen("volume", withPod("Pending"), "class=ceph"),
        "fail a pod with a claim of class ceph does not run: Pending",
      );
      assert.match(seen("pod-network", withPod("Pending"), "class=ceph") ?? "", /^ok /);
    });
  });

  describe("nodes", () => {
    const withNode = (line: string) => ({ facts: [...healthy().facts, line] });

    it("fail if one of the config is missing", () => {
      assert.equal(fast("nodes", {}, "nodes=m1,m2,w1,w2"), "fail not in the cluster: w2");
    });
    it("fail if the condition Ready is Unknown or False", () => {
      assert.equal(fast("nodes", withNode(node("w2", "Unknown"))), "fail not Ready: w2");
      assert.equal(fast("nodes", withNode(node("w2", "False"))), "fail not Ready: w2");
    });
    it("name the network's pod on a node without a pod network", () => {
      const why = "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady";
      const facts = [...healthy().facts, `${node("w2", "False")}|${why}`];
      const { findings } = run({ facts }, "--fast", "network=kube-system/kube-router");
      const found = findings.find(({ check }) => check === "nodes");
      assert.match(
        found?.seen ?? "",
        /^not Ready, as the runtime has no configuration of the pod network: w2$/,
      );
      assert.match(found?.next ?? "", /delete pod -l k8s-app=kube-router .*=w2$/);
    });
    it("warn of one that is not in the config, and of a cordoned one", () => {
      assert.equal(fast("nodes", {}, "nodes=m1,m2"), "warn 3 Ready, but not in the config: w1");
      assert.equal(
        fast("nodes", withNode(node("w2", "True", "v1.36.4", "cordoned"))),
        "warn 4 Ready, but cordoned: w2",
      );
    });
    it("are named up to the sixth", () => {
      assert.equal(
        fast("nodes", {}, `nodes=${Array.from({ length: 9 }, (_, i) => `x${i}`).join(",")}`),
        "fail not in the cluster: x0, x1, x2, x3, x4, x5 and 3 more",
      );
    });
    it("need the kubelet of the declared version, or the same on all", () => {
      const older = withNode(node("w2", "True", "v1.35.8"));
      assert.equal(
        fast("versions", older, "version=1.36.4"),
        "fail kubelets that are not v1.36.4: w2 v1.35.8",
      );
      assert.equal(fast("versions", older), "fail kubelets that are not v1.36.4: w2 v1.35.8");
    });
  });

  describe("api servers", () => {
    it("are checked one by one", () => {
      const servers = (mute: string[]) => fast("api-servers", { mute }, "masters=10.0.0.1,10.0.0.2");
      assert.equal(servers([]), "ok 2 of 2 are ready");
      assert.equal(servers(["10.0.0.2"]), "fail 1 of 2 are ready; 10.0.0.2: The connection was refused");
    });
    it("replace the endpoint for the other checks if that does not answer", () => {
      const args = ["--fast", "endpoint=10.0.0.100:6443", "masters=10.0.0.1,10.0.0.2"];
      const checks = (mute: string[]) =>
        run({ mute }, ...args)
          .findings.filter(({ check }) => check !== "certificates")
          .map(({ verdict, check }) => `${verdict} ${check}`);
      assert.ok(checks(["10.0.0.100", "10.0.0.1"]).includes("ok nodes"));
      assert.deepEqual(checks(["10.0.0.100", "10.0.0.1", "10.0.0.2"]), [
        "fail api",
        "fail api-servers",
        "warn etcd",
      ]);
    });
  });

  describe("system pods", () => {
    const withLine = (line: string) => fast("system-pods", { facts: [...healthy().facts, line] });

    it("fail if one runs but is not ready", () => {
      assert.equal(withLine(pod("coredns-x", "False")), "fail coredns-x is Running but not ready");
    });
    it("have a minute to start when the checks look only once", () => {
      const created = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString();
      assert.equal(withLine(pod("x", "False", "Pending", "", created(5))), "ok 6 pods run and are ready");
      assert.equal(withLine(pod("x", "False", "Pending", "", created(90))), "fail x is Pending");
    });
    it("may be on their way out, until their grace period is over", () => {
      const ending = (seconds: number) =>
        withLine(`ends|||${new Date(Date.now() + seconds * 1000).toISOString()}\n${pod("x", "False")}`);
      assert.equal(ending(120), "ok 6 pods run and are ready");
      assert.equal(ending(-5), "fail x is Running but not ready");
    });
    it("name an image that can't be pulled", () => {
      const waits = "ImagePullBackOff docker.io/prom/node-exporter:0.0.0 ";
      assert.equal(
        withLine(pod("node-exporter-x", "False", "Pending", waits)),
        "fail node-exporter-x is Pending, ImagePullBackOff docker.io/prom/node-exporter:0.0.0",
      );
    });
    it("wait for such an image less than for other failures", () => {
      const facts = [...healthy().facts, pod("x", "False", "Pending", "ImagePullBackOff a/b:0 ")];
      const from = Date.now();
      assert.equal(
        seen("system-pods", { facts }, "deadline=60", "pull=0"),
        "fail x is Pending, ImagePullBackOff a/b:0",
      );
      assert.ok(Date.now() - from < 20_000);
    });
    it("accept a completed Job", () => {
      assert.equal(withLine(pod("job-x", "False", "Succeeded")), "ok 7 pods run and are ready");
    });
    it("that have ended with an error are only warned of, also by the checks of `up`", () => {
      const facts = [...healthy().facts, pod("coredns-x", "False", "Failed")];
      const complete = { facts: [...facts, "set|kube-system|deployment/coredns|2|2|2|"] };
      assert.match(fast("system-pods", complete) ?? "", /^warn .*coredns-x is Failed/);
      assert.equal(run(complete).status, 0);
      const lacking = { facts: [...facts, "set|kube-system|deployment/coredns|2|1|2|"] };
      assert.equal(fast("system-pods", lacking), "fail deployment/coredns has 1 of 2");
    });
    it("of a Job are only warned of while it tries again", () => {
      const attempt = `owner|||Job\n${pod("job-x", "False", "Running", "CrashLoopBackOff a/b:0 ")}`;
      assert.match(withLine(attempt) ?? "", /^warn .*job-x is Running, CrashLoopBackOff/);
      assert.equal(withLine(`${attempt}\n${pod("x", "False")}`), "fail x is Running but not ready");
    });
    it("fail if a static one has ended, as no set counts it", () => {
      assert.equal(withLine(`owner|||Node\n${pod("etcd-m1", "False", "Failed")}`), "fail etcd-m1 is Failed");
    });
    it("fail if a set lacks pods", () => {
      assert.equal(
        withLine("set|kube-system|deployment/coredns|2|1|2|"),
        "fail deployment/coredns has 1 of 2",
      );
    });
    it("only warn if a set needs more workers than there are, and has a pod on each", () => {
      const withSet = (counts: string) => {
        const waits = "pod|monitoring|a-1||Pending|||2026-01-01T00:00:00Z|separate";
        return withLine(`${waits}\nset|monitoring|statefulset/a|${counts}||separate`);
      };
      assert.equal(withSet("2|1|2"), "warn too few workers for all replicas of statefulset/a");
      assert.equal(withSet("2|0|2"), "fail statefulset/a has 0 of 1");
      assert.equal(withSet("1|1|1"), "fail a-1 is Pending");
    });
    it("count no tainted worker as a place for a set's pods", () => {
      const facts = [...healthy().facts, "set|monitoring|statefulset/a|1|0|1||separate"];
      assert.match(fast("system-pods", { facts }) ?? "", /^fail/);
      assert.match(fast("system-pods", { facts }, "tainted=w1") ?? "", /^warn too few workers/);
    });
    it("fail if a set has outdated pods", () => {
      assert.equal(
        withLine("set|kube-system|deployment/coredns|2|2|1|"),
        "fail deployment/coredns has 1 of 2",
      );
      assert.equal(
        withLine("set|kube-system|deployment/coredns|2|2|2|changed"),
        "fail deployment/coredns has 0 of 2",
      );
    });
    it("need the DaemonSet of the pod network", () => {
      const network = "network=kube-system/kube-proxy";
      assert.equal(fast("network", {}, network), undefined);
      const facts = healthy().facts.filter((line) => !line.includes("kube-proxy"));
      assert.match(fast("network", { facts }, network) ?? "", /^fail daemonset\/kube-proxy is missing/);
    });
    it("fail if a master has no API server", () => {
      const facts = healthy().facts.filter((line) => !line.includes("kube-apiserver-m2"));
      assert.equal(fast("system-pods", { facts }), "fail kube-apiserver-m2 is missing");
    });
  });

  it("fails for Leases that are not renewed or missing", () => {
    const facts = healthy().facts.filter((line) => !line.startsWith("lease"));
    assert.equal(fast("leases", { facts }), "fail no lease of kube-controller-manager, kube-scheduler");
    const old = lease("kube-scheduler", "@60@");
    const found = fast("leases", { facts: [...facts, lease("kube-controller-manager"), old] });
    assert.match(found ?? "", /^fail kube-scheduler: held by m1_1234, renewed [56]\d s ago$/);
  });

  it("does not count the time that the API's answer takes towards the age of Leases and pods", () => {
    const facts = [
      ...healthy().facts.filter((line) => !line.startsWith("lease")),
      lease("kube-controller-manager", "@14@"),
      lease("kube-scheduler", "@14@"),
      pod("starting", "False", "Pending", "", "@59@"),
    ];
    const { findings } = run({ facts, delay: 2 }, "--fast");
    assert.deepEqual(
      findings.filter(({ verdict }) => verdict === "fail"),
      [],
    );
  });

  it("fails for a valid bootstrap token, but not for an expired one", () => {
    const end = (ms: number) => [`bootstrap-token-abcdef|${new Date(Date.now() + ms).toISOString()}`];
    assert.equal(fast("bootstrap-tokens", { tokens: end(600_000) }), "fail valid: abcdef");
    assert.equal(fast("bootstrap-tokens", { tokens: end(-600_000) }), "ok none is valid");
    assert.equal(fast("bootstrap-tokens", { tokens: ["bootstrap-token-abcdef|"] }), "fail valid: abcdef");
  });
});
