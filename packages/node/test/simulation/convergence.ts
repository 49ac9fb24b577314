import type { JobStatus, Service, View } from "@waggle/swarm-state";
import { isOneOff, mayComplete } from "@waggle/swarm-state/internal";
import { findEndpointDifference } from "./endpoints.ts";
import { hasEnded, hasSpecOf, isAllowedOn, isWanted, replicaOf, replicasOf } from "./facts.ts";
import type { SimulatedSwarm } from "../../src/testing/index.ts";

/** Returns why the swarm is not yet as its services want it, or `undefined` if it is. */
export function findDifference(swarm: SimulatedSwarm): string | undefined {
  const { leader } = swarm;
  const view = leader?.manager?.store.view();
  if (leader === undefined || view === undefined) return "there is no leader";
  for (const { id, status } of view.list("node")) {
    if (status.state !== "ready") return `node ${id} is ${status.state}: ${status.message}`;
  }
  for (const service of view.list("service")) {
    const difference = findServiceDifference(view, service);
    if (difference !== undefined) return `${service.spec.name}: ${difference}`;
  }
  const [failing] = leader.manager?.failingWork() ?? [];
  if (failing !== undefined) return `the leader cannot ${failing.work}: ${failing.message}`;
  return (
    findLeftover(view) ??
    findHostDifference(swarm, view) ??
    findRoleDifference(swarm, view) ??
    findEndpointDifference(swarm, view)
  );
}

/** The first line in which a manager has logged a difference of state hashes. */
export function findStateAlarm({ trace }: SimulatedSwarm): string | undefined {
  return trace.find((line) => line.includes("the managers' states differ"));
}

/** Each replica of the current run must have completed once. */
function findJobDifference(
  view: View,
  service: Service,
  { iteration }: JobStatus,
): string | undefined {
  const tasks = [...view.tasksOfService(service.id)];
  const active = tasks.find(isWanted);
  if (active !== undefined) return `task ${active.id} of the job is ${active.status.state}`;
  if (service.schedule !== undefined) {
    if (service.schedule.next === undefined) return "it has no next time";
    return service.schedule.runs.at(-1)?.state === "running" ? "its run has not ended" : undefined;
  }
  const results = tasks.filter(
    ({ jobIteration, status }) => jobIteration === iteration && status.state === "complete",
  );
  const completed = new Set(results.map(replicaOf)).size;
  const wanted = replicasOf(view, service);
  return completed >= wanted ? undefined : `${completed} of ${wanted} replicas have completed`;
}

function findSetUpDifference(view: View, service: Service): string | undefined {
  const tasks = [...view.tasksOfService(service.id)];
  const isDone = tasks.some((task) => task.status.state === "complete" && hasSpecOf(task, service));
  return isDone && !tasks.some(isWanted) ? undefined : "it has not completed";
}

/**
 * Tasks that should not run must have ended, and removed ones must be deleted. The clean-up after
 * each operation of a volume must have ended.
 */
function findLeftover(view: View): string | undefined {
  for (const { name, leftovers, standby } of view.list("volume")) {
    if (leftovers ?? standby?.departures) return `volume ${name} still has leftovers`;
  }
  for (const task of view.list("task")) {
    // A task that made a deployment fail is kept for a while, also one that never got a node.
    if (task.keptUntilMs !== undefined && (hasEnded(task) || task.nodeId === "")) continue;
    const isRemoved = task.desiredState === "remove" || !view.get("service", task.serviceId);
    if (isRemoved || (!isWanted(task) && !hasEnded(task))) {
      return `task ${task.id} is still there: ${task.status.state}, should be ${task.desiredState}`;
    }
  }
  return undefined;
}

