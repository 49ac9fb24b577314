// What a replica needs after an outage. Each step follows from the state alone, and makes itself
// unnecessary, so any leader can take it, and none takes it twice.
import { hasEnded } from "@waggle/swarm-state";
import type { Service, StackDependency, Task, View, Volume } from "@waggle/swarm-state";
import { STACK_LABEL, startsUnhealthy } from "@waggle/swarm-state/internal";
import { clusterMembers } from "../../../planner/clusters/members.ts";
import { type Casualty, casualtyOf } from "../../../planner/failover/casualties.ts";
import { protectedVolumesOf } from "../../../planner/failover/protected-volumes.ts";
import { modeOf } from "../../../planner/modes/mode-of.ts";
import type { Replica } from "../../../planner/replicas.ts";
import { runsOnce } from "../../../planner/single-runs.ts";
import { isActive } from "../../../planner/task-predicates.ts";
import { OUTAGE_AFTERMATH_MS } from "../../../rules/limits.ts";
import { contentOf, findStack } from "../../../rules/stack-members.ts";
import { type PastOutage, pastOutageOf } from "./outages.ts";

/** The time in which a program notices that its connections were closed, or that they work. */
const REACTION_MS = 10_000;
/** After an outage, a task that has started during it has this time to pass a health check. */
const HEALTH_WAIT_MS = 5_000;
/** The shortest time between the end of a task and the start of the next one. */
const RESTART_DELAY_MS_MIN = 5_000;
/** For this time after an outage, running tasks are replaced. A deployment may delay that. */
const REPLACEMENT_MS_MAX = 3_600_000;

/**
 * - `start`: the replica gets a new task, although its restart policy allows none.
 * - `reset`: the count of the task's restarts begins again.
 * - `stop`: the task is stopped, and then replaced.
 */
export interface RecoveryStep {
  readonly type: "start" | "reset" | "stop";
  readonly task: Task;
  /** `Infinity` while another member of the task's cluster is missing. */
  readonly atMs: number;
}

/** The steps for the replicas of one service. It is valid for one view. */
export class Recovery {
  readonly #view: View;
  readonly #service: Service;
  readonly #outages: readonly PastOutage[];
  /** Empty during a deployment, which decides itself which tasks to replace. */
  readonly #dependsOn: readonly StackDependency[];

  /** `undefined` if no automatic failover concerns the service, or it must be left alone. */
  static of(view: View, service: Service): Recovery | undefined {
    const volumes = service.jobStatus === undefined ? protectedVolumesOf(view, service) : [];
    if (volumes.length === 0) return undefined;
    const { name, labels } = service.spec;
    const stack = findStack(view, labels[STACK_LABEL] ?? "");
    const outages = volumes.flatMap((volume) => pastOutageOf(view, volume) ?? []);
    if (stack === undefined) return new Recovery(view, service, outages, []);
    const { deployment, progress, isRemoving } = stack;
    const { state } = progress.find((entry) => entry.name === name) ?? {};
    const isDeploying = deployment.state === "deploying";
    // A deployment must see the failures of its new tasks. A rollback waits for the outage instead.
    const isOnTrial = state === "failed" || (isDeploying && state === "updating");
    if (isRemoving === true || (isOnTrial && deployment.rollbackTo === undefined)) return undefined;
    const wanted = contentOf(view, deployment).services.find(({ spec }) => spec.name === name);
    return new Recovery(view, service, outages, isDeploying ? [] : (wanted?.dependsOn ?? []));
  }

  private constructor(
    view: View,
    service: Service,
    outages: readonly PastOutage[],
    dependsOn: readonly StackDependency[],
  ) {
    this.#view = view;
    this.#service = service;
    this.#outages = outages;
    this.#dependsOn = dependsOn;
  }

