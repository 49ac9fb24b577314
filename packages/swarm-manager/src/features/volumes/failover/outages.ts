// Records when the tasks of a volume were away, so that their stack can recover from it.
import type { Task, Transaction, View, Volume, VolumeOutage } from "@waggle/swarm-state";
import { wasInterrupted } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import { byAge } from "../../../planner/replicas.ts";
import { lastStartOf } from "../../../planner/restart-policy.ts";
import { isLive } from "../../../planner/task-predicates.ts";
import { consumersOf } from "../../../planner/volumes/pins.ts";
import { OUTAGE_AFTERMATH_MS } from "../../../rules/limits.ts";
import { withStandby } from "../standby/fields.ts";
import { volumesOn } from "./lease-state.ts";

/** The leader's contact with a node. */
interface Contact {
  /** For how long the node has been, or was until now, out of reach. */
  readonly silentMs: number | undefined;
  /** Whether it has just answered. */
  readonly isHeard: boolean;
}

/** Begins, continues or ends the outages of the node's volumes. */
export function recordOutages(tx: Transaction, nodeId: string, contact: Contact): void {
  for (const volume of volumesOn(tx, nodeId)) {
    const outage = nextOutage(tx, volume, contact);
    if (!deepEqual(outage, volume.standby?.outage)) tx.update(withStandby(volume, { outage }));
  }
}

function nextOutage(
  tx: Transaction,
  { name, standby }: Volume,
  { silentMs, isHeard }: Contact,
): VolumeOutage | undefined {
  const last = standby?.outage;
  const isOpen = last !== undefined && last.endedAtMs === undefined;
  const tasks = consumersOf(tx, name).filter(
    (task) => isLive(task) && task.jobIteration === undefined,
  );
  const answers = isHeard && tasks.some(({ status }) => status.state === "running");
  // Neither the first start of a replica nor its own crash is an outage.
  const replacements = tasks.filter((task) => !task.restartLoop && taskBefore(tx, task));
  const recordedUntilMs = last?.endedAtMs ?? last?.sinceMs ?? 0;
  const started = [...replacements, ...tasks.filter(wasResumed)].filter(
    (task) => lastStartOf(task) > recordedUntilMs,
  );
  const awaited = replacements.filter(({ runningSinceMs }) => runningSinceMs === undefined);
  const news = answers ? started : [...started, ...awaited];
  const startsMs = news.map((task) => (wasResumed(task) ? lastStartOf(task) : task.createdAtMs));
  if (silentMs !== undefined) startsMs.push(tx.nowMs - silentMs);
  if (startsMs.length === 0 && !isOpen) return last;

  const sinceMs = Math.min(...startsMs);
  const continues = isOpen || sinceMs <= (last?.endedAtMs ?? -Infinity) + OUTAGE_AFTERMATH_MS;
  const earlier = continues ? last : undefined;
  const endedAtMs =
    isOpen || silentMs !== undefined ? tx.nowMs : Math.max(...started.map(lastStartOf));
  const isUnplanned =
    silentMs !== undefined ||
    news.some(wasResumed) ||
    news.flatMap((task) => taskBefore(tx, task) ?? []).some(wasInterrupted);
  return {
    sinceMs: Math.min(sinceMs, earlier?.sinceMs ?? Infinity),
    endedAtMs: answers ? endedAtMs : undefined,
    isUnplanned: isUnplanned || earlier?.isUnplanned,
  };
}

/** Whether the task's node has started it again after an interruption, without the managers. */
function wasResumed({ status }: Task): boolean {
  return status.localRestarts?.interruptions !== undefined;
}

function taskBefore(view: View, task: Task): Task | undefined {
  return [...view.tasksOfReplica(task)].sort(byAge).findLast((other) => byAge(other, task) < 0);
}
