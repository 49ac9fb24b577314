import type { TaskJson } from "./types/objects.ts";

/**
 * Longer than a node needs to restart or join. If a task still has no node after this time, an
 * operator must change something.
 */
const PENDING_MS = 10_000;
/**
 * If tasks still fail repeatedly after this time, the service itself has a fault. Before, they may
 * wait for another service.
 */
const CRASHING_MS = 30_000;
const SAME_FAILURES = 3;
const ENDED = ["complete", "failed", "rejected"];

/** Why a replica does not run. */
export interface ServiceProblem {
  readonly reason: string;
  /** Whether the replica cannot run until someone changes something. */
  readonly isStuck: boolean;
  /** Whether the replica completed successfully and will not be restarted. */
  readonly isComplete: boolean;
}

/**
 * Finds out why a service does not run. Prefers the reason of a replica that cannot run without a
 * change.
 * @param tasks - All tasks of the current spec, including ended ones.
 * @param waitedMs - Time since the service was changed.
 */
export function findProblem(
  tasks: readonly TaskJson[],
  waitedMs: number,
): ServiceProblem | undefined {
  const replicas = Map.groupBy(tasks, (task) => task.Slot ?? task.NodeID);
  const found = [...replicas.values()].flatMap((ofReplica) => problemOf(ofReplica, waitedMs) ?? []);
  return (
    found.find(({ isStuck }) => isStuck) ?? found.find(({ isComplete }) => !isComplete) ?? found[0]
  );
}

function problemOf(tasks: readonly TaskJson[], waitedMs: number): ServiceProblem | undefined {
  const live = tasks.find(({ Status, DesiredState }) => {
    return !ENDED.includes(Status.State) && ["ready", "running", "complete"].includes(DesiredState);
  });
  if (live?.Status.State === "running") return undefined;
  const pending = live?.Status.Err ?? "";
  if (pending !== "") {
    return { reason: pending, isStuck: waitedMs >= PENDING_MS, isComplete: false };
  }
  const ended = tasks
    .filter(({ Status }) => ENDED.includes(Status.State))
    .filter(({ Status }) => live === undefined || Status.Reason !== "interrupted")
    .sort((a, b) => Date.parse(b.Status.Timestamp) - Date.parse(a.Status.Timestamp));
  const [last] = ended;
  if (last === undefined) return undefined;
  const isComplete = live === undefined && last.Status.State === "complete";
  const reason = last.Status.Err ?? "the task ended";
  const isSame = ended
    .slice(0, SAME_FAILURES)
    .every(({ Status }) => Status.Err === last.Status.Err);
  const isRepeated = isSame && ended.length >= SAME_FAILURES;
  const hasRun = (last.Status.ContainerStatus?.PID ?? 0) > 0;
  const isHopeless = isRepeated && (!hasRun || waitedMs >= CRASHING_MS);
  return { reason, isStuck: !isComplete && (live === undefined || isHopeless), isComplete };
}
