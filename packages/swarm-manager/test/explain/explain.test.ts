import { DEFAULT_RESTART_POLICY, NO_RESOURCES } from "@waggle/swarm-state/internal";
import {
  DEFAULT_UPDATE_CONFIG,
  type Placement,
  type RestartPolicy,
  type ServiceSpec,
  type Task,
  type UpdateConfig,
} from "@waggle/swarm-state";
import { describe, expect, it } from "vitest";
import { refused } from "../support/control.ts";
import { network } from "../support/network-samples.ts";
import { create } from "../support/open-store.ts";
import { description, idOf, node } from "../support/samples.ts";
import { spec, StagedSwarm } from "./staged-swarm.ts";

const MIB = 2 ** 20;
const { container, placement } = spec(1).task;
const placed = (change: Partial<Placement>) => ({ placement: { ...placement, ...change } });
const memory = (mebibytes: number) => ({
  reservations: { ...NO_RESOURCES, memoryBytes: mebibytes * MIB },
});
const restart = (change: Partial<RestartPolicy>) => ({
  restart: { ...DEFAULT_RESTART_POLICY, delayMs: 0, ...change },
});
const GLOBAL = { mode: { type: "global" } } as const;
const FAILED = { state: "failed", error: "task: non-zero exit (3)" } as const;

