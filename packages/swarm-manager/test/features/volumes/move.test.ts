import { Readable } from "node:stream";
import { defaultTaskSpec, TaskAccessError, volumeNamed } from "@waggle/swarm-state";
import { VOLUMES_FEATURE } from "@waggle/swarm-state/internal";
import type { ServiceSpec, VolumeAccess } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import { createVolumeCleaner } from "../../../src/features/volumes/cleaner.ts";
import { interruptMoves } from "../../../src/features/volumes/interrupt.ts";
import { createVolumeReconciler } from "../../../src/features/volumes/reconciler.ts";
import { recoverCluster } from "../../../src/recovery/recover-cluster.ts";
import { silentLogger } from "../../../src/logger.ts";
import { type RunningReconcilers, startReconcilers } from "../../../src/loop/reconcilers.ts";
import { spec, StagedSwarm } from "../../explain/staged-swarm.ts";
import { createIds, idOf } from "../../support/samples.ts";
import { WITHOUT_ROOT } from "./without-root.ts";
// Which volumes a move takes along, which targets it refuses, and what a recovery does to it.

const engine = { version: "28", labels: {}, executors: ["docker"], features: [VOLUMES_FEATURE] };

function service(name: string, sources: string[], rest: Partial<ServiceSpec> = {}): ServiceSpec {
  const mounts = sources.map(
    (source, at) => ({ type: "volume", source, target: `/${at}`, readOnly: false }) as const,
  );
  const labels = { "waggle.pin-volumes": "true" };
  return spec(1, defaultTaskSpec({ image: "postgres", mounts }), { name, labels, ...rest });
}

const stopped = (running: ServiceSpec): ServiceSpec => ({
  ...running,
  mode: { type: "replicated", replicas: 0 },
});

/** The services run on node `a`. Node `b` has no volumes. */
async function start(services: ServiceSpec[]) {
  const swarm = await StagedSwarm.start([]);
  const { store, clock, api } = swarm;
  await swarm.join("a", { engine });
  for (const each of services) await swarm.deploy(each);
  await swarm.join("b", { engine });
  const target = { volumes: new Set<string>(), fullAt: "", isAway: false };
  const open = ({ id }: { id: string }): VolumeAccess => ({
    ...WITHOUT_ROOT,
    inspect: (name) => {
      const facts = { identity: "", isLocal: true, labels: {}, users: [] };
      return Promise.resolve(id === idOf("a") || target.volumes.has(name) ? facts : undefined);
    },
    read: () => Readable.from([]),
    write: (name) =>
      name === target.fullAt
        ? Promise.reject(new TaskAccessError("failed", "the disk is full"))
        : Promise.resolve(void target.volumes.add(name)),
    checksums: () => Readable.from(["same"]),
    discard: (name) =>
      target.isAway
        ? Promise.reject(new TaskAccessError("unavailable", "the Engine is away"))
        : Promise.resolve(void target.volumes.delete(name)),
  });
  const context = { store, clock, newId: createIds(), openVolumes: open, logger: silentLogger };
  let running: RunningReconcilers;
  const mover = {
    start: () =>
      void (running = startReconcilers(
        [createVolumeReconciler(context), createVolumeCleaner(context)],
        context,
      )),
    stop: () => running.stop(),
  };
  mover.start();
  const move = (name: string, node = "b", withoutCopy = false) =>
    api.moveVolume({ name, nodeId: idOf(node), withoutCopy });
  /** The volumes on `b`, and the nodes of the running tasks, a while later. */
  const outcome = async () => {
    await swarm.pass(12_000, 60);
    const view = store.view();
    const running = [...view.list("task")].filter(({ status }) => status.state === "running");
    return {
      moved: Array.from(view.listBy("volume", "node", idOf("b")), ({ name }) => name).sort(),
      running: running.map((task) => `${task.service.name}@${task.nodeId[0] ?? ""}`).sort(),
    };
  };
  return { swarm, mover, target, move, outcome };
}

test("a move takes along all volumes of all users, also of stopped ones", async () => {
  const backup = service("backup", ["log", "dumps"]);
  const all = [service("db", ["data", "log"]), backup, stopped(backup), service("web", ["own"])];
  const { move, outcome } = await start(all);
  await move("data");
  expect(await outcome()).toEqual({
    moved: ["data", "dumps", "log"],
    running: ["db@b", "web@a"],
  });
});

