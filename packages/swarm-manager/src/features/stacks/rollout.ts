import type {
  RevisionSpec,
  ServiceProgress,
  ServiceSpec,
  Stack,
  StackDependency,
  StackService,
  View,
} from "@waggle/swarm-state";
import { clusterMembers, isMissing, type ClusterMember } from "../../planner/clusters/members.ts";
import { clusterOfService } from "../../planner/clusters/lookup.ts";
import type { ServiceCluster } from "../../planner/clusters/recognise.ts";
import { contentOf, lastGoodOf } from "../../rules/stack-members.ts";
import { hasReached, type TaskSummary, summarizeTasks } from "./task-summary.ts";

/** The rollout of a revision: its desired services, and their progress. */
export class Rollout {
  readonly view: View;
  /** The name of the stack. */
  readonly name: string;
  readonly content: RevisionSpec;
  /** A rollback runs no jobs, and restores as much as it can. */
  readonly isRollback: boolean;
  /** Whether the rollout skips waiting for the jobs of earlier deployments. */
  readonly isForced: boolean;
  /**
   * Whether the rollout restores data. Its stateful services were then all stopped, and start
   * again.
   */
  readonly restoresData: boolean;
  /** The progress of each service, by name. */
  readonly progress: Map<string, ServiceProgress>;
  readonly services: ReadonlyMap<string, StackService>;
  /** What a rollback would restore. */
  readonly #good: RevisionSpec | undefined;
  readonly #summaries = new Map<string, TaskSummary | undefined>();
  readonly #members = new Map<ServiceCluster, readonly ClusterMember[]>();

  constructor(
    view: View,
    setup: Pick<Rollout, "name" | "content" | "isRollback" | "isForced"> & {
      readonly restoresData?: boolean;
      readonly good?: RevisionSpec | undefined;
    },
    progress: readonly ServiceProgress[],
  ) {
    this.view = view;
    this.name = setup.name;
    this.content = setup.content;
    this.isRollback = setup.isRollback;
    this.isForced = setup.isForced;
    this.restoresData = setup.restoresData ?? false;
    this.#good = setup.good;
    this.progress = new Map(progress.map((entry) => [entry.name, entry]));
    this.services = new Map(setup.content.services.map((entry) => [entry.spec.name, entry]));
  }

  /** The latest deployment of the stack. */
  static of(view: View, { name, deployment, history, progress }: Stack): Rollout {
    const isRollback = deployment.rollbackTo !== undefined;
    const restoresData = deployment.data !== undefined;
    const setup = { name, isRollback, restoresData, isForced: deployment.isForced === true };
    const lastGood = lastGoodOf(history);
    const good = lastGood && view.get("revision", lastGood.revisionId)?.spec;
    return new Rollout(view, { ...setup, good, content: contentOf(view, deployment) }, progress);
  }

  /**
   * Summarizes a service's tasks, cached from the first call. Undefined if the service does not
   * exist.
   */
  taskSummary(name: string): TaskSummary | undefined {
    if (!this.#summaries.has(name)) {
      const service = this.view.byName("service", name);
      this.#summaries.set(name, service && summarizeTasks(this.view, service));
    }
    return this.#summaries.get(name);
  }

  /** The members of the service's cluster, cached from the first call. Empty if it is in none. */
  clusterMembers(name: string): readonly ClusterMember[] {
    const spec = this.services.get(name)?.spec;
    const cluster = spec && clusterOfService(this.view, spec);
    return cluster
      ? this.#members.getOrInsertComputed(cluster, () => clusterMembers(this.view, spec))
      : [];
  }

  /** The first dependency that keeps the service from being written. */
  awaitedBy({ spec, dependsOn, precedes }: StackService): StackDependency | undefined {
    return dependsOn.find(
      ({ service, condition }) =>
        !this.isMet(service, condition) && !this.#awaitsMember(service, precedes ?? spec.name),
    );
  }

  /**
   * Whether the running cluster member `name` waits for the missing member `other`. A dependency of
   * `other` on `name` is then ignored, to avoid a deadlock.
   */
  #awaitsMember(name: string, other: string): boolean {
    const members = this.progress.get(name)?.state === "waiting" ? this.clusterMembers(name) : [];
    return (
      members.some(({ service, running }) => service === name && running) &&
      members.some((member) => member.service === other && isMissing(member))
    );
  }

  /**
   * Whether a dependency condition is met. A failed or rejected service blocks no other: if it was
   * required, the deployment has already ended.
   */
  isMet(name: string, condition: StackDependency["condition"]): boolean {
    const { state, retryAtMs } = this.progress.get(name) ?? {};
    if (state !== "updating") return state !== "waiting" || retryAtMs !== undefined;
    const summary = this.taskSummary(name);
    return summary !== undefined && hasReached(summary, condition);
  }

  /** Whether others depend on the service, but none requires it. */
  isOptional(name: string): boolean {
    const uses = this.content.services.flatMap(({ dependsOn }) =>
      dependsOn.filter(({ service }) => service === name),
    );
    return uses.length > 0 && uses.every(({ isRequired }) => !isRequired);
  }

  /** The dependency whose new tasks cause new tasks of the service. */
  restartCauseOf({ spec, dependsOn }: StackService): string | undefined {
    const { restartsAfter } = this.progress.get(spec.name) ?? {};
    return dependsOn.find(
      ({ service, restarts }) =>
        restarts && (service === restartsAfter || this.hasNewTasks(service)),
    )?.service;
  }

  /** Whether no completed deployment has had the service. */
  isFirstStart(name: string): boolean {
    return this.goodSpecOf(name) === undefined;
  }

  /** The service in the last completed deployment. */
  goodSpecOf(name: string): ServiceSpec | undefined {
    return this.#good?.services.find(({ spec }) => spec.name === name)?.spec;
  }

  /** Whether it lacks a service of the last completed deployment. */
  get removesService(): boolean {
    return this.#good?.services.some(({ spec }) => !this.services.has(spec.name)) === true;
  }

  hasNewTasks(name: string): boolean {
    return this.progress.get(name)?.hasNewTasks === true;
  }
}