describe("a pending task", () => {
  it("lacks a label, on every node", async () => {
    const swarm = await StagedSwarm.start();
    await swarm.deploy(spec(2, placed({ constraints: ["node.role!=x", "node.labels.disk==ssd"] })));
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 0 of 2 tasks.
      problem no-suitable-node: web.1 and 1 other task: No node can run it.
      - 3 nodes (a, b, c): constraint node.labels.disk==ssd not met
      > For a: change its labels (\`swarm-node node update --label-add disk=ssd a\`)."
    `);
    await swarm.updateNode("a", { labels: { disk: "ssd" } });
    expect(await swarm.explain("service")).toBe("Running: 2 of 2 tasks.");
  });

  it("is rejected by another filter on each node, and the advice names all that a node needs", async () => {
    const swarm = await StagedSwarm.start(["a", "b", "c", "d"]);
    await swarm.deploy(
      spec(1, { ...memory(800), ...placed({ constraints: ["node.hostname==d"] }) }, { name: "db" }),
    );
    await swarm.updateNode("a", { availability: "drain" });
    await swarm.disconnect("b", "bye");
    await swarm.deploy(
      spec(1, {
        ...memory(512),
        ...placed({ constraints: ["node.hostname!=c", "node.hostname!=a"] }),
      }),
    );
    expect(await swarm.explain("task", swarm.tasks()[0]!.id)).toMatchInlineSnapshot(`
      "State pending, desired state running.
      problem no-suitable-node: No node can run it.
      - 1 node (a): drained
      - 1 node (b): down
      - 1 node (c): constraint node.hostname!=c not met
      - 1 node (d): less than 512 MiB of memory free
      > For b: start it or repair its connection (see \`swarm-node explain node b\`).
      > For c: remove the constraint (\`swarm-node service update --constraint-rm 'node.hostname!=c' web\`).
      > For d: free 288 MiB of memory, or reserve at most 224 MiB of memory.
      > For a: make it active (\`swarm-node node update --availability active a\`); and remove the constraint (\`swarm-node service update --constraint-rm 'node.hostname!=a' web\`)."
    `);
  });

  it("needs no more room on a node that is down, because that stops its old tasks", async () => {
    const swarm = await StagedSwarm.start(["a", "b"]);
    await swarm.deploy(spec(2, memory(800)));
    swarm.stops = false;
    await swarm.disconnect("b", "bye");
    await swarm.pass(10_000);
    expect(await swarm.explain("service")).toContain(
      "> For b: start it or repair its connection (see `swarm-node explain node b`).",
    );
  });

  it("reserves more CPUs than any node has, and the advice is for the largest node", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    await swarm.join("big", { resources: { nanoCpus: 6e9, memoryBytes: MIB } });
    await swarm.deploy(spec(1, { reservations: { ...NO_RESOURCES, nanoCpus: 8e9 } }));
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 0 of 1 task.
      problem no-suitable-node: web.1: No node can run it.
      - 2 nodes (a, big): less than 8 CPUs free
      > For big: reserve at most 6 CPUs."
    `);
  });

  it("fits after it reserves the advised memory", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    await swarm.join("big", { resources: { nanoCpus: 1e9, memoryBytes: 4_095 * MIB } });
    await swarm.deploy(spec(1, memory(8_000)));
    const [, advised] = /at most (\S+) GiB/.exec(await swarm.explain("service")) ?? [];
    await swarm.deploy(spec(1, memory(Math.ceil(Number(advised) * 1_024)), { name: "less" }));
    expect(await swarm.explain("service", "less")).toContain("Running: 1 of 1 task.");
  });

  it("needs a GPU that is in use", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    const generic = [{ kind: "gpu", count: 1 }];
    await swarm.join("b", { resources: { ...description().resources, generic } });
    await swarm.deploy(spec(2, { reservations: { ...NO_RESOURCES, generic } }));
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 1 of 2 tasks.
      problem no-suitable-node: web.2: No node can run it.
      - 1 node (a): no unit of gpu
      - 1 node (b): less than 1 unit of gpu free
      > For a: add units with its option \`--node-generic-resource\`, or remove the reservation.
      > For b: free 1 unit of gpu, or reserve none."
    `);
  });

  it("needs a container engine", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    await swarm.deploy(spec(1, { container: { ...container, image: "nginx" } }));
    expect(await swarm.explain("service")).toContain("- 1 node (a): no container engine");
    expect(await swarm.explain("service")).toContain("what it lacks (it has no container engine");
  });

  it("has an image for another platform", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    await swarm.deploy(spec(1, placed({ platforms: [{ os: "linux", architecture: "arm64" }] })));
    expect(await swarm.explain("service")).toContain(
      "platform is not linux/arm64\n> For a: use an image for linux/x86_64 (`swarm-node service update --image IMAGE --platform linux/x86_64 web`).",
    );
  });

  it("needs a host port that another task has", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    const port = {
      name: "",
      protocol: "tcp",
      targetPort: 80,
      publishedPort: 80,
      publishMode: "host",
    } as const;
    const endpoint = { mode: "vip", ports: [port] } as const;
    await swarm.deploy(spec(1, {}, { name: "proxy", endpoint }));
    await swarm.deploy(spec(1, {}, { endpoint }));
    expect(await swarm.explain("service")).toContain(
      "host port 80/tcp is in use\n> For a: publish another port, or stop the task of proxy that uses it.",
    );
  });

  it("exceeds the tasks per node, which the node says too", async () => {
    const swarm = await StagedSwarm.start(["a", "b"]);
    await swarm.deploy(spec(3, placed({ maxReplicasPerNode: 1 })));
    expect(await swarm.explain("service")).toContain(
      "- 2 nodes (a, b): limit of 1 task per node reached",
    );
    expect(await swarm.explain("node", "b")).toMatchInlineSnapshot(`
      "State ready, availability active, 1 task.
      info node-turns-away: It cannot run the pending tasks of web.
      - limit of 1 task per node reached
      > To run them here: raise the limit (\`swarm-node service update --replicas-max-per-node 2 web\`)."
    `);
  });

  it("gets no address in a full network", async () => {
    const swarm = await StagedSwarm.start([]);
    await swarm.join("a", { engine: { ...description().engine, networks: ["overlay"] } });
    const { id: networkId } = await swarm.api.createNetwork({
      spec: {
        ...network("ingress").spec,
        name: "small",
        ingress: false,
        addressing: { subnet: "10.9.0.0/28" },
      },
    });
    await swarm.deploy(spec(16, { networks: [{ networkId, aliases: [] }] }));
    expect(await swarm.explain("service")).toContain(
      "- 1 node (a): no free address in network small (10.9.0.0/28)",
    );
  });

  it("belongs to a global service, and does not fit on its own node", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    await swarm.join("b", { resources: { nanoCpus: 1e9, memoryBytes: 100 * MIB } });
    await swarm.join("c");
    await swarm.updateNode("c", { availability: "drain" });
    await swarm.deploy(spec(1, memory(200), GLOBAL));
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 1 of 2 tasks.
      problem no-suitable-node: web.b: Its node cannot run it.
      - 1 node (b): less than 200 MiB of memory free
      > For b: reserve at most 100 MiB of memory.
      info node-without-task: It has no task on 1 node.
      - 1 node (c): drained
      > For c: make it active (\`swarm-node node update --availability active c\`)."
    `);
  });
});

