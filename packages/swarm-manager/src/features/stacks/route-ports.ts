import type { Stack, View } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { isStopping, mayStillRun } from "../../planner/task-predicates.ts";
import { releasedRoutePorts } from "../../rules/released-ports.ts";
import type { NextSteps } from "./next-steps.ts";
import type { DeploymentTimes } from "./service-health.ts";

/**
 * Holds back the end of a deployment until the tasks of a replaced proxy have stopped, so that the
 * routes have their ports when it is reported as deployed. At the deadline it ends anyway.
 */
export function holdForRoutePorts(
  view: View,
  stack: Stack,
  { nowMs, beganAtMs, timeoutMs }: DeploymentTimes,
  next: NextSteps,
): NextSteps {
  if (!next.steps.some((step) => step.type === "end" && step.failure === undefined)) return next;
  const lateAtMs = Math.max(beganAtMs, ...stack.progress.map(({ sinceMs }) => sinceMs)) + timeoutMs;
  if (nowMs >= lateAtMs || releasedRoutePorts(view, stack).length === 0) return next;
  return hasLeavingTasks(view, stack) ? { steps: [], wakeAtMs: lateAtMs } : next;
}

/** Whether tasks of removed services, or replaced ones with ports of the host, may still run. */
function hasLeavingTasks(view: View, { name }: Stack): boolean {
  for (const id of view.servicesOfTasks({ label: `${STACK_LABEL}=${name}` })) {
    const isRemoved = view.get("service", id) === undefined;
    for (const task of view.tasksOfService(id)) {
      if (isRemoved && mayStillRun(view, task)) return true;
      if ((task.hostPorts ?? []).length > 0 && isStopping(view, task)) return true;
    }
  }
  return false;
}
