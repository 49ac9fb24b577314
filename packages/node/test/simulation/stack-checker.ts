import type { ChangeEvent, Service, Task, View } from "@waggle/swarm-state";
import { isOneOff, STACK_LABEL } from "@waggle/swarm-state/internal";
import { MEMBERS, MIGRATION, SEED, SHOP } from "./shop.ts";

/**
 * Checks in every committed entry the order in which a stack's services run and go, and that its
 * set-up runs once.
 */
export class StackChecker {
  readonly #fail: (text: string) => void;
  /** `specVersion` by service. */
  readonly #versions = new Map<string, number>();
  /** The deployments that have started the job. */
  readonly #runs = new Set<string>();
  /**
   * The variables of `shop_api` in the deployment that last started the job, until that service
   * gets new tasks.
   */
  #preparedFor: string | undefined;
  /** The tasks that have been healthy members of the cluster. */
  readonly #served = new Set<string>();
  #index = 0;

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  onApplied({ index, changes, restored }: ChangeEvent, view: View): void {
    if (index <= this.#index) return;
    this.#index = index;
    if (restored) this.#restart(view);
    for (const { type, object } of restored ? [] : changes) {
      if (object.kind === "task" && type === "create" && object.service.name === SEED) {
        this.#checkSeed(view, object);
      }
      if (object.kind === "task" && MEMBERS.includes(object.service.name)) this.#checkCluster(view);
      if (object.kind === "service" && type === "delete") this.#checkStopOrder(view, object);
      if (object.kind !== "service" || !(STACK_LABEL in object.spec.labels)) continue;
      if (isOneOff(object.spec)) continue;
      if (type === "delete" || this.#versions.get(object.id) === object.specVersion) continue;
      this.#versions.set(object.id, object.specVersion);
      this.#checkNewTasks(view, object);
    }
  }

  /** Faults take members too, but updates take only one at a time. */
  #checkCluster(view: View): void {
    const replaced = MEMBERS.filter((name) => {
      const tasks = [...view.tasksOfService(view.byName("service", name)?.id ?? "")];
      const running = tasks.filter(({ status }) => status.state === "running");
      for (const { id, desiredState } of running) {
        if (desiredState === "running") this.#served.add(id);
      }
      const isStopped = ({ id, nodeId, stopCause }: Task) =>
        this.#served.has(id) &&
        stopCause === "update" &&
        view.get("node", nodeId)?.status.state === "ready";
      return running.length > 0 && running.every(isStopped);
    });
    if (replaced.length > 1) this.#fail(`${replaced.join(" and ")} are replaced at the same time`);
  }

  /** A set-up service that has completed gets another task only for another spec. */
  #checkSeed(view: View, { id, serviceId, specVersion }: Task): void {
    const done = [...view.tasksOfService(serviceId)].find(
      (task) =>
        task.specVersion === specVersion &&
        task.status.state === "complete" &&
        task.stopCause === undefined &&
        task.version < this.#index,
    );
    if (done !== undefined) this.#fail(`task ${id} repeats the completed set-up ${done.id}`);
  }

  /** A removal of the stack leaves the database until the services that depend on it are gone. */
  #checkStopOrder(view: View, { spec }: Service): void {
    const stack = view.byName("stack", SHOP);
    if (stack?.isRemoving !== true) return;
    const { services = [] } = view.get("revision", stack.deployment.revisionId)?.spec ?? {};
    for (const { spec: user, dependsOn } of services) {
      if (
        dependsOn.some(({ service }) => service === spec.name) &&
        view.byName("service", user.name)
      ) {
        this.#fail(`${spec.name} was removed before ${user.name}`);
      }
    }
  }

  /** A recovery and a restore can bring back an earlier state. */
  #restart(view: View): void {
    this.#runs.clear();
    this.#preparedFor = undefined;
    for (const { id, specVersion } of view.list("service")) this.#versions.set(id, specVersion);
  }

  #checkNewTasks(view: View, { spec }: Service): void {
    const stack = view.byName("stack", SHOP);
    if (stack === undefined) {
      this.#fail(`${spec.name} was written after its stack was removed`);
      return;
    }
    const { number, rollbackTo, revisionId } = stack.deployment;
    const run = `${stack.id} ${number}`;
    if (spec.name === MIGRATION) {
      if (rollbackTo !== undefined) this.#fail(`rollback ${number} has started a job`);
      if (this.#runs.has(run)) this.#fail(`deployment ${number} has started its job twice`);
      this.#runs.add(run);
      const { services = [] } = view.get("revision", revisionId)?.spec ?? {};
      const api = services.find((service) => service.spec.name === "shop_api");
      this.#preparedFor = api?.spec.task.container.env.join();
    } else if (spec.name === "shop_api") {
      const isPrepared = this.#preparedFor === spec.task.container.env.join();
      this.#preparedFor = undefined;
      if (rollbackTo !== undefined) return;
      const job = view.byName("service", MIGRATION);
      const isDone = [...view.tasksOfService(job?.id ?? "")].some(
        (task) => task.status.state === "complete" && task.specVersion === job?.specVersion,
      );
      if (!isDone || !isPrepared) this.#fail(`deployment ${number} has skipped its job`);
    }
  }
}