describe("a task that does not run yet", () => {
  it("waits for its health check", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    swarm.behaviour = () => ({ state: "starting", message: "starting" });
    const times = { intervalMs: 0, timeoutMs: 0, startPeriodMs: 0, startIntervalMs: 0 };
    const healthCheck = { test: ["CMD", "check"], retries: 0, ...times };
    await swarm.deploy(spec(1, { container: { ...container, healthCheck } }));
    expect(await swarm.explain("service")).toContain("its health check has not passed yet");
  });

  it("waits for an old task that does not stop", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    await swarm.deploy(spec(1));
    swarm.stops = false;
    await swarm.deploy(spec(1, { forceUpdate: 1 }));
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 1 of 1 task.
      info updating: The update is in progress.
      - up to date: 1 of 1 task
      - it ends when all new tasks have run for 5 s
      info waits-for-old-task: web.1: It starts when the task before it has stopped.
      - task T1 on a is killed if it takes more than 10 s"
    `);
  });

  it("waits on its node for an earlier writer", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    const message = "waits for task old, which still uses volume data, to stop";
    swarm.behaviour = () => ({ state: "ready", message });
    await swarm.deploy(spec(1));
    const finding = `waits-for-old-task: web.1: Node a starts it when its data have no earlier writer.\n- ${message}`;
    expect(await swarm.explain("service")).toContain(`info ${finding}`);
    swarm.behaviour = () => undefined;
    await swarm.pass(61_000);
    expect(await swarm.explain("service")).toContain(`problem ${finding}`);
  });

  it("waits on its node for a disk that is not mounted", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    const message = "the disk at /mnt/data is not mounted";
    swarm.behaviour = () => ({ state: "preparing", message, reason: "waits-for-disk" });
    await swarm.deploy(spec(1));
    expect(await swarm.explain("service")).toContain(
      `problem waits-for-volume: web.1: It waits for a disk with its data on node a.\n- ${message}\n> Mount the disk on a.`,
    );
  });

  it("waits for its restart delay in a crash loop", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    swarm.behaviour = () => FAILED;
    await swarm.deploy(spec(1));
    await swarm.pass(6_000);
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 0 of 1 task.
      problem restarted: web.1: It restarts again and again. The task before it failed on a: task: non-zero exit (3)
      - at least 2 tasks of this replica ended in the last 5 min
      - the first failure of 2 in a row was task T1 on a, 6.5 s ago: task: non-zero exit (3)
      > Read the output: \`swarm-node service logs T2\`.
      > Read the output of the first failure: \`swarm-node service logs T1\`.
      info restart-delay: web.1: It starts in 3.5 s, after its restart delay."
    `);
  });

  it("is rejected by its node", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    swarm.behaviour = () => ({ state: "rejected", error: "No such image: web:2" });
    await swarm.deploy(spec(1));
    expect(await swarm.explain("task", swarm.tasks()[0]!.id)).toContain(
      "problem rejected: Node a could not start it: No such image: web:2\n- task T2 on a replaced it",
    );
  });
});

