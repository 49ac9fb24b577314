import { STACK_LABEL, taskStateRank } from "@waggle/swarm-state";
import type { Service, Task, View } from "@waggle/swarm-state";

/**
 * Whether a node first prepares each task of the service, and starts it only when the leader then sets its desired state
 * to `running`. This holds for the jobs that deployments run. So the state alone says whether such a job may have begun,
 * even if its node is cut off.
 */
export function startsInTwoSteps(view: View, { jobStatus, schedule, spec }: Service): boolean {
  if (jobStatus === undefined || schedule !== undefined) return false;
  const stack = spec.labels[STACK_LABEL];
  return stack !== undefined && view.byName("stack", stack) !== undefined;
}

export function isPrepared({ status }: Task): boolean {
  return taskStateRank(status.state) >= taskStateRank("ready");
}
