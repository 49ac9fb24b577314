import { hasEnded, type Service, type View } from "@waggle/swarm-state";
import { isResult, type Replica } from "../replicas.ts";
import { isFinished } from "../restart-policy.ts";
import { mustLeaveNode } from "../task-facts.ts";
import type { Decision } from "./mode.ts";

/**
 * What to do with a replica that belongs to the current run of a job. A node that was lost for a while may report that
 * its task completed after all; the replacement is then stopped.
 */
export function decideInRun(service: Service, replica: Replica): Decision {
  if (!replica.tasks.some((task) => isResult(service, task))) return "run";
  return replica.live.every(hasEnded) ? "keep" : "stop";
}

/** Whether the replica still has a live task after the orchestrator has applied {@link decideInRun}. */
export function staysActive(view: View, service: Service, replica: Replica): boolean {
  const task = replica.live.at(-1);
  if (task === undefined || decideInRun(service, replica) !== "run") return false;
  const isOver = hasEnded(task) || mustLeaveNode(view, task);
  return !isOver || !isFinished(task, replica.tasks);
}