describe("a task that is not restarted", () => {
  it("has used up its attempts", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    swarm.behaviour = () => FAILED;
    await swarm.deploy(spec(1, restart({ maxAttempts: 2 })));
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 0 of 1 task.
      problem failed: web.1: It failed on a: task: non-zero exit (3)
      - the first failure of 3 in a row was task T1 on a, 0.6 s ago: task: non-zero exit (3)
      > Read its output: \`swarm-node service logs T3\`.
      > Read the output of the first failure: \`swarm-node service logs T1\`.
      problem not-restarted: web.1: It is not restarted, because it has reached its limit of 2 restarts.
      > Run it again: \`swarm-node service update --force web\`.
      > Remove the limit: \`swarm-node service update --restart-max-attempts 0 web\`."
    `);
  });

  it.each([
    ["none", FAILED, "problem"],
    ["on-failure", { state: "complete" }, "info"],
  ] as const)("has the restart condition %s", async (condition, end, severity) => {
    const swarm = await StagedSwarm.start(["a"]);
    swarm.behaviour = () => end;
    await swarm.deploy(spec(1, restart({ condition })));
    expect(await swarm.explain("service")).toContain(
      `${severity} not-restarted: web.1: It is not restarted, because its restart condition is ${condition}.`,
    );
  });
});

