// What plans, statuses and `explain` say about a run that was lost with its node.
import type { Task, View } from "@waggle/swarm-state";
import { namedNode } from "./format.ts";

/** The code of the hazard that stops a deployment from repeating such a run. */
export const JOB_MAY_RUN = "job-may-run";

export function whereItMayRun(view: View, { nodeId }: Task): string {
  const state = view.get("node", nodeId) === undefined ? "was removed" : "does not answer";
  return `may still be running on node ${namedNode(view, nodeId).name}, which ${state}`;
}

/** How to decide, without a full stop. */
export function lostRunAdvice(
  view: View,
  { nodeId }: Task,
  lastStep = `run \`swarm-node deploy --accept ${JOB_MAY_RUN}\``,
): string {
  const first =
    view.get("node", nodeId) === undefined
      ? "Turn that machine off"
      : "Bring the node back to get the result. Or turn its machine off";
  return `${first}, check what the run has done, and ${lastStep}`;
}
