import { STANDBY_EVERY_LABEL, STANDBY_FAILOVER_LABEL } from "@waggle/swarm-state/internal";
import {
  DEFAULT_UPDATE_CONFIG,
  type Task,
  type TaskStatus,
  volumeNamed,
  type VolumeOutage,
} from "@waggle/swarm-state";
import { expect, test, vi } from "vitest";
import { createRecoveryReconciler } from "../../../src/features/stacks/recovery/reconciler.ts";
import type { StackSpec } from "../../../src/index.ts";
import { startReconcilers } from "../../../src/loop/reconcilers.ts";
import { app, named, StagedData } from "./staged-data.ts";
import { after, replicas, restart, stack } from "./staged-stack.ts";

const UNHEALTHY = { state: "starting", reason: "unhealthy-start" } as const;
const FAILED = { state: "failed", error: "task: non-zero exit (1)" } as const;
const NEEDS_DB = after("db", "healthy");
const FOLLOWS_DB = after("db", "healthy", { restarts: true });
const TWICE = { restart: { ...restart("on-failure").restart, maxAttempts: 2 } };

/** A stack whose database is away for 40 s. Its tasks behave as `behave` says, or else as usual. */
async function loseDatabase(
  services: StackSpec["services"],
  behave: (task: Task, outage: VolumeOutage) => Partial<TaskStatus> | undefined = () => undefined,
) {
  const { staged } = await StagedData.start();
  const { swarm } = staged;
  const { store, clock, behaviour } = swarm;
  await staged.deploy(stack([app("db", "1", [named("rows")]), ...services]));
  let outage: VolumeOutage = { sinceMs: clock.now() + 1, isUnplanned: true };
  const record = () =>
    store.update((tx) => {
      const settings = { everyMs: 30_000, maxPauseMs: 5_000, failover: { maxAgeMs: 300_000 } };
      tx.update({ ...volumeNamed(tx, "rows")!, standby: { settings, outage } });
    });
  await store.update((tx) => {
    const db = tx.byName("service", "db")!;
    const labels = { [STANDBY_EVERY_LABEL]: "30s", [STANDBY_FAILOVER_LABEL]: "auto" };
    tx.update({ ...db, spec: { ...db.spec, labels: { ...db.spec.labels, ...labels } } });
  });
  await record();
  let serial = 0;
  const newId = () => `again${String(++serial).padStart(20, "0")}`;
  const context = { store, clock, newId, logger: { warn: vi.fn() } };
  const reconciler = createRecoveryReconciler(context);
  const reconcile = vi.spyOn(reconciler, "reconcile");
  startReconcilers([reconciler], context);

  let isAway = true;
  swarm.behaviour = (task) => {
    if (task.service.name !== "db" || !isAway) return behave(task, outage) ?? behaviour(task);
    return task.createdAtMs < outage.sinceMs ? { ...FAILED, reason: "interrupted" } : UNHEALTHY;
  };
  await staged.pass(40_000);
  isAway = false;
  await staged.pass(1_000);
  const before = staged.created.length;
  outage = { ...outage, endedAtMs: clock.now() };
  await record();
  const settle = async (seconds: number) => {
    for (let at = 0; at < seconds; at += 10) await staged.pass(10_000);
    expect(context.logger.warn).not.toHaveBeenCalled();
    return staged.created.slice(before).sort();
  };
  return { staged, settle, reconcile };
}

test("running dependents are replaced once, if they are stuck or ask for it", async () => {
  const names = ["gives-up", "broken", "reconnects"];
  const { staged, settle, reconcile } = await loseDatabase(
    [
      ...names.map((name) => app(name, "1", [], NEEDS_DB)),
      app("asks", "1", [], FOLLOWS_DB),
      app("unrelated", "1", []),
    ],
    ({ service: { name }, createdAtMs }, { sinceMs, endedAtMs = Infinity }) => {
      if (![...names, "unrelated"].includes(name)) return undefined;
      if (createdAtMs < sinceMs) return FAILED;
      const isHealthy = { reconnects: endedAtMs < Infinity, "gives-up": createdAtMs >= endedAtMs }[
        name
      ];
      return isHealthy ? { state: "running", reason: undefined } : UNHEALTHY;
    },
  );
  expect(await settle(60)).toEqual(["asks:1", "broken:1", "gives-up:1"]);
  expect(staged.running()).toEqual(["asks:1", "db:1", "gives-up:1", "reconnects:1"]);
  reconcile.mockClear();
  await settle(60);
  expect(reconcile).not.toHaveBeenCalled();
});