describe("a task that moved", () => {
  /** Returns a swarm with one task, on node b. */
  async function withTaskOnB(wanted = spec(1), options = {}): Promise<StagedSwarm> {
    const swarm = await StagedSwarm.start(["a", "b", "c"], options);
    for (const name of ["a", "c"]) {
      await swarm.updateNode(name, { availability: "pause", labels: { ok: "1" } });
    }
    await swarm.updateNode("b", { labels: { ok: "1" } });
    await swarm.deploy(wanted);
    await swarm.updateNode("c", { availability: "active" });
    return swarm;
  }

  it("names who suspected its node, also when the node is back", async () => {
    const swarm = await withTaskOnB();
    await swarm.disconnect("b");
    swarm.suspect("b", ["c"]);
    await swarm.pass(3_000);
    swarm.suspect("b", ["c", "a"], "a");
    await swarm.pass();
    expect(await swarm.explain("node", "b")).toMatchInlineSnapshot(`
      "State down, availability active, 0 tasks.
      problem node-down: It was marked as down because it stopped answering the managers and the other nodes.
      > Check that the machine is on and has its network. Then run \`swarm-node doctor\` on it. If it has a new address, \`swarm-node machine add USER@HOST\` renews the rules of the firewalls.
      > If it is permanently lost, replace it: \`swarm-node machine add USER@HOST\`, then \`swarm-node machine rm b --force\`.
      info node-votes: This is how the swarm noticed the failure of node b.
      - its session had ended 2.5 s before
      - suspected by c
      - confirmed by a
      - declared dead by a"
    `);
    await swarm.connect("b");
    await swarm.pass();
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 1 of 1 task.
      info moved: web.1: It moved because node b went down.
      - the node was marked as down because it stopped answering the managers and the other nodes
      info node-votes: This is how the swarm noticed the failure of node b.
      - its session had ended 2.5 s before
      - suspected by c
      - confirmed by a
      - declared dead by a"
    `);
    expect(await swarm.explain("task", swarm.tasks()[0]!.id)).toContain(
      "It was stopped because node b went down.\n- the node was marked",
    );
    expect(await swarm.explain("node", "b")).toContain("info node-was-down");
  });

  it.each<[string, (swarm: StagedSwarm) => Promise<unknown>, ServiceSpec?]>([
    ["node b was drained", (swarm) => swarm.updateNode("b", { availability: "drain" })],
    [
      `node ${idOf("b")} was removed`,
      (swarm) => swarm.api.removeNode({ id: idOf("b"), force: true }),
    ],
    [
      "node b no longer met the constraints",
      (swarm) => swarm.updateNode("b", { labels: {} }),
      spec(1, placed({ constraints: ["node.labels.ok==1"] })),
    ],
    [
      "node b no longer had the reserved resources",
      (swarm) => swarm.connect("b", { resources: { nanoCpus: 1e9, memoryBytes: MIB } }),
      spec(1, memory(512)),
    ],
  ])("because %s", async (cause, stage, wanted) => {
    const swarm = await withTaskOnB(wanted);
    await stage(swarm);
    await swarm.pass();
    const [old, replacement] = swarm.tasks();
    expect(await swarm.explain("task", old!.id)).toContain(`It was stopped because ${cause}.`);
    expect(await swarm.explain("task", replacement!.id)).toContain(
      `info moved: It moved because ${cause}.`,
    );
  });

  it("because of a rebalance", async () => {
    const swarm = await withTaskOnB(spec(2));
    await swarm.api.rebalanceService({ serviceIds: [swarm.tasks()[0]!.serviceId], dryRun: false });
    await swarm.pass();
    expect(await swarm.explain("service")).toContain("because a rebalance took it off node b.");
  });

  it("keeps the cause when the old task is deleted and the node is active again", async () => {
    const swarm = await withTaskOnB(spec(1), { taskHistoryLimit: 1 });
    await swarm.updateNode("b", { availability: "drain" });
    await swarm.updateNode("b", { availability: "active" });
    expect(swarm.tasks()).toHaveLength(1);
    expect(await swarm.explain("service")).toContain("because node b was drained.");
  });
});

describe("an update", () => {
  async function updateToBroken(update: Partial<UpdateConfig>): Promise<StagedSwarm> {
    const swarm = await StagedSwarm.start(["a"], { taskHistoryLimit: 1 });
    const settings = { update: { ...DEFAULT_UPDATE_CONFIG, ...update } };
    await swarm.deploy(spec(3, {}, settings));
    swarm.behaviour = (task: Task) => (task.spec.forceUpdate === 1 ? FAILED : { state: "running" });
    await swarm.deploy(spec(3, { forceUpdate: 1 }, settings));
    await swarm.pass(12_000, 24);
    return swarm;
  }

  it("is paused by a task that has been deleted since", async () => {
    const swarm = await updateToBroken({ failureAction: "pause" });
    expect(swarm.tasks()).toHaveLength(3);
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 2 of 3 tasks.
      problem update-paused: The update is paused, because a new task failed.
      - task T4 on a: task: non-zero exit (3)
      - it pauses if a new task ends within 5 s after the start
      - up to date: 1 of 3 tasks
      > Correct the service and continue: \`swarm-node service update … web\`.
      > Go back: \`swarm-node service rollback web\`.
      problem restarted: web.1: It was restarted several times. The limit of the task history keeps no earlier task.
      - the first failure of 3 in a row was task T4 on a, 12.5 s ago: task: non-zero exit (3)
      > Read the output of the first failure: \`swarm-node service logs --since 1970-01-01T00:16:10.700Z web\`.
      info restart-delay: web.1: It starts in 3 s, after its restart delay."
    `);
  });

  it("was rolled back, and the rollback is over", async () => {
    const swarm = await updateToBroken({ failureAction: "rollback" });
    expect(swarm.store.view().byName("service", "web")?.updateStatus?.state).toBe(
      "rollback-completed",
    );
    expect(await swarm.explain("service")).toMatchInlineSnapshot(`
      "Running: 3 of 3 tasks.
      problem rolled-back: The last update was rolled back, because a new task failed.
      - task T4 on a: task: non-zero exit (3)"
    `);
  });

  it("is the cause of a stopped task, and a smaller scale that of a removed one", async () => {
    const swarm = await StagedSwarm.start(["a"]);
    await swarm.deploy(spec(1));
    await swarm.deploy(spec(1, { forceUpdate: 1 }));
    const [old, next] = swarm.tasks();
    expect(await swarm.explain("task", old!.id)).toContain(
      "It was stopped because the service was updated.",
    );
    swarm.stops = false;
    await swarm.deploy(spec(0, { forceUpdate: 1 }));
    expect(await swarm.explain("task", next!.id)).toContain("because the service was scaled down");
    expect(await swarm.explain("service")).toContain("It is scaled to 0.");
  });
});

