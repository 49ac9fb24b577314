import { type Stack, type Transaction, volumeNamed } from "@waggle/swarm-state";
import { volumesOf } from "../../../planner/volumes/consumers.ts";
import { hasRunJobs } from "../../../rules/revision-runs.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import { requestCopy } from "../../volumes/standby/fields.ts";

/**
 * Asks for standby copies after a step of a deployment, so that a failover keeps its migration:
 * when its jobs have ended. A server may also migrate at its start, so a volume that fails over
 * without a command gets another copy at the end of the deployment.
 */
export function requestCopiesAfter(tx: Transaction, before: Stack, after: Stack): void {
  if (tx.countBy("volume", "state", "standby") === 0) return;
  const haveJobsEnded = hasRunJobs(tx, after) && !hasRunJobs(tx, before);
  const hasNewCode =
    after.deployment.state === "deployed" && after.progress.some(({ hasNewTasks }) => hasNewTasks);
  if (!haveJobsEnded && !hasNewCode) return;
  const names = deployedServices(tx, after.name).flatMap((service) => volumesOf(tx, service));
  for (const volume of [...new Set(names)].flatMap((name) => volumeNamed(tx, name) ?? [])) {
    if (haveJobsEnded || volume.standby?.settings?.failover) requestCopy(tx, volume);
  }
}
