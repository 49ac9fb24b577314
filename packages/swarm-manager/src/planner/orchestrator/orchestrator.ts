import { hasEnded, type Service, type StopCause, type Task, type View } from "@waggle/swarm-state";
import { groupBy } from "@waggle/swarm-state/internal";
import { isBetweenRuns } from "../../rules/schedules/runs.ts";
import { modeOf } from "../modes/mode-of.ts";
import type { Decision } from "../modes/mode.ts";
import { createPlanBuilder, type ServiceContext } from "../plan-builder.ts";
import type { ChangedIds, Planner } from "../planner.ts";
import { continueReplica, createFirstTask, markForRemoval, shutDown } from "../replica-tasks.ts";
import {
  groupReplicas,
  isInCurrentRun,
  isPresent,
  isResult,
  readReplica,
  replicaGroup,
  replicaOf,
} from "../replicas.ts";
import type { Replica, ReplicaName } from "../replicas.ts";
import { hasReturned, settleReturned } from "../returned-tasks.ts";
import { causeToLeave, isLive, mustLeaveNode } from "../task-predicates.ts";
import { SteadyServices } from "./steady-services.ts";

/** Options of {@link createOrchestrator}. */
export interface OrchestratorOptions {
  /** Returns a new object id: 25 characters `[0-9a-z]`. */
  readonly newId: () => string;
}

/**
 * Keeps the tasks of each service as its mode requires: a number of replicas, or one per node.
 * Those of jobs run until they have completed.
 *
 * Creates missing tasks and removes surplus ones. Restarts ended tasks according to their restart
 * policy. Replaces tasks immediately if their node is down, removed, drained, or no longer meets
 * their constraints. A waiting task (desired state `ready`) starts when its delay is over and the
 * old task has stopped, or one minute after its grace period. Marks the tasks of removed services
 * for removal. Nodes in state `unknown` or `disconnected` keep their tasks, so a change of leader
 * restarts nothing. A task whose node returns before its replacement runs stays.
 */
export function createOrchestrator(options: OrchestratorOptions): Planner {
  const name = "orchestrator";
  const steady = new SteadyServices();
  return {
    name,
    portionsOf: ["service", "task"],
    readsTasksOfNodes: true,
    plan(view, nowMs, changed) {
      const out = createPlanBuilder(name, nowMs);
      steady.refresh(view, changed);
      const { services, replicas } =
        changed === undefined ? allServices(view) : affectedBy(view, changed, steady);
      const context = { view, newId: options.newId, out, steady };
      for (const id of [...services].sort()) planService(context, id);
      const single = [...replicas.values()].filter(({ service }) => !services.has(service.id));
      for (const { service, replica, decision } of single) {
        applyDecision({ ...context, service }, replica, decision);
      }
      startNext(context, single);
      for (const id of steady.uncounted) out.wakeAt(nowMs, { kind: "service", id });
      const plan = out.build();
      steady.planned(plan.changes);
      return plan;
    },
  };
}

/** What to check: whole services, and single replicas of other services. */
interface AffectedObjects {
  readonly services: Set<string>;
  /** By {@link replicaGroup}. */
  readonly replicas: Map<string, DecidedReplica>;
}

interface DecidedReplica {
  readonly service: Service;
  readonly replica: Replica;
  readonly decision: Decision;
}

/** All services, including removed ones that still have tasks. */
function allServices(view: View): AffectedObjects {
  const services = new Set<string>();
  for (const { id } of view.list("service")) services.add(id);
  for (const { serviceId } of view.list("task")) services.add(serviceId);
  return { services, replicas: new Map() };
}

/**
 * Finds the services and replicas to check. A changed task affects only its replica, unless the
 * decision depends on the whole service.
 */
function affectedBy(view: View, changed: ChangedIds, steady: SteadyServices): AffectedObjects {
  const services = new Set<string>();
  const replicas: AffectedObjects["replicas"] = new Map();
  const addSlot = (service: Service, slot: number, decision: Decision): void => {
    const replica = readReplica(view, service, { slot, nodeId: "" });
    replicas.set(replicaGroup(service.id, replica), { service, replica, decision });
  };
  const add = (service: Service, name: ReplicaName): void => {
    const key = replicaGroup(service.id, name);
    if (services.has(service.id) || replicas.has(key)) return;
    const replica = readReplica(view, service, name);
    const decision = modeOf(service).decideOne(view, service, replica);
    if (decision === undefined) services.add(service.id);
    else replicas.set(key, { service, replica, decision });
  };
  const changedTasks = Array.from(changed.tasks, (id) => view.get("task", id));
  // Changed services come first, so that they do not wait for a large one.
  for (const id of new Set([...changed.services, ...steady.unfinished])) {
    const service = view.get("service", id);
    const counting = service && steady.count(view, service);
    changedTasks.push(...(counting?.tasks ?? []));
    const scaling = counting ?? (service && steady.scale(service, changed));
    if (service === undefined || scaling === undefined) services.add(id);
    else {
      for (const slot of [...scaling.waiting, ...scaling.added]) addSlot(service, slot, "run");
      for (const slot of scaling.removed) addSlot(service, slot, "remove");
    }
  }
  const addTask = (task: Task): void => {
    const service = view.get("service", task.serviceId);
    if (service !== undefined) add(service, replicaOf(task));
    else services.add(task.serviceId);
  };
  for (const task of changedTasks) {
    if (task !== undefined && !needsNoAction(view, task)) addTask(task);
  }
  for (const nodeId of changed.nodes) {
    for (const task of view.tasksOfNode(nodeId)) {
      if (
        (isLive(task) || !hasEnded(task) || task.mayStay === true) &&
        !needsNoAction(view, task)
      ) {
        addTask(task);
      }
    }
    for (const mode of ["global", "global-job"]) {
      for (const service of view.listBy("service", "mode", mode)) add(service, { slot: 0, nodeId });
    }
  }
  return { services, replicas };
}