test("a replica's volumes move together, and those of other replicas stay", async () => {
  const sources = ["data-{{.Task.Slot}}", "log-{{.Task.Slot}}"];
  const db = service("db", sources, { mode: { type: "replicated", replicas: 2 } });
  const { move, outcome } = await start([db, stopped(db)]);
  await move("data-2");
  expect((await outcome()).moved).toEqual(["data-2", "log-2"]);
});

test("if one volume cannot arrive, or its move is cancelled, all stay", async () => {
  const { swarm, target, move, outcome } = await start([service("db", ["data", "log"])]);
  target.fullAt = "log";
  await move("data");
  expect(await outcome()).toEqual({ moved: [], running: ["db@a"] });
  expect(volumeNamed(swarm.store.view(), "data")?.failure).toBe("the disk is full");
  expect([...target.volumes]).toEqual([]);
  target.fullAt = "";
  await move("data");
  await move("log", "a");
  expect(await outcome()).toEqual({ moved: [], running: ["db@a"] });
});

describe("a copy that a failed move could not delete", () => {
  async function fail() {
    const started = await start([service("db", ["data", "log"])]);
    const { target, move, outcome } = started;
    Object.assign(target, { fullAt: "log", isAway: true });
    await move("data");
    await outcome();
    expect([...target.volumes]).toEqual(["data"]);
    const copiesLater = async () => {
      target.isAway = false;
      await started.swarm.pass(120_000);
      expect(volumeNamed(started.swarm.store.view(), "data")?.leftovers).toBeUndefined();
      return [...target.volumes];
    };
    return { ...started, copiesLater };
  }

  test("is deleted later", async () => {
    const { copiesLater } = await fail();
    expect(await copiesLater()).toEqual([]);
  });

  test("stays if a user has chosen it since", async () => {
    const { move, copiesLater } = await fail();
    await move("data", "b", true);
    expect(await copiesLater()).toEqual(["data"]);
  });

  test("stays if the node of the original is lost", async () => {
    const { swarm, copiesLater } = await fail();
    await swarm.store.update((tx) =>
      tx.update({ ...volumeNamed(tx, "data")!, nodeId: idOf("gone") }),
    );
    expect(await copiesLater()).toEqual(["data"]);
  });

  test("stays after a recovery, whose state may lack such a choice", async () => {
    const { swarm, copiesLater } = await fail();
    await swarm.store.update(interruptMoves);
    expect(await copiesLater()).toEqual(["data"]);
  });
});

test("a target is refused if a user of any of the volumes could not run there later", async () => {
  const backup = service("backup", ["log"]);
  const constraints = ["node.hostname==a"];
  const task = { ...backup.task, placement: { ...backup.task.placement, constraints } };
  const { move } = await start([service("db", ["data", "log"]), stopped({ ...backup, task })]);
  await expect(move("data")).rejects.toThrow(/volume log cannot go .* constraints of backup/);
});

test("a move does not stop a running job", async () => {
  const mode = { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 } as const;
  const job = service("migrate", ["data"], { mode });
  const restart = { ...job.task.restart, condition: "on-failure" } as const;
  const { move } = await start([{ ...job, task: { ...job.task, restart } }]);
  await expect(move("data")).rejects.toThrow("job migrate would be stopped half way");
});

test("a volume shows why its tasks do not run after a move", async () => {
  const { swarm, move, outcome } = await start([service("db", ["data"])]);
  await move("data");
  swarm.behaviour = () => ({ state: "failed", error: "no such user" });
  await outcome();
  expect((await swarm.api.getVolume("data")).waiting).toMatchObject([
    { service: "db", problem: "no such user" },
  ]);
  swarm.behaviour = () => ({ state: "running" });
  await outcome();
  expect((await swarm.api.getVolume("data")).waiting).toEqual([]);
});

test.each(["a", "b"])(
  "a recovery ends a move, and the task waits for a choice (node %s)",
  async (node) => {
    const { swarm, mover, target, move, outcome } = await start([service("db", ["data"])]);
    await move("data");
    target.volumes.add("data");
    // A recovery works on a state that no mover follows.
    mover.stop();
    await recoverCluster(swarm.store, { nodeId: idOf("a"), raftId: 1, address: "10.0.0.1:1" });
    mover.start();
    expect(await outcome()).toEqual({ moved: [], running: [] });
    expect(await swarm.explain("service", "db")).toMatch(
      /node b may have newer data.*move data b --no-copy/,
    );
    await move("data", node, true);
    expect((await outcome()).running).toEqual([`db@${node}`]);
  },
);
