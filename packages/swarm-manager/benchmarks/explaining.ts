import { setTimeout } from "node:timers/promises";
import { createControlApi } from "@waggle/swarm-manager";
import type { ProposedChange } from "@waggle/swarm-manager";
import { defaultTaskSpec } from "@waggle/swarm-state";
import { NO_RESOURCES } from "@waggle/swarm-state/internal";
import { clock, newId, PlanningSwarm } from "./planning-swarm.ts";
import { processorMs, watchEventLoop } from "./processor-time.ts";

const NODES = 500;
const TASKS = 10_000;
const PENDING_TASKS = 50_000;

const swarm = new PlanningSwarm();
swarm.start();
await swarm.addNodes(NODES);
const [serviceId = ""] = await swarm.createServices(1, TASKS);
await swarm.startTasks();
await swarm.quiet();
await swarm.stop();

const api = createControlApi({
  store: swarm.store,
  clock,
  newId,
  barrier: () => Promise.resolve(),
  managers: () => new Map(),
  membership: { canRemoveManager: () => true },
});

/** Prints the CPU time of a call, and that of its longest event-loop iteration. */
async function measure(
  name: string,
  call: () => Promise<{ readonly summary: string }>,
): Promise<void> {
  const startMs = processorMs();
  const longestTurnMs = watchEventLoop();
  const { summary } = await call();
  const totalMs = processorMs() - startMs;
  // Lets the watch see the last event-loop iteration.
  await setTimeout(5);
  console.log(
    `${name}: ${Math.round(totalMs)} ms, longest turn ${Math.round(longestTurnMs())} ms. ${summary}`,
  );
}

const view = swarm.store.view();
const { spec } = view.get("service", serviceId)!;
const node = [...view.list("node")][0]!;
const update = (change: Partial<typeof spec>): ProposedChange => ({
  type: "update",
  serviceId,
  spec: { ...spec, ...change },
});
const reservations = { ...NO_RESOURCES, memoryBytes: 2 ** 50 };
const task = { ...defaultTaskSpec({ image: "process", command: ["true"] }), reservations };
const changes: Record<string, ProposedChange> = {
  drain: { type: "update-node", nodeId: node.id, spec: { ...node.spec, availability: "drain" } },
  "scale to twice as many": update({ mode: { type: "replicated", replicas: 2 * TASKS } }),
  "scale to 0": update({ mode: { type: "replicated", replicas: 0 } }),
  "restart, one at a time": update({ task: { ...spec.task, forceUpdate: 1 } }),
  "create, too large": { type: "create", spec: { ...spec, name: "large", task } },
};

console.log(`${NODES} nodes, one service with ${TASKS} tasks; CPU time`);
await measure("explain service", () => api.explain({ kind: "service", id: serviceId }));
for (const [name, change] of Object.entries(changes)) {
  await measure(`plan ${name}`, () => api.previewChange(change));
}

swarm.start();
const large = await swarm.createPending(PENDING_TASKS);
await swarm.stop();
console.log(`and one service with ${PENDING_TASKS} pending tasks`);
const more = { ...large.spec, mode: { type: "replicated", replicas: PENDING_TASKS + 1 } } as const;
await measure("plan one replica more of it", () =>
  api.previewChange({ type: "update", serviceId: large.id, spec: more }),
);
await measure("plan drain", () => api.previewChange(changes["drain"]!));