test("services that gave up start again, but not those that have done their work", async () => {
  const { staged, settle } = await loseDatabase(
    [
      app("twice", "1", [], { task: TWICE }),
      app("once", "1", [], { ...NEEDS_DB, task: restart("none") }),
      app("done", "1", [], { ...NEEDS_DB, task: restart("none") }),
    ],
    ({ service }, { endedAtMs }) => {
      if (endedAtMs !== undefined || service.name === "db") return undefined;
      return service.name === "done" ? { state: "complete" } : FAILED;
    },
  );
  expect(await settle(30)).toEqual(["once:1", "twice:1"]);
  expect(staged.running()).toEqual(["db:1", "once:1", "twice:1"]);
  expect(
    staged.swarm.tasks("twice").find(({ status }) => status.state === "running")?.restarts,
  ).toBe(0);
});

test("a service without restarts stays down if the outage has not ended it", async () => {
  const script = { task: restart("none"), labels: { "waggle.compose": "true" } };
  const { staged, settle } = await loseDatabase(
    [app("unrelated", "1", [], script), app("drained", "1", [], { ...script, ...NEEDS_DB })],
    ({ service }, { endedAtMs }) =>
      service.name === "unrelated" && !endedAtMs ? FAILED : undefined,
  );
  const { swarm } = staged;
  const node = swarm.store.view().get("node", swarm.tasks("drained")[0]!.nodeId)!;
  await swarm.updateNode(node.description!.hostname, { availability: "drain" });
  await swarm.updateNode(node.description!.hostname, { availability: "active" });
  expect((await settle(30)).filter((task) => task !== "db:1")).toEqual([]);
});

test.for([
  ["a script", "the volume's node", {}, []],
  ["a server", "another node", replicas(2), []],
  ["a server", "the volume's node", replicas(2), ["late:1", "late:1"]],
] as const)("%s without restarts is lost with %s", async ([, where, mode, created]) => {
  const task = restart("none");
  const { staged, settle } = await loseDatabase([app("late", "1", [], { task, ...mode })]);
  const { store } = staged.swarm;
  await store.update((tx) => {
    const { nodeId: home } = volumeNamed(tx, "rows")!;
    const other = [...tx.list("node")].find(({ id }) => id !== home)!.id;
    for (const each of staged.swarm.tasks("late")) {
      const nodeId = where === "another node" ? other : home;
      tx.update({ ...each, nodeId, desiredState: "shutdown", stopCause: "node-down" });
    }
  });
  staged.swarm.stops = false;
  expect(await settle(10)).toEqual(created);
});

test("a service that keeps failing after the outage is left to its policy", async () => {
  const { settle } = await loseDatabase([app("twice", "1", [], { task: TWICE })], ({ service }) =>
    service.name === "twice" ? FAILED : undefined,
  );
  const { length } = await settle(180);
  expect(await settle(60)).toHaveLength(length);
});

test("the members of a cluster are replaced one at a time", async () => {
  const labels = { "waggle.cluster": "queue" };
  const { staged, settle } = await loseDatabase([
    app("queue", "1", [], { ...FOLLOWS_DB, ...replicas(3), labels }),
  ]);
  const { swarm } = staged;
  const counts = new Set<number>();
  const isUp = ({ desiredState, status }: Task) =>
    desiredState === "running" && status.state === "running";
  swarm.store.subscribe(() => counts.add(swarm.tasks("queue").filter(isUp).length));
  expect(await settle(90)).toEqual(["queue:1", "queue:1", "queue:1"]);
  expect(Math.min(...counts)).toBe(2);
});

test("no transaction grows with the size of a service", async () => {
  const update = { ...DEFAULT_UPDATE_CONFIG, parallelism: 0 };
  const { staged, settle } = await loseDatabase([
    app("web", "1", [], { ...FOLLOWS_DB, ...replicas(50), update }),
  ]);
  let stopsMax = 0;
  staged.swarm.store.subscribe(({ changes }) => {
    const stops = changes.filter(
      ({ object }) =>
        object.kind === "task" && object.stopCause && object.status.state === "running",
    );
    stopsMax = Math.max(stopsMax, stops.length);
  });
  expect([(await settle(20)).length, stopsMax]).toEqual([50, 1]);
});
