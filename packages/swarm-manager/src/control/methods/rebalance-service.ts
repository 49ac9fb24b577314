import type { Service, SwarmStore, Transaction, View } from "@waggle/swarm-state";
import { localVolumesOf } from "@waggle/swarm-state/internal";
import { flag, integer, list, record } from "@waggle/swarm-state/schema";
import { createTimeSlicer } from "../../clock.ts";
import { invalid, precondition } from "../../errors.ts";
import { MutableChangedIds } from "../../loop/planner-queue.ts";
import { ObjectScan } from "../../loop/object-scan.ts";
import { planMoves, type TaskMove } from "../../planner/rebalance.ts";
import { UsageTable } from "../../planner/scheduler/usage-table.ts";
import { isLive } from "../../planner/task-predicates.ts";
import { phaseOf } from "../../planner/updater/update-progress.ts";
import { placeText } from "../../planner/volumes/filters.ts";
import { pinnedVolumesOf } from "../../planner/volumes/pins.ts";
import { anyText, requestId } from "../../requests.ts";
import { requireObject } from "../../require.ts";
import type { CoreWrites, Rebalance } from "../api.ts";
import {
  MOVES_PER_REBALANCE_MAX,
  PREVIEWED_MOVES_MAX,
  REBALANCED_SERVICES_MAX,
} from "../limits.ts";
import type { ControlContext, WriteMethods } from "../method.ts";

type Request = Parameters<CoreWrites["rebalanceService"]>[0];

const moveSchema = record<Rebalance["moves"][number]>({
  serviceId: requestId,
  taskId: requestId,
  slot: integer(),
  fromNodeId: requestId,
  toNodeId: requestId,
  reason: anyText,
});
const rebalanceSchema = record<Rebalance>({
  moves: list(moveSchema, Infinity),
  skipped: list(record({ serviceId: requestId, reason: anyText }), Infinity),
  isComplete: flag,
});

/**
 * Finds tasks that would be better placed elsewhere, and marks them. The updater then replaces them
 * like outdated ones, with the update settings of the service. The scheduler chooses the nodes of
 * the new tasks.
 */
export const rebalanceWrites: WriteMethods<Pick<CoreWrites, "rebalanceService">> = {
  rebalanceService: {
    request: record<Request>({
      serviceIds: list(requestId, REBALANCED_SERVICES_MAX),
      dryRun: flag,
    }),
    answer: rebalanceSchema,
    run: async (context, { serviceIds, dryRun }) => {
      if (dryRun) return toRebalance(await plan(context, serviceIds, PREVIEWED_MOVES_MAX));
      const [id = "", ...others] = serviceIds;
      if (others.length > 0) {
        throw invalid(
          "services are rebalanced one after the other: name a single one. Nothing was changed.",
        );
      }
      requireObject(context.store.view(), "service", id);
      const found = await plan(context, [id], MOVES_PER_REBALANCE_MAX);
      if (found.moves.length > 0) {
        await context.store.update((tx) => markTasks(tx, id, found.moves));
      }
      return toRebalance(found);
    },
  },
};

interface PlannedRebalance extends Omit<Rebalance, "moves"> {
  readonly moves: readonly TaskMove[];
}

/**
 * Plans the moves of these services, or of all. Each service takes the moves of earlier ones into
 * account.
 */
async function plan(
  { store, clock }: ControlContext,
  serviceIds: readonly string[],
  movesMax: number,
): Promise<PlannedRebalance> {
  const slicer = clock && createTimeSlicer(clock);
  const pause = (): Promise<void> | undefined => slicer?.pause();
  const view = store.view();
  const ids = serviceIds.length > 0 ? serviceIds : Array.from(view.list("service"), ({ id }) => id);
  const usage = await readUsage(store, pause);
  const options = { view, nodes: usage.nodes(), nowMs: clock?.now() ?? Date.now() };
  const moves: TaskMove[] = [];
  const skipped: Rebalance["skipped"][number][] = [];
  for (const serviceId of ids) {
    const service = view.get("service", serviceId);
    if (service === undefined) continue;
    const reason = skipReason(view, service);
    if (reason !== undefined) {
      skipped.push({ serviceId, reason });
      continue;
    }
    for (const move of planMoves(options, service)) {
      if (moves.length === movesMax) return { moves, skipped, isComplete: false };
      moves.push(move);
      await pause();
    }
    await pause();
  }
  return { moves, skipped, isComplete: true };
}