  stepFor(replica: Replica, nowMs: number): RecoveryStep | undefined {
    const [view, service] = [this.#view, this.#service];
    if (modeOf(service).decideOne(view, service, replica) !== "run") return undefined;
    if (replica.finished !== undefined) return this.#startStep(replica.finished, replica.tasks);
    const [task, ...others] = replica.live;
    // A replica with two tasks is being updated.
    if (task === undefined || others.length > 0 || hasEnded(task)) return undefined;
    const isCounted = ({ sinceMs, endedAtMs }: PastOutage): boolean =>
      task.createdAtMs >= sinceMs && task.createdAtMs <= endedAtMs + REACTION_MS;
    if ((task.restarts ?? 0) > 0 && this.#outages.some(isCounted)) {
      return { type: "reset", task, atMs: 0 };
    }
    const atMs = isActive(task) ? this.#stopAtMs(task, nowMs) : undefined;
    return atMs === undefined ? undefined : { type: "stop", task, atMs };
  }

  #startStep(task: Task, siblings: readonly Task[]): RecoveryStep | undefined {
    const ended = { service: this.#service, task };
    const isCasualty = (volume: Volume, kind: Casualty): boolean =>
      casualtyOf(this.#view, ended, volume) === kind;
    const wasEnded = (volume: Volume): boolean =>
      isCasualty(volume, "stopped") || (isCasualty(volume, "lost") && wasLostIn(volume, task));
    if (protectedVolumesOf(this.#view, this.#service).some(wasEnded)) {
      return { type: "start", task, atMs: 0 };
    }
    const failedAtMs = task.status.appliedAtMs;
    const isFirstRun =
      runsOnce(task) && !siblings.some((it) => it !== task && it.specVersion === task.specVersion);
    const isEffect = ({ sinceMs, endedAtMs, restartedAtMs, volume }: PastOutage): boolean => {
      // A command has started it after the outage.
      if (isFirstRun && task.createdAtMs > endedAtMs) return false;
      const mayNoticeLate = restartedAtMs.size > 0 || task.createdAtMs >= sinceMs;
      const untilMs = endedAtMs + (mayNoticeLate ? OUTAGE_AFTERMATH_MS : REACTION_MS);
      return failedAtMs >= sinceMs && failedAtMs <= untilMs && isCasualty(volume, "failed");
    };
    if (!this.#outages.some(isEffect)) return undefined;
    const delayMs = Math.max(task.spec.restart.delayMs, RESTART_DELAY_MS_MIN);
    return { type: "start", task, atMs: failedAtMs + delayMs };
  }

  /** When to stop a task that `depends_on` ties to a service that was away. */
  #stopAtMs(task: Task, nowMs: number): number | undefined {
    const { createdAtMs } = task;
    const outages = this.#outages.filter(
      ({ isUnplanned, endedAtMs }) =>
        isUnplanned === true && nowMs < endedAtMs + REPLACEMENT_MS_MAX,
    );
    for (const { sinceMs, endedAtMs, services, restartedAtMs } of outages) {
      const entries = this.#dependsOn.filter(({ service }) => services.includes(service));
      const asksForIt = entries.some(
        ({ service, restarts }) => restarts && createdAtMs < (restartedAtMs.get(service) ?? 0),
      );
      if (asksForIt) return this.#turnAtMs(task);
      const isStuck = startsUnhealthy(task) && createdAtMs >= sinceMs && createdAtMs < endedAtMs;
      if (entries.length > 0 && isStuck) return endedAtMs + HEALTH_WAIT_MS;
    }
    return undefined;
  }

  /** A running member of a cluster stops only while all others are steady. */
  #turnAtMs(task: Task): number {
    if (task.status.state !== "running") return 0;
    const others = clusterMembers(this.#view, this.#service.spec).filter(
      ({ running }) => running?.id !== task.id,
    );
    return Math.max(0, ...others.map(({ steadyAtMs }) => steadyAtMs));
  }
}

/** Whether the managers have lost the task during the volume's last outage, or just after it. */
function wasLostIn({ standby }: Volume, task: Task): boolean {
  const { sinceMs = Infinity, endedAtMs = Infinity, isUnplanned } = standby?.outage ?? {};
  const lostAtMs = task.stopCause === undefined ? task.status.appliedAtMs : task.updatedAtMs;
  const isInTime = lostAtMs >= sinceMs && lostAtMs <= endedAtMs + OUTAGE_AFTERMATH_MS;
  return isUnplanned === true && isInTime && task.createdAtMs <= endedAtMs;
}
