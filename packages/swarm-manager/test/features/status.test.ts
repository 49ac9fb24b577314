// The variants of the status. A simulation in `@waggle/node` checks its predictions.
import {
  type Caller,
  defaultTaskSpec,
  type Offsite,
  type Volume,
  volumeNamed,
} from "@waggle/swarm-state";
import {
  clusterOf,
  OFFSITE_ID,
  SERVE_ROUTES_LABEL,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { createControlApi, type ManagerView, type SwarmStatus } from "../../src/index.ts";
import { NO_OFFSITE_RECORDS } from "../../src/rules/offsite.ts";
import { spec } from "../explain/staged-swarm.ts";
import { createIds, idOf } from "../support/samples.ts";
import { app, bound, named, on, StagedData } from "./stacks/staged-data.ts";
import { replicas, restart, stack } from "./stacks/staged-stack.ts";

// Virtual time must not pass while this code is loaded.
await import("../../src/features/status/status.ts");

const ROUTE = { "waggle.route.0.host": "shop.test", "waggle.route.0.port": "80" };
const PINNED = { "waggle.pin-volumes": "true" };
const SWARM_RISKS = ["no-backup", "no-alerts"];

type Options = Partial<Parameters<typeof createControlApi>[0]>;

/** The stack `shop` on the nodes a, b and c, of which the first `managers` are managers. */
async function start(services: Parameters<typeof stack>[0], managers = 3) {
  const data = await StagedData.start();
  const { swarm } = data.staged;
  await swarm.store.update((tx) => {
    for (const [at, name] of ["a", "b", "c"].slice(0, managers).entries()) {
      const node = tx.get("node", idOf(name))!;
      const manager = { raftId: at + 1, address: `10.0.0.${at + 1}:2377` };
      tx.update({ ...node, spec: { ...node.spec, role: "manager" }, manager });
    }
  });
  await data.put("/srv", { a: 1 });
  for (const name of ["a", "b", "c"]) {
    const { engine } = swarm.node(name).description!;
    const routePorts = { http: 80, https: 443 };
    await swarm.connect(name, { engine: { ...engine, relay: { port: 1 } }, routePorts });
  }
  await data.staged.deploy(stack(services));
  const read = (request: { stack?: string; caller?: Caller } = {}, options: Options = {}) => {
    const { caller, ...selection } = request;
    const api = createControlApi({
      store: swarm.store,
      barrier: () => Promise.resolve(),
      managers: () => new Map(),
      membership: { canRemoveManager: () => true },
      newId: createIds(),
      clock: { now: () => swarm.clock.now(), setTimer: setRealTimer },
      ...options,
    });
    return caller === undefined
      ? api.getStatus(selection, { seenVersion: 0 })
      : (api.readAs({ caller, method: "getStatus", request: selection }) as Promise<SwarmStatus>);
  };
  return { data, swarm, read };
}

function setRealTimer(ms: number, callback: () => void): () => void {
  const timer = setTimeout(callback, ms);
  return () => clearTimeout(timer);
}

function withOlderCopy(volume: Volume): Volume {
  const settings = { everyMs: 60_000, maxPauseMs: 5_000, failover: { maxAgeMs: 300_000 } };
  const nodeId = idOf(volume.nodeId === idOf("a") ? "b" : "a");
  const copy = {
    nodeId,
    storeId: idOf("store"),
    id: idOf("copy"),
    atMs: volume.createdAtMs,
    bytes: 1,
    pauseMs: 1,
    tookMs: 1,
    sentBytes: 1,
    comparedAtMs: 1,
  };
  return { ...volume, standby: { settings, copy } };
}

const codesOf = (concerns: SwarmStatus["risks"]) => concerns.map(({ code }) => code);
const stopsOf = ({ losses }: SwarmStatus) =>
  Object.fromEntries(losses.flatMap(({ services }) => services.map((it) => [it.name, it.reasons])));

describe("risks", () => {
  test("names every reason for which a machine's loss would stop the site", async () => {
    const { read } = await start([
      app("db", "1", [named("rows")], on("a")),
      app("files", "1", [bound("/srv")], { ...on("a"), labels: { "waggle.compose": "true" } }),
      app("admin", "1", [], on("a")),
      app("once", "1", [], { task: restart("none") }),
      app("web", "1", [], { labels: ROUTE }),
      app("api", "1", [], {
        labels: { ...ROUTE, "waggle.route.0.host": "api.test" },
        ...replicas(3),
      }),
    ]);
    const status = await read();
    expect(stopsOf(status)).toEqual({
      db: ["no-standby", "no-other-node"],
      files: ["host-path", "no-other-node"],
      admin: ["no-other-node"],
      once: ["not-restarted"],
      web: [],
    });
    expect(codesOf(status.risks).sort()).toEqual(
      [
        ...SWARM_RISKS,
        "host-path",
        "no-other-node",
        "no-standby",
        "not-restarted",
        "single-replica",
      ].sort(),
    );
    expect(status.risks.find(({ code }) => code === "no-other-node")?.text).toMatch(
      /admin, db, files\.$/,
    );
    for (const { advice } of status.risks) expect(advice).toMatch(/`.+`|named volume/);
  });

  test.each([
    [1, "node update --role manager b` and `swarm-node node update --role manager c`"],
    [2, "node update --role manager c`"],
  ])("with %i of three nodes as managers, it names the promotions", async (managers, advice) => {
    const { read } = await start([app("web", "1", [], replicas(3))], managers);
    const { risks, losses } = await read();
    expect(risks[0]).toMatchObject({
      code: "quorum",
      advice: expect.stringContaining(advice) as string,
    });
    expect(losses.filter(({ losesQuorum }) => losesQuorum)).toHaveLength(managers);
  });

  test("a site depends on the only node that serves routes", async () => {
    const { swarm, read } = await start([app("web", "1", [], { labels: ROUTE, ...replicas(3) })]);
    for (const name of ["a", "b"]) {
      await swarm.updateNode(name, { labels: { [SERVE_ROUTES_LABEL]: "false" } });
    }
    const status = await read();
    expect(stopsOf(status)).toEqual({ web: ["one-route-node"] });
    expect(status.risks.at(-1)?.text).toContain("Only node c serves");
  });

  test("the members of a cluster need no standby copies, but machines of their own", async () => {
    const member = (name: string, node: string) =>
      app(name, "1", [named(`${name}-data`)], {
        ...on(node),
        labels: { ...PINNED, "waggle.cluster": "kv" },
      });
    const spread = await start([member("x", "a"), member("y", "b"), member("z", "c")]);
    const status = await spread.read();
    expect(codesOf(status.risks)).toEqual(SWARM_RISKS);
    expect(status.losses[0]?.data).toMatchObject([{ survivor: "cluster" }]);
    const crowded = await start([member("x", "a"), member("y", "a"), member("z", "c")]);
    expect(codesOf((await crowded.read()).risks)).toEqual([...SWARM_RISKS, "shared-node"]);
  });

  test("a volume counts as backed up only if a backup lists it", async () => {
    const { swarm, read } = await start([app("db", "1", [named("rows")])]);
    const atMs = swarm.clock.now() + 1_000;
    const setBackup = (volumes: string[], exclude: string[] = []) =>
      swarm.store.update((tx) => {
        const contents = {
          keyFingerprint: "f",
          volumes: volumes.map((name) => ({ name, bytes: 1 })),
        };
        const bucket = {
          url: "s3://b",
          endpoint: "https://s3.test",
          region: "r",
          accessKeyId: "i",
          secretAccessKey: "s",
        };
        if (tx.count("offsite") > 0) tx.delete("offsite", OFFSITE_ID);
        tx.create<Offsite>({
          ...NO_OFFSITE_RECORDS,
          kind: "offsite",
          id: OFFSITE_ID,
          settings: {
            bucket,
            key: "k",
            cron: "@daily",
            timeZone: "UTC",
            keep: 1,
            exclude,
            asIs: [],
          },
          seriesId: "s",
          isPaused: false,
          isRequested: false,
          dueAtMs: 2 * atMs,
          lateAtMs: 2 * atMs + 3_600_000,
          backups: [{ name: "1.backup", atMs, bytes: 1, isPartial: false, contents }],
        });
      });
    const outcome = async () => {
      const { risks, losses } = await read();
      return [codesOf(risks).filter((code) => code.includes("back")), losses[0]?.data[0]?.survivor];
    };
    await setBackup([]);
    expect(await outcome()).toEqual([["not-backed-up"], undefined]);
    await setBackup(["rows"]);
    expect(await outcome()).toEqual([[], "backup"]);
    await swarm.store.update((tx) => tx.update(withOlderCopy(volumeNamed(tx, "rows")!)));
    expect(await outcome(), "a failover uses the copy").toEqual([[], "standby"]);
    await swarm.store.update((tx) =>
      tx.update({ ...volumeNamed(tx, "rows")!, standby: undefined }),
    );
    await setBackup([], ["rows"]);
    expect(await outcome()).toEqual([[], undefined]);
  });

  test("backups of the user's own job count once the swarm expects them", async () => {
    const { swarm, read } = await start([app("db", "1", [named("rows")])]);
    await swarm.api.recordBackup({ hasVolumes: true });
    expect((await read()).risks[0]?.advice).toContain("--expect-backup");
    await swarm.store.update((tx) => {
      const cluster = clusterOf(tx)!;
      tx.update({ ...cluster, spec: { ...cluster.spec, expectBackupMs: 60_000 } });
    });
    expect(codesOf((await read()).risks)).toEqual(["no-alerts", "no-standby"]);
    await swarm.pass(120_000);
    expect(codesOf((await read()).problems)).toEqual(["backup"]);
  });

  test("a held update and mixed releases are unfinished", async () => {
    const { swarm, read } = await start([app("web", "1", [], replicas(3))]);
    expect((await read({}, { holdStateVersion: true })).risks.at(-1)?.advice).toContain(
      "--finalize",
    );
    await swarm.connect("b", { version: "9.0.0" });
    expect((await read()).risks.at(-1)?.text).toContain("different releases: 9.0.0");
  });
});

describe("accepted risks", () => {
  const accepting = (name: string, codes: string) =>
    app(name, "1", [named(`${name}-data`)], {
      labels: { ...PINNED, "waggle.accept-risks": codes },
    });

  test("each service accepts for its own volumes, and all together for the swarm", async () => {
    const { read } = await start([accepting("cache", "all"), accepting("db", "no-alerts")]);
    const { risks, accepted } = await read();
    expect(risks.map(({ text }) => text)).toEqual([
      "The swarm has no backup.",
      "These volumes are on one machine, without a standby copy: db-data.",
    ]);
    expect(codesOf(accepted)).toEqual(["no-alerts", "no-standby"]);
  });

  test("staging is left in peace, although another stack has risks", async () => {
    const { swarm, read } = await start([accepting("db", "all")]);
    await swarm.deploy(spec(1, {}, { name: "blog_web", labels: { [STACK_LABEL]: "blog" } }));
    expect((await read({ stack: "shop" })).risks).toEqual([]);
    expect(codesOf((await read()).risks)).toEqual(SWARM_RISKS);
  });

  test("accepting restarts no task, and a misspelt code is refused", async () => {
    const { data } = await start([app("db", "1", [named("db-data")])]);
    await data.staged.deploy(stack([accepting("db", "no-standby")]));
    expect(data.staged.created).toEqual(["db:1"]);
    await expect(data.staged.submit(stack([accepting("db", "no-backups")]))).rejects.toThrow(
      /"no-backups" is not a risk.*no-backup,/,
    );
  });
});

describe("problems", () => {
  test("a lost node is one line, with what it has caused", async () => {
    const services = ["db", "files"].map((name) =>
      app(name, "1", [named(`${name}-data`)], on("c")),
    );
    const { data, read } = await start(services);
    await data.kill("c");
    const status = await read();
    expect(status.problems.map(({ text }) => text)).toEqual([
      "Node c is down. These services wait: db, files. Only 2 of 3 managers work, and the swarm cannot lose another.",
    ]);
    expect(status.problems[0]?.advice).toContain("machine rm c --force");
    expect(codesOf(status.risks)).not.toContain("quorum");
    expect(status.services).toEqual({ working: 0, total: 2 });
    expect(status.nodes).toEqual({ working: 2, total: 3 });
  });

  test("once a successor has joined, only the removal of a lost manager is left", async () => {
    const { data, swarm, read } = await start([app("web", "1", [])]);
    await data.kill("c");
    expect((await read()).problems[0]?.advice).toContain("machine add");
    await swarm.join("d");
    await swarm.updateNode("d", { labels: { "waggle.promotable": "true" } });
    expect((await read()).problems[0]?.advice).toMatch(
      /^[^`]+`swarm-node machine rm c --force`\.$/,
    );
  });

  test("host names without an authority are one line", async () => {
    const routed = (name: string) =>
      app(name, "1", [], { labels: { ...ROUTE, "waggle.route.0.host": `${name}.example.com` } });
    const { read } = await start([routed("web"), routed("api")]);
    expect((await read()).problems).toMatchObject([
      { code: "route", advice: expect.stringContaining("certificate authority set") as string },
    ]);
  });

  test("a manager without a leader responds, and says so", async () => {
    const { read } = await start([app("web", "1", [])]);
    const view = (reachability: ManagerView["reachability"]) => ({
      leader: false,
      learner: false,
      reachability,
      address: "",
    });
    const managers = () =>
      new Map([
        [idOf("a"), view("reachable")],
        [idOf("b"), view("unreachable")],
        [idOf("c"), view("unreachable")],
      ]);
    const status = await read({}, { managers, barrier: () => new Promise(() => undefined) });
    expect(status.problems).toMatchObject([
      { code: "no-leader", text: expect.stringContaining("b, c.") as string },
    ]);
    expect(status.managers).toEqual({ working: 1, total: 3 });
    expect(status.nodes).toEqual({ working: 1, total: 3 });
    expect(stopsOf(status)).toEqual({ web: ["quorum"] });
  });
});

describe("users", () => {
  async function startWithBlog() {
    const started = await start([app("db", "1", [named("rows")])]);
    const { swarm } = started;
    const mounts = [named("blog_rows", { [STACK_LABEL]: "blog" })];
    const task = defaultTaskSpec({ image: "app", command: ["run", "crash"], mounts });
    const labels = { ...PINNED, [STACK_LABEL]: "blog" };
    await swarm.deploy(spec(1, task, { name: "blog_db", labels }));
    await swarm.pass(20_000, 40);
    return started;
  }

  test("one with the role deploy sees only its stacks", async () => {
    const { read } = await startWithBlog();
    expect(JSON.stringify(await read())).toContain("blog_db");
    const caller: Caller = { name: "ci", role: "deploy", stacks: ["shop"] };
    const status = await read({ caller });
    expect(JSON.stringify(status)).not.toContain("blog");
    expect(codesOf(status.risks)).toEqual(["no-backup", "no-standby"]);
    await expect(read({ caller, stack: "blog" })).rejects.toThrow("may not see");
  });

  test("a reader sees no error of a task", async () => {
    const { read } = await startWithBlog();
    const { problems } = await read({ caller: { name: "guest", role: "read", stacks: [] } });
    expect(problems.map(({ text }) => text)).toEqual(["The service blog_db has a problem."]);
  });
});

test("a stack that runs on the volume of another one has a risk", async () => {
  const { swarm, read } = await start([app("db", "1", [named("rows")])]);
  const labels = { [STACK_LABEL]: "staging" };
  await swarm.deploy(app("staging_db", "1", [named("rows", labels)], { labels }).spec);
  const { risks } = await read();
  expect(risks.filter(({ code }) => code === "foreign-volume")).toMatchObject([
    { stack: "staging", text: "These volumes have the data of the stack shop: rows." },
  ]);
});

test("the ways to a service that an earlier release left open are risks", async () => {
  const { swarm, read } = await start([app("web", "1", [], { labels: ROUTE })]);
  await swarm.store.update((tx) => {
    const web = tx.byName("service", "web")!;
    const port = { name: "", protocol: "tcp", publishMode: "ingress" } as const;
    const ports = [{ ...port, publishedPort: 8080, targetPort: 80 }];
    const labels = { ...web.spec.labels, "waggle.route.0.allow": "192.0.2.1" };
    tx.update({
      ...web,
      spec: { ...web.spec, labels, endpoint: { mode: "vip", ports } },
      endpoint: { ...web.endpoint!, ports, isIsolated: undefined },
    });
  });
  const { risks } = await read();
  expect(codesOf(risks)).toEqual(expect.arrayContaining(["bypassed-route", "not-isolated"]));
});
