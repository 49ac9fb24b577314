// Records which revision has run on the data of a volume, across restores and failovers.
import type { DataOrigin, Stack, Transaction, View, Volume } from "@waggle/swarm-state";
import { operationOf, STACK_LABEL } from "@waggle/swarm-state/internal";
import { allConsumersOf } from "../../planner/volumes/consumers.ts";
import { hasBegunJobs, hasRunJobs, runsOf } from "../../rules/revision-runs.ts";
import { deploymentsOf, findStack } from "../../rules/stack-members.ts";
import { asideIdOf } from "./history.ts";
import { ASIDES_RECORDED_MAX } from "./limits.ts";
import { groupIdOf, isOverwrittenBy, type MovingVolume } from "./moving.ts";

/**
 * The origin of the current data of a group of volumes. `undefined` if no stack has run on them.
 */
export function currentOrigin(view: View, group: readonly Volume[]): DataOrigin | undefined {
  const [volume] = group;
  const stack = volume && stackUsing(view, volume);
  if (stack === undefined) return undefined;
  // A rollback learns only in its next step that its data have arrived.
  const { state, data } = stack.deployment;
  const hasArrived = state === "deploying" && data?.phase === "swapping" && !volume?.move;
  const run = hasArrived ? stack.deployment : runsOf(stack).at(-1);
  if (run === undefined) return undefined;
  const undone = group.flatMap(({ restoredFrom }) =>
    restoredFrom?.stackId === stack.id ? (restoredFrom.undone ?? []) : [],
  );
  return {
    stackId: stack.id,
    revision: run.number,
    isDeployed: run.state === "deployed",
    ...(run === stack.deployment &&
      state !== "deployed" &&
      hasRunJobs(view, stack) && { hasJobs: true }),
    undone: [...new Set(undone)],
  };
}

/** Whether the data may lack the effects of the jobs of this deployment of their stack. */
export function mayLackDeployment(
  { revision, isDeployed, hasJobs = false, undone = [] }: DataOrigin,
  number: number,
): boolean {
  const isComplete = isDeployed || hasJobs;
  return number > revision || (number === revision && !isComplete) || undone.includes(number);
}

/** The volume with the records of a restore or a failover whose data have just arrived. */
export function withOriginRecords(tx: Transaction, volume: MovingVolume): MovingVolume {
  const { move, nodeId, asides = [] } = volume;
  const operation = operationOf(volume);
  const goesBack = operation.type === "restore" || operation.type === "failover";
  if (!goesBack) return volume;
  const replacedAtMs =
    operation.type === "failover" ? (operation.fencedAtMs ?? tx.nowMs) : tx.nowMs;
  const restored = {
    ...volume,
    restoredFrom: operation.origin && withUndone(tx, operation.origin, replacedAtMs),
  };
  // On another node, only an old copy is set aside. An earlier import may have left half its data.
  if (!isOverwrittenBy(volume, move.id)) return restored;
  const id = asideIdOf("restore", groupIdOf(move));
  const aside = { id, nodeId, atMs: tx.nowMs, origin: currentOrigin(tx, [volume]) };
  return { ...restored, asides: [...asides, aside].slice(-ASIDES_RECORDED_MAX) };
}

/**
 * Adds the deployments since the origin, and forgets those that no kept one refers to.
 * @param replacedAtMs From when no job could write to the replaced data.
 */
function withUndone(view: View, origin: DataOrigin, replacedAtMs: number): DataOrigin | undefined {
  const stack = view.get("stack", origin.stackId);
  if (stack === undefined) return undefined;
  const { state, rollbackTo } = stack.deployment;
  // The jobs of a deployment in progress may still come, and then run on the new data.
  const isAhead =
    state === "deploying" && rollbackTo === undefined && !hasBegunJobs(view, stack, replacedAtMs);
  const known = (isAhead ? stack.history : deploymentsOf(stack)).flatMap(
    ({ number, jobsRanIn = [] }) => [number, ...jobsRanIn],
  );
  return {
    ...origin,
    undone: [...new Set(known)].filter((number) => mayLackDeployment(origin, number)),
  };
}

function stackUsing(view: View, { name, owner = "" }: Volume): Stack | undefined {
  const names = allConsumersOf(view, name).flatMap(
    ({ service }) => service.labels[STACK_LABEL] ?? [],
  );
  const [user = owner] = names.sort();
  return findStack(view, names.includes(owner) ? owner : user);
}
