import type { Change, ChangeEvent, Node, Service, Task, View } from "@waggle/swarm-state";
import { taskStateRank } from "@waggle/swarm-state/internal";
import { checkBlame } from "./blame-checker.ts";
import { isAssigned, hasEnded, hasSpecOf, isAllowedOn, isWanted, replicaOf } from "./facts.ts";
import { ScheduleChecker } from "./schedule-checker.ts";

const DESIRED_ORDER = ["ready", "running", "shutdown", "remove"];

/** Checks every committed entry, when the first manager applies it. */
export class StateChecker {
  readonly #tasks = new Map<string, Task>();
  readonly #nodes = new Map<string, Node>();
  readonly #services = new Map<string, Service>();
  /**
   * By service: replicas whose running task was stopped by the current update, until the new one
   * has started.
   */
  readonly #updating = new Map<string, Set<string>>();
  /**
   * Tasks that were created beside the one they replace. A later update of the service may have
   * another order.
   */
  readonly #startedFirst = new Set<string>();
  readonly #schedules = new ScheduleChecker((text) => this.#fail(text));
  readonly #record: (what: string) => void;
  readonly #fail: (text: string) => void;
  /** Changes of tasks and services so far. */
  workChanges = 0;
  /** Changes so far, without the records of standby copies, which never rest. */
  changes = 0;
  #index = 0;

  constructor(options: {
    readonly record: (what: string) => void;
    readonly fail: (text: string) => void;
  }) {
    this.#record = options.record;
    this.#fail = options.fail;
  }

  /** The index of the last entry that any manager has applied. */
  get index(): number {
    return this.#index;
  }

