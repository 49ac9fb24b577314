import type { ReplicatedJobMode, Service, View } from "@waggle/swarm-state";
import { jobKey } from "@waggle/swarm-state/internal";
import { isInCurrentRun, isPresent, readReplica, type Replica, toReplica } from "../replicas.ts";
import { decideInRun, type Decision, type Mode, staysActive } from "./mode.ts";

const NOTHING: ReplicatedJobMode = {
  type: "replicated-job",
  maxConcurrent: 0,
  totalCompletions: 0,
};

/**
 * `totalCompletions` replicas, of which `maxConcurrent` run at the same time. They start in the
 * order of their slots. A replica whose restart policy allows no further attempt gives way to the
 * next one.
 */
export const replicatedJobMode: Mode = {
  decideAll(view, service, replicas) {
    const { maxConcurrent, totalCompletions } = settingsOf(service);
    const decisions: [Replica, Decision][] = [];
    const open = new Map<number, Replica>();
    const begun = new Set<number>();
    let active = 0;
    for (const replica of replicas) {
      if (replica.slot <= totalCompletions && !isPresent(replica)) open.set(replica.slot, replica);
      else {
        decisions.push([replica, decide(view, service, replica)]);
        if (replica.slot > totalCompletions) continue;
        begun.add(replica.slot);
        if (staysActive(view, service, replica)) active++;
      }
    }
    for (let slot = 1; slot <= totalCompletions && active < maxConcurrent; slot++) {
      if (begun.has(slot)) continue;
      decisions.push([open.get(slot) ?? toReplica(service, { slot, nodeId: "" }, []), "run"]);
      open.delete(slot);
      active++;
    }
    for (const replica of open.values()) decisions.push([replica, "keep"]);
    return decisions;
  },

  decideOne: decide,

  startNext(view, service, changed) {
    const { maxConcurrent } = settingsOf(service);
    const { iteration = 0 } = service.jobStatus ?? {};
    let active = view.countBy("task", "job", jobKey(service.id, iteration));
    for (const replica of changed) {
      if (replica.live.length > 0 && !staysActive(view, service, replica)) active--;
    }
    if (active >= maxConcurrent) return [];
    const next = openSlots(view, service, firstOpenSlot(view, service), maxConcurrent - active);
    // Checking all slots takes long in a large job, so it is only done each time the number of
    // active replicas has halved.
    return next.length === 0 && isPowerOfTwo(active)
      ? openSlots(view, service, 1, maxConcurrent - active)
      : next;
  },
};

function settingsOf({ spec: { mode } }: Service): ReplicatedJobMode {
  return mode.type === "replicated-job" ? mode : NOTHING;
}

function decide(_view: View, service: Service, replica: Replica): Decision {
  if (replica.slot > settingsOf(service).totalCompletions) return "remove";
  return isPresent(replica) ? decideInRun(service, replica) : "keep";
}

/** At most `count` replicas from slot `first` on that have not started. */
function openSlots(view: View, service: Service, first: number, count: number): readonly Replica[] {
  const { totalCompletions } = settingsOf(service);
  const open: Replica[] = [];
  for (let slot = first; slot <= totalCompletions && open.length < count; slot++) {
    if (!hasStarted(view, service, slot)) {
      open.push(readReplica(view, service, { slot, nodeId: "" }));
    }
  }
  return open;
}

/** Whether the count is a power of two, or 0. */
function isPowerOfTwo(count: number): boolean {
  return (count & (count - 1)) === 0;
}

/**
 * Finds the first slot that has not started, by binary search: replicas start in the order of their
 * slots, so those that have not started are usually the last ones. One is left behind if its
 * earlier task changed while the new one was written.
 */
function firstOpenSlot(view: View, service: Service): number {
  let low = 1;
  let high = settingsOf(service).totalCompletions + 1;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (hasStarted(view, service, middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}

function hasStarted(view: View, service: Service, slot: number): boolean {
  for (const task of view.tasksOfSlot(service.id, slot)) {
    if (task.desiredState !== "remove" && isInCurrentRun(service, task)) return true;
  }
  return false;
}
