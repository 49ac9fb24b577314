import { type Task, type TaskStatus, volumeNamed } from "@waggle/swarm-state";
import { expect, test, vi } from "vitest";
import { createDependentRestarter } from "../../../src/features/stacks/data/restart-dependents.ts";
import { startReconcilers } from "../../../src/loop/reconcilers.ts";
import { app, named, StagedData } from "./staged-data.ts";
import { after, restart, stack } from "./staged-stack.ts";

const UNHEALTHY = { state: "starting", reason: "unhealthy-start" } as const;
const SERVICES = [
  app("db", "1", [named("rows")]),
  app("gives-up", "1", [], after("db", "healthy")),
  app("broken", "1", [], after("db", "healthy")),
  app("reconnects", "1", [], after("db", "healthy")),
  app("asks", "1", [], after("db", "healthy", { restarts: true })),
  app("once", "1", [], { ...after("db", "healthy", { restarts: true }), task: restart("none") }),
  app("unrelated", "1", []),
];
const CRASHING = ["db", "gives-up", "broken", "reconnects", "unrelated"];

/** Resolves to the tasks that are created after the database has returned. */
async function loseDatabase({ isAutomatic }: { isAutomatic: boolean }) {
  const { staged } = await StagedData.start();
  const { swarm } = staged;
  const { store, clock, behaviour } = swarm;
  const context = { store, clock, logger: { warn: vi.fn() } };
  startReconcilers([createDependentRestarter(context)], context);
  expect(await staged.deploy(stack(SERVICES))).toEqual(["1 deployed"]);

  const lostAtMs = clock.now();
  let returnsAtMs = Infinity;
  swarm.behaviour = (task: Task): Partial<TaskStatus> | undefined => {
    const { name } = task.service;
    if (!CRASHING.includes(name)) return behaviour(task);
    if (task.createdAtMs < lostAtMs) return { state: "failed", error: "task: non-zero exit (1)" };
    const isHealthy = {
      db: clock.now() >= returnsAtMs,
      reconnects: clock.now() >= returnsAtMs + 3_000,
      "gives-up": task.createdAtMs >= returnsAtMs,
    }[name];
    return isHealthy ? { state: "running", reason: undefined } : UNHEALTHY;
  };
  await staged.pass(30_000);
  await store.update((tx) => {
    const volume = volumeNamed(tx, "rows")!;
    const lastFailover = { fromNodeId: volume.nodeId, copyAtMs: lostAtMs, fencedAtMs: tx.nowMs };
    tx.update({ ...volume, sinceMs: tx.nowMs, standby: isAutomatic ? { lastFailover } : {} });
  });
  const before = staged.created.length;
  await staged.pass(20_000);
  expect(staged.created).toHaveLength(before);

  returnsAtMs = clock.now();
  for (let step = 0; step < 12; step++) await staged.pass(10_000);
  expect(context.logger.warn).not.toHaveBeenCalled();
  return { created: staged.created.slice(before).sort(), running: staged.running() };
}

test("an automatic failover replaces dependent tasks once, if they are stuck or ask for it", async () => {
  expect(await loseDatabase({ isAutomatic: true })).toEqual({
    created: ["asks:1", "broken:1", "gives-up:1"],
    running: ["asks:1", "db:1", "gives-up:1", "once:1", "reconnects:1"],
  });
});

test("a manual failover replaces none", async () => {
  expect((await loseDatabase({ isAutomatic: false })).created).toEqual([]);
});