  onApplied({ index, changes, restored }: ChangeEvent, view: View): void {
    if (index <= this.#index) return;
    this.#index = index;
    if (restored) this.#restart(view);
    if (changes.length === 0 || !changes.every(isOfStandby)) this.changes += 1;
    for (const change of changes) this.#take(change);
    for (const change of changes) this.#schedules.take(change, view);
    for (const text of changes.flatMap((change) => checkBlame(change, view) ?? [])) {
      this.#fail(text);
    }
    // An entry is one transaction, so rules between objects hold after all of its changes.
    for (const { type, object } of changes) {
      if (object.kind === "task" && type !== "delete") this.#checkPlace(object);
    }
  }

  /** A recovery and a restore change the state outside of the log. */
  #restart(view: View): void {
    this.#schedules.restart();
    for (const objects of [this.#tasks, this.#nodes, this.#services, this.#updating]) {
      objects.clear();
    }
    for (const task of view.list("task")) keep(this.#tasks, task, false);
    for (const node of view.list("node")) keep(this.#nodes, node, false);
    for (const service of view.list("service")) keep(this.#services, service, false);
  }

  #take({ type, object }: Change): void {
    const isDeleted = type === "delete";
    const isWork =
      object.kind === "task" ? object.keptUntilMs === undefined : object.kind === "service";
    if (isWork) this.workChanges += 1;
    if (object.kind === "node") keep(this.#nodes, object, isDeleted);
    else if (object.kind === "service") {
      if (this.#services.get(object.id)?.specVersion !== object.specVersion) {
        this.#updating.delete(object.id);
      }
      keep(this.#services, object, isDeleted);
    } else if (object.kind === "task") {
      const before = this.#tasks.get(object.id);
      keep(this.#tasks, object, isDeleted);
      if (isDeleted) return;
      this.#record(describeTask(object));
      if (before !== undefined) this.#checkProgress(before, object);
      this.#followUpdate(before, object);
    }
    if (object.kind === "task") return;
    this.#record(`${type} ${object.kind} ${object.id}${detailsOf(object)}`);
  }

  #checkProgress(before: Task, after: Task): void {
    // Its agent was never told to stop it.
    const stays = before.mayStay === true && after.desiredState === "running";
    const isBack =
      taskStateRank(after.status.state) < taskStateRank(before.status.state) ||
      (!stays &&
        DESIRED_ORDER.indexOf(after.desiredState) < DESIRED_ORDER.indexOf(before.desiredState));
    if (isBack) this.#fail(`a task went back: ${describeTask(before)} → ${describeTask(after)}`);
    if (before.nodeId !== "" && before.nodeId !== after.nodeId) {
      this.#fail(`a task changed its node: ${describeTask(after)}`);
    }
  }

  /** Checks one replica per slot, and the limits of the node. */
  #checkPlace(task: Task): void {
    if (!isWanted(task) || hasEnded(task)) return;
    const current = [...this.#tasks.values()].filter(
      (other) => isWanted(other) && !hasEnded(other),
    );
    const service = this.#services.get(task.serviceId);
    const startsFirst = [service?.spec.update, service?.spec.rollback].some(
      (config) => config?.order === "start-first",
    );
    const siblings = current.filter(
      (other) => other.desiredState === "running" && isSameReplica(other, task),
    );
    if (startsFirst && siblings.length > 1 && task.status.state === "new") {
      this.#startedFirst.add(task.id);
    }
    const beside = siblings.filter(({ id }) => this.#startedFirst.has(id)).length;
    if (siblings.length > (startsFirst ? 3 : 1 + Math.min(beside, 1))) {
      this.#fail(
        `a replica has ${siblings.length} tasks: ${siblings.map(describeTask).join(", ")}`,
      );
    }
    if (service !== undefined) this.#checkJob(service, current);
    const node = this.#nodes.get(task.nodeId);
    if (node !== undefined && isAssigned(task)) this.#checkNode(node, task);
  }

  #checkJob({ id, spec, jobStatus }: Service, current: readonly Task[]): void {
    if (spec.mode.type !== "replicated-job") return;
    const ofRun = [...this.#tasks.values()].filter(
      ({ serviceId, jobIteration }) => serviceId === id && jobIteration === jobStatus?.iteration,
    );
    const completed = ofRun.filter(({ status }) => status.state === "complete");
    // A lost node can report late that its task completed. The replacement then still waits, and is
    // about to be stopped.
    const active = ofRun.filter(
      (task) => current.includes(task) && !completed.some((other) => isSameReplica(other, task)),
    );
    const { maxConcurrent } = spec.mode;
    if (active.length > maxConcurrent) {
      this.#fail(`a job has ${active.length} active tasks, not ${maxConcurrent}: ${spec.name}`);
    }
  }

  #checkNode(node: Node, task: Task): void {
    const here = [...this.#tasks.values()].filter(
      (other) => other.nodeId === node.id && isAssigned(other) && !hasEnded(other),
    );
    const reserved = here.reduce((sum, { spec }) => sum + spec.reservations.memoryBytes, 0);
    if (
      task.spec.reservations.memoryBytes > 0 &&
      reserved > (node.description?.resources.memoryBytes ?? 0)
    ) {
      this.#fail(`node ${node.id} has more reservations than memory: ${describeTask(task)}`);
    }
    const ports = here.flatMap(({ hostPorts = [] }) => hostPorts.map((port) => port.publishedPort));
    if (new Set(ports).size < ports.length) {
      this.#fail(`two tasks on node ${node.id} have the same host port: ${describeTask(task)}`);
    }
    const { maxReplicasPerNode } = task.spec.placement;
    const same = here.filter(
      (other) =>
        other.serviceId === task.serviceId &&
        other.specVersion === task.specVersion &&
        isWanted(other),
    );
    if (maxReplicasPerNode > 0 && task.slot !== 0 && same.length > maxReplicasPerNode) {
      this.#fail(`node ${node.id} has ${same.length} replicas: ${describeTask(task)}`);
    }
  }

  /**
   * Checks that an update stops at most `parallelism` running tasks before their successors run.
   */
  #followUpdate(before: Task | undefined, task: Task): void {
    const service = this.#services.get(task.serviceId);
    if (service === undefined || service.jobStatus !== undefined) return;
    const busy = this.#updating.get(service.id) ?? new Set();
    this.#updating.set(service.id, busy);
    if (task.desiredState === "remove") busy.delete(replicaOf(task));
    if (hasSpecOf(task, service)) {
      if (taskStateRank(task.status.state) >= taskStateRank("running")) {
        busy.delete(replicaOf(task));
      }
      return;
    }
    if (
      before?.status.state !== "running" ||
      !isWanted(before) ||
      task.desiredState !== "shutdown"
    ) {
      return;
    }
    if (hasEnded(task) || task.stopCause === "volume" || !this.#isGood(task)) return;
    const hasSuccessor = [...this.#tasks.values()].some(
      (other) =>
        isSameReplica(other, task) && hasSpecOf(other, service) && other.status.state === "running",
    );
    if (hasSuccessor) return;
    busy.add(replicaOf(task));
    const { state } = service.updateStatus ?? {};
    const config =
      state?.startsWith("rollback") === true ? service.spec.rollback : service.spec.update;
    const parallelism = config?.parallelism ?? 1;
    const count = [...busy].filter((replica) => this.#isWantedReplica(service, replica)).length;
    if (parallelism > 0 && count > parallelism) {
      this.#fail(
        `an update replaces ${count} tasks at once, not ${parallelism}: ${describeTask(task)}`,
      );
    }
  }

  /** A global service has no replica on a node that is down, not available, or not allowed. */
  #isWantedReplica({ spec }: Service, replica: string): boolean {
    if (replica.startsWith("slot")) return true;
    const node = this.#nodes.get(replica);
    if (node?.status.state !== "ready" || node.spec.availability !== "active") return false;
    return isAllowedOn(node, spec.task);
  }

  /** Whether the task could stay on its node. */
  #isGood(task: Task): boolean {
    const node = this.#nodes.get(task.nodeId);
    if (node?.status.state !== "ready" || node.spec.availability === "drain") return false;
    return isAllowedOn(node, task.spec);
  }
}

function isSameReplica(a: Task, b: Task): boolean {
  return a.serviceId === b.serviceId && replicaOf(a) === replicaOf(b);
}

function keep<T extends { readonly id: string }>(
  objects: Map<string, T>,
  object: T,
  isDeleted: boolean,
): void {
  if (isDeleted) objects.delete(object.id);
  else objects.set(object.id, object);
}

function isOfStandby(change: Change): boolean {
  const previous = change.type === "update" ? change.previous : undefined;
  const rest = (object?: object): string =>
    JSON.stringify({ ...object, standby: 0, version: 0, updatedAtMs: 0 });
  return previous?.kind === "volume" && rest(previous) === rest(change.object);
}

function detailsOf(object: Change["object"]): string {
  if (object.kind === "node") return `: ${describeNode(object)}`;
  if (object.kind === "stack") return `: ${JSON.stringify(object.deployment)}`;
  if (object.kind !== "volume") return "";
  const { name, nodeId, move, failure, standby } = object;
  return `: ${name} on ${nodeId.slice(0, 6)} ${JSON.stringify({ move, failure, standby })}`;
}

function describeNode({ spec, status }: Node): string {
  return `${spec.role}, ${spec.availability}, ${status.state}, ${JSON.stringify(spec.labels)}`;
}

function describeTask(task: Task): string {
  const { id, service, status, desiredState, specVersion, nodeId } = task;
  return `task ${id.slice(0, 6)} ${service.name} ${replicaOf(task)} v${specVersion} on ${nodeId.slice(0, 6)}: ${status.state}, should be ${desiredState}`;
}