function findServiceDifference(view: View, service: Service): string | undefined {
  if (isOneOff(service.spec)) return "the one-off command is still there";
  if (service.jobStatus !== undefined) return findJobDifference(view, service, service.jobStatus);
  const { state = "completed" } = service.updateStatus ?? {};
  if (!state.endsWith("completed")) return `its update is ${state}`;
  const tasks = [...view.tasksOfService(service.id)].filter(isWanted);
  if (mayComplete(service.spec)) return findSetUpDifference(view, service);
  const wanted = replicasOf(view, service);
  if (tasks.length !== wanted) return `${tasks.length} tasks, not ${wanted}`;
  if (new Set(tasks.map(replicaOf)).size < wanted) return "two tasks for one replica";
  for (const task of tasks) {
    const { id, status, desiredState, nodeId } = task;
    const node = view.get("node", nodeId);
    if (status.state !== "running" || desiredState !== "running") {
      return `task ${id} is ${status.state}, should be ${desiredState}: ${status.error || status.message}`;
    }
    if (!hasSpecOf(task, service)) return `task ${id} has an outdated spec`;
    if (node === undefined || !isAllowedOn(node, service.spec.task)) {
      return `task ${id} is on a node that the service does not allow`;
    }
  }
  return undefined;
}

/** Each host must run exactly the tasks that the state gives it. */
function findHostDifference(swarm: SimulatedSwarm, view: View): string | undefined {
  for (const { nodeId, tasks, number } of swarm.hosts) {
    // A dead Engine ends its containers when it starts again.
    if (tasks.isEngineDown) return `the Engine of host ${number} is down`;
    const assigned =
      nodeId === undefined
        ? []
        : [...view.tasksOfNode(nodeId)]
            .filter((task) => isWanted(task) && !hasEnded(task))
            .map(({ id }) => id);
    const running = tasks.running();
    const surplus = running.find((id) => !assigned.includes(id));
    if (surplus !== undefined) return `host ${number} runs task ${surplus}, which it should not`;
    const missing = assigned.find((id) => !running.includes(id));
    if (missing !== undefined) return `host ${number} does not run task ${missing}`;
  }
  return undefined;
}

/** Each node must have the role, the root and the lock that the state gives it. */
function findRoleDifference(swarm: SimulatedSwarm, view: View): string | undefined {
  const [cluster] = view.list("cluster");
  if (cluster?.authority?.rotation !== undefined) return "the root is still being replaced";
  for (const { name, nodeId = "", member } of swarm.hosts) {
    const node = view.get("node", nodeId);
    if (node === undefined) continue;
    if (member === undefined) return `${name} is locked or down`;
    const { trust, manager: keys } = member.storedIdentity;
    const isManager = node.spec.role === "manager";
    if (
      isManager !== (member.manager?.raftStatus().role !== undefined) ||
      isManager !== (keys !== undefined)
    ) {
      return `${name} is no ${node.spec.role}: ${member.problem}`;
    }
    if (isManager && member.manager?.hasLeader() !== true) return `${name} has no leader`;
    if (trust?.root !== cluster?.authority?.root.certificate) return `${name} trusts another root`;
    if (isManager && keys?.unlockKey !== cluster?.keys?.unlock) return `${name} has another lock`;
  }
  const { voters, learners } = swarm.leader!.manager!.raftStatus();
  const managers = [...view.list("node")].filter(({ spec }) => spec.role === "manager").length;
  if (voters !== managers || learners > 0) return `${voters} of ${managers} managers vote`;
  return undefined;
}

/** Each agent must hold only the secrets of its present tasks. */
export async function findSurplusSecret(swarm: SimulatedSwarm): Promise<string | undefined> {
  const view = swarm.leader!.manager!.store.view();
  for (const { name, nodeId, tasks } of swarm.hosts) {
    if (nodeId === undefined) continue;
    const needed = [...view.tasksOfNode(nodeId)]
      .filter((task) => !hasEnded(task))
      .flatMap(({ spec }) => spec.container.secrets ?? []);
    for (const { id } of view.list("secret")) {
      if (!needed.some((secret) => secret.id === id) && (await tasks.holdsSecret(id))) {
        return `${name} holds the secret ${id}, and has no task that uses it`;
      }
    }
  }
  return undefined;
}