describe("a node", () => {
  it("is down although gossip reaches it", async () => {
    const swarm = await StagedSwarm.start();
    await swarm.disconnect("b");
    await swarm.pass(16_000, 2);
    expect(await swarm.explain("node", "b")).toMatch(
      /opened no new one, although it answered in gossip\.\n> .*\n- its session had ended 15 s before$/s,
    );
  });

  it("has no session, and later says when its held tasks move", async () => {
    const swarm = await StagedSwarm.start();
    for (const name of ["b", "c"]) await swarm.disconnect(name);
    await swarm.pass(11_000, 2);
    expect(await swarm.explain("node", "b")).toContain("so it gets no new tasks");
    await swarm.pass(14_000, 2);
    expect(await swarm.explain("node", "b")).toContain(
      "its tasks move in about 20 s to 40 s, or in up to 2 min while nodes return",
    );
  });

  it("keeps its tasks because the swarm is recovering", async () => {
    const swarm = await StagedSwarm.start();
    await swarm.deploy(spec(3));
    const others = Array.from({ length: 11 }, (_, at) => `w${at}x`);
    for (const name of others) await swarm.join(name);
    for (const name of ["b", ...others]) await swarm.disconnect(name);
    await swarm.pass(31_000, 4);
    const text = /replacement-held: .*Node b does not answer, .* the swarm is recovering/;
    expect(await swarm.explain("node", "b")).toMatch(text);
    expect(await swarm.explain("service")).toMatch(text);
  });

  it("is suspected, but still has its session", async () => {
    const swarm = await StagedSwarm.start();
    swarm.suspect("b", ["a", "c"]);
    expect(await swarm.explain("node", "b")).toMatch(
      /problem node-suspected: It does not answer .*\n> .*\n- suspected by a\n- confirmed by c$/s,
    );
  });

  it("has never connected", async () => {
    const swarm = await StagedSwarm.start();
    const status = { state: "unknown", message: "", address: "" } as const;
    await create(swarm.store, node("new", { description: undefined, hostname: "new", status }));
    expect(await swarm.explain("node", "new")).toContain("problem node-never-connected");
  });

  it("is named by its id in commands if a shell would interpret its name", async () => {
    const swarm = await StagedSwarm.start();
    await swarm.connect("b", { hostname: "b; reboot" });
    await swarm.updateNode("b", { availability: "pause" });
    expect(await swarm.explain("node", idOf("b"))).toContain(
      `--availability active ${idOf("b")}\``,
    );
  });

  it("that does not exist is not found, any number of times", async () => {
    const { api } = await StagedSwarm.start();
    for (let call = 0; call < 10; call++) {
      expect(await refused(api.explain({ kind: "node", id: "x" }))).toBe(
        "not-found: node x not found",
      );
    }
  });
});

it("a paused task is a problem, and the advice names its container", async () => {
  const swarm = await StagedSwarm.start(["a"]);
  const container = { containerId: "0123456789abcdef", pid: 1, exitCode: undefined };
  swarm.behaviour = () => ({ state: "running", message: "paused", container });
  await swarm.deploy(spec(1));
  const text = await swarm.explain("service");
  expect(text).toContain("problem task-paused: web.1: Its container on a is paused");
  expect(text).toContain("docker unpause 0123456789ab");
});

it("names no output of a first failure that never started", async () => {
  const swarm = await StagedSwarm.start(["a"]);
  let left = 2;
  swarm.behaviour = () => (left-- > 0 ? { state: "rejected", error: "no such path" } : undefined);
  await swarm.deploy(spec(1));
  await swarm.pass(20_000);
  const text = await swarm.explain("service");
  expect(text).toContain("the first failure of 2");
  expect(text).not.toContain("service logs");
});