/** Why the tasks of the service cannot be moved now. */
function skipReason(view: View, { id, spec, updateStatus }: Service): string | undefined {
  if (spec.mode.type === "global") return "it has one task on each node";
  if (spec.mode.type !== "replicated") return "it is a job";
  const phase = phaseOf(updateStatus);
  if (phase === "paused") {
    return "its last update is paused: continue with `docker service update`, or roll it back";
  }
  if (phase !== "idle") return "it is being updated";
  for (const task of view.tasksOfService(id)) {
    if (!isLive(task)) continue;
    if (task.mustMove === true) return "its tasks are being moved already";
    const [volume] = pinnedVolumesOf(view, task);
    if (volume !== undefined) return `its ${placeText(volume.name)} is pinned to a node`;
  }
  return undefined;
}

/**
 * Marks the tasks to move. The plan may be some milliseconds old, so tasks that changed since are
 * left out.
 */
function markTasks(tx: Transaction, serviceId: string, moves: readonly TaskMove[]): void {
  const service = requireObject(tx, "service", serviceId);
  const reason = skipReason(tx, service);
  if (reason !== undefined) {
    throw precondition(`service ${serviceId} was not changed: ${reason}`);
  }
  for (const { task, from } of moves) {
    const current = tx.get("task", task.id);
    if (current === undefined || !isLive(current) || current.nodeId !== from.id) continue;
    tx.update({ ...current, mustMove: true });
  }
  // As after `docker service update --force`: the previous spec is the same one.
  const { spec: previousSpec, specVersion: previousSpecVersion } = service;
  tx.update({ ...service, previousSpec, previousSpecVersion, updateStatus: undefined });
}

function toRebalance({ moves, ...rest }: PlannedRebalance): Rebalance {
  return {
    ...rest,
    moves: moves.map(({ task, from, to, reason }) => ({
      serviceId: task.serviceId,
      taskId: task.id,
      slot: task.slot,
      fromNodeId: from.id,
      toNodeId: to.id,
      reason: [
        reason,
        ...localVolumesOf(task).map((name) => `leaves the data of volume ${name}`),
      ].join("; "),
    })),
  };
}

/**
 * Reads the resources that tasks use on each node, in batches. `pause` is awaited between them, so
 * that the event loop stays free. The result is that of the moment at which the promise resolves.
 */
export async function readUsage(
  store: Pick<SwarmStore, "view" | "subscribe">,
  pause: () => Promise<void> | undefined,
): Promise<UsageTable> {
  const table = new UsageTable();
  const view = store.view();
  const since = new MutableChangedIds();
  // After a snapshot was restored, the changes are unknown.
  let isRestored = false as boolean;
  const unsubscribe = store.subscribe(({ changes, restored }) => {
    isRestored ||= restored;
    for (const { object } of changes) {
      if (object.kind === "node" || object.kind === "task") since.add(object.kind, object.id);
    }
  });
  try {
    const scan = new ObjectScan(["node", "task"]);
    for (let isFirst = true; !scan.isDone; isFirst = false) {
      const portion = new MutableChangedIds();
      scan.next(view, (kind, id) => portion.add(kind, id));
      const { nodes, tasks, services } = portion;
      table.update(view, { nodes, tasks, services, portion: { isFirst, isLast: scan.isDone } });
      await pause();
    }
    table.update(view, isRestored ? undefined : since);
    return table;
  } finally {
    unsubscribe();
  }
}
