// A deployment replaces the members of a cluster one at a time. Missing members have nothing to
// lose, and may need each other to become healthy, so they are all written concurrently. That also
// starts a new cluster.
import type { StackService } from "@waggle/swarm-state";
import { controlErrorOf, isControlError } from "../../errors.ts";
import { isMissing, type ClusterMember } from "../../planner/clusters/members.ts";
import { isAvailable } from "../../planner/task-predicates.ts";
import { phaseOf } from "../../planner/updater/update-progress.ts";
import { pinnedVolumesOf } from "../../planner/volumes/pins.ts";
import type { Rollout } from "./rollout.ts";
import { replacesTask } from "./write-service.ts";

/**
 * The member of its cluster that keeps a service from being written, until that one's `steadyAtMs`.
 */
export function awaitedMember(rollout: Rollout, wanted: StackService): ClusterMember | undefined {
  if (!wouldStop(rollout, wanted)) return undefined;
  const { name } = wanted.spec;
  const members = rollout.clusterMembers(name);
  const others = members.filter(({ service }) => service !== name);
  const earlier = members.slice(
    0,
    members.findIndex(({ service }) => service === name),
  );
  const isOwnMissing = members.some((member) => member.service === name && isMissing(member));
  const busy =
    others.find(isMissing) ??
    others.find(({ service }) => isChanging(rollout, service)) ??
    (isOwnMissing ? undefined : earlier.find(({ service }) => isNext(rollout, service)));
  if (busy !== undefined) return { ...busy, steadyAtMs: Infinity };
  return others.toSorted((a, b) => a.steadyAtMs - b.steadyAtMs).at(-1);
}

export function waitText({ name, steadyAtMs }: ClusterMember): string {
  return `waits until ${name} of its cluster ${steadyAtMs === Infinity ? "is ready" : "has run for a while"}`;
}

/**
 * Whether the deployment can do without those replicas of the service that have lost their node. A
 * cluster with its majority still serves, so the rest of the stack can be deployed.
 */
export function toleratesLostReplicas(rollout: Rollout, name: string): boolean {
  const members = rollout.clusterMembers(name);
  const summary = rollout.taskSummary(name);
  const hasMajority = members.filter(isMissing).length < members.length / 2;
  if (!hasMajority || summary === undefined || rollout.isFirstStart(name)) return false;
  if (rollout.hasNewTasks(name) && !rollout.isRollback) return false;
  const { wanted, running, unplaced } = summary;
  const lost = unplaced.filter((task) =>
    pinnedVolumesOf(rollout.view, task).some(({ nodeId }) => {
      const node = rollout.view.get("node", nodeId);
      return node === undefined || !isAvailable(node);
    }),
  );
  return lost.length > 0 && running.length + lost.length >= wanted;
}

function wouldStop(rollout: Rollout, wanted: StackService): boolean {
  const { name } = wanted.spec;
  try {
    return rollout
      .clusterMembers(name)
      .some(
        ({ service, running }) =>
          service === name && running && replacesTask(rollout, wanted, running),
      );
  } catch (error) {
    // The write creates a missing network, or reports the error.
    if (isControlError(controlErrorOf(error))) return true;
    throw error;
  }
}

/** Whether the service is being changed. An earlier deployment may have begun the change. */
function isChanging(rollout: Rollout, name: string): boolean {
  const isPaused = phaseOf(rollout.view.byName("service", name)?.updateStatus) === "paused";
  const isWatched = rollout.progress.get(name)?.state === "updating";
  return (rollout.taskSummary(name)?.outdated ?? 0) > 0 && (isWatched || !isPaused);
}

function isNext(rollout: Rollout, name: string): boolean {
  const wanted = rollout.services.get(name);
  if (wanted === undefined || rollout.progress.get(name)?.state !== "waiting") return false;
  return rollout.awaitedBy(wanted) === undefined && wouldStop(rollout, wanted);
}