/**
 * Whether a change of the task needs no action: it runs as it should, or it will be stopped and no
 * other task waits for that. Most changes are of this kind.
 */
function needsNoAction(view: View, task: Task): boolean {
  const isRemoved = task.desiredState === "remove";
  const service = view.get("service", task.serviceId);
  if (service === undefined) return isRemoved;
  if (hasReturned(view, task)) return false;
  if (isLive(task)) return isInCurrentRun(service, task) && isRunningWell(view, task);
  let hasSuccessor = false;
  for (const sibling of view.tasksOfReplica(task)) {
    if (sibling.desiredState === "ready") return false;
    if (sibling.desiredState === "running") hasSuccessor = true;
  }
  return hasSuccessor || isRemoved;
}

/**
 * Whether the replica has exactly one task, which runs as it should. This is the most common case.
 */
function hasOneRunningTask(view: View, { tasks, live }: Replica): boolean {
  const [task] = live;
  return tasks.length === 1 && task !== undefined && isRunningWell(view, task);
}

function isRunningWell(view: View, task: Task): boolean {
  return task.desiredState === "running" && !hasEnded(task) && !mustLeaveNode(view, task);
}

interface PlanContext extends Omit<ServiceContext, "service"> {
  readonly steady: SteadyServices;
}

function planService(context: PlanContext, id: string): void {
  const { view, out } = context;
  context.steady.forget(id);
  if (!out.hasBudgetFor({ kind: "service", id })) return;
  const tasks = view.tasksOfService(id);
  const service = view.get("service", id);
  if (service === undefined) {
    for (const task of tasks) {
      if (!out.hasBudgetFor({ kind: "service", id })) return;
      markForRemoval(out, task);
    }
    return;
  }
  const decisions = modeOf(service).decideAll(view, service, groupReplicas(service, tasks));
  for (const [replica, decision] of decisions) {
    if (!out.hasBudgetFor(service)) return;
    applyDecision({ ...context, service }, replica, decision);
  }
  const kept = decisions.filter(([, decision]) => decision === "run");
  context.steady.checked(
    service,
    kept.map(([{ slot }]) => slot),
  );
}

/** Starts replicas of jobs that waited for others to end. */
function startNext(context: PlanContext, changed: readonly DecidedReplica[]): void {
  const ofJobs = changed.filter(({ service }) => modeOf(service).startNext !== undefined);
  for (const [service, decided] of groupBy(ofJobs, (each) => each.service)) {
    const replicas = decided.map(({ replica }) => replica);
    for (const replica of modeOf(service).startNext?.(context.view, service, replicas) ?? []) {
      if (!context.out.hasBudgetFor(service)) return;
      applyDecision({ ...context, service }, replica, "run");
    }
  }
}

function applyDecision(context: ServiceContext, replica: Replica, decision: Decision): void {
  const { out } = context;
  if (decision !== "remove" && settleReturned(context, replica, decision !== "stop")) {
    // The rest depends on the result.
    for (const task of replica.tasks) out.wakeAt(out.nowMs, task);
    return;
  }
  if (decision !== "remove") {
    for (const task of replica.outdated) shutDown(context, task, "job-restarted");
  }
  switch (decision) {
    case "run":
      if (hasOneRunningTask(context.view, replica)) return;
      if (isPresent(replica)) continueReplica(context, replica, { mayReplace: true });
      else createFirstTask(context, replica);
      return;
    case "keep":
      continueReplica(context, replica, { mayReplace: false });
      return;
    case "stop":
      for (const task of replica.live) {
        const cause = causeToStop(context.view, context.service, replica);
        shutDown(context, task, cause);
        out.addReason(task.id, reasonToStop(cause));
      }
      return;
    case "remove":
      for (const task of replica.tasks) markForRemoval(out, task);
  }
}

function causeToStop(view: View, service: Service, { nodeId, tasks }: Replica): StopCause {
  if (isBetweenRuns(service) || tasks.some((task) => isResult(service, task))) {
    return "job-completed";
  }
  return causeToLeave(view, { nodeId, spec: service.spec.task }) ?? "node-unsuitable";
}

function reasonToStop(cause: StopCause): string {
  return cause === "job-completed"
    ? "another task of its replica has completed, or its run is over"
    : "its node is down, drained, or no longer suitable for the service";
}
