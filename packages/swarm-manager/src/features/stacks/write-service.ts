import type {
  Service,
  ServiceSpec,
  StackService,
  Task,
  Transaction,
  View,
} from "@waggle/swarm-state";
import { mayComplete, portKey, STACK_LABEL } from "@waggle/swarm-state/internal";
import {
  isJob,
  needsSameTasks,
  validSpec,
  writeNewService,
  writeServiceUpdate,
} from "../../control/methods/service.ts";
import { withValidTemplates } from "../../control/validate/templates.ts";
import { ControlError } from "../../errors.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { needsCommand } from "../../planner/single-runs.ts";
import { isLive, isUnassigned } from "../../planner/task-predicates.ts";
import { requireObject } from "../../require.ts";
import { awaitsIsolation } from "../../rules/endpoints/allocate.ts";
import { isScheduled } from "../../rules/schedules/labels.ts";
import { undoneRunOf } from "./data/undone-jobs.ts";
import { JOB_TASKS_CANCELLED_MAX } from "./limits.ts";
import { findStack, type MemberKind } from "../../rules/stack-members.ts";
import type { Rollout } from "./rollout.ts";

/** The context of a deployment's writes. `rollout` reads from `tx`. */
export interface WriteContext {
  readonly tx: Transaction;
  readonly rollout: Rollout;
  readonly newId: () => string;
}

/**
 * Creates the service, or updates it if it differs. Returns what its progress has to record.
 * @throws the errors of `createService` and `updateService`.
 */
export function writeService(
  context: WriteContext,
  wanted: StackService,
): { readonly serviceId: string; readonly hasNewTasks: boolean } {
  const { tx, rollout, newId } = context;
  const live = tx.byName("service", wanted.spec.name);
  if (live !== undefined) requireMember(rollout.name, "service", live.spec);
  const spec = specFor(rollout, wanted, live);
  takePorts(context, spec);
  if (live === undefined) {
    const serviceId = newId();
    writeNewService(tx, { id: serviceId, spec, newId, stack: rollout.name });
    return { serviceId, hasNewTasks: true };
  }
  // The service's settings for rollbacks apply only to its previous spec.
  const rollback =
    rollout.isRollback && spec.rollback !== undefined && deepEqual(spec, live.previousSpec);
  if (!deepEqual(spec, live.spec)) updateStackService(context, live, { spec, rollback });
  else if (live.endpoint !== undefined && awaitsIsolation(tx, live)) {
    tx.update({ ...live, endpoint: { ...live.endpoint, isIsolated: true } });
  }
  const { specVersion, jobStatus } = requireObject(tx, "service", live.id);
  if (live.schedule !== undefined) dropOutdatedTasks(tx, live.id, specVersion);
  const hasNewTasks =
    jobStatus === undefined
      ? specVersion !== live.specVersion
      : jobStatus.iteration !== live.jobStatus?.iteration;
  return { serviceId: live.id, hasNewTasks };
}

/** Tasks of a scheduled run that still wait for a node are created again, with the new spec. */
function dropOutdatedTasks(tx: Transaction, serviceId: string, specVersion: number): void {
  const outdated = [...tx.tasksOfService(serviceId)].filter(
    (task) => isLive(task) && isUnassigned(task) && task.specVersion !== specVersion,
  );
  for (const task of outdated.slice(0, JOB_TASKS_CANCELLED_MAX)) {
    tx.update({ ...task, desiredState: "remove" });
  }
}

/** Updates a service. An update without a change resumes a paused one. */
export function updateStackService(
  { tx, rollout, newId }: WriteContext,
  { id }: Service,
  change: { readonly spec: ServiceSpec; readonly rollback?: boolean },
): void {
  writeServiceUpdate(tx, { id, newId, stack: rollout.name, ...change });
}

/** @throws ControlError `already-exists` unless the object has the label of the stack. */
export function requireMember(
  stack: string,
  kind: MemberKind,
  { name, labels }: Pick<ServiceSpec, "name" | "labels">,
): void {
  const owner = labels[STACK_LABEL];
  if (owner === stack) return;
  const whose = owner === undefined ? "no stack" : `stack ${owner}`;
  throw new ControlError(
    "already-exists",
    `a ${kind} ${name} exists, and belongs to ${whose}: remove it, or use another name`,
  );
}

/**
 * The spec as it would be stored. `forceUpdate` is not compared: it only counts the restarts
 * without a change.
 */
function specFor(rollout: Rollout, wanted: StackService, live: Service | undefined): ServiceSpec {
  const spec = validSpec(resolveReferences(rollout.view, wanted));
  if (live === undefined) return spec;
  const counting = (forceUpdate: number): ServiceSpec =>
    withValidTemplates({ ...spec, task: { ...spec.task, forceUpdate } }, live.spec);
  const same = counting(live.spec.task.forceUpdate);
  const isForced = needsSameTasks(same, live.spec) && restartReason(rollout, wanted) !== undefined;
  return isForced ? counting(live.spec.task.forceUpdate + 1) : same;
}

/** Why an existing service needs new tasks even if its spec is the same. */
export function restartReason(rollout: Rollout, wanted: StackService): string | undefined {
  const { spec, precedes } = wanted;
  if (isScheduled(spec)) return undefined;
  const summary = rollout.taskSummary(spec.name);
  const failed = summary?.lastAttempt ?? summary?.lost[0];
  if (failed !== undefined) {
    const live = requireObject(rollout.view, "service", failed.serviceId);
    if (rollout.isRollback && needsCommand(live, failed)) return undefined;
    return `its last run ${failed === summary?.lastAttempt ? "failed" : "was lost"}`;
  }
  const stack = findStack(rollout.view, rollout.name);
  const undone = stack && undoneRunOf(rollout.view, stack, rollout.content, wanted);
  if (undone !== undefined) {
    return `volume ${undone.volume} has gone back to data from before its last run`;
  }
  const keepsRunning = spec.task.restart.condition === "any" && !mayComplete(spec) && !isJob(spec);
  if (keepsRunning && (summary?.completed ?? 0) > 0) {
    return "it has ended, and is now to keep running";
  }
  const cause = rollout.restartCauseOf(wanted);
  if (cause !== undefined) return `${cause} gets new tasks`;
  if (rollout.progress.get(spec.name)?.hasRunAhead === true) return undefined;
  const next = precedes === undefined ? undefined : rollout.services.get(precedes);
  return next !== undefined && getsNewTasks(rollout, next)
    ? `${precedes} gets new tasks`
    : undefined;
}

export function getsNewTasks(rollout: Rollout, wanted: StackService): boolean {
  const live = rollout.view.byName("service", wanted.spec.name);
  if (live?.spec.mode.type !== wanted.spec.mode.type) return true;
  return !needsSameTasks(specFor(rollout, wanted, live), live.spec);
}

/**
 * Whether the deployment replaces the task. A task can stay although its service changes, as when a
 * rollback comes before its replacement.
 */
export function replacesTask(rollout: Rollout, wanted: StackService, task: Task): boolean {
  const live = requireObject(rollout.view, "service", task.serviceId);
  const own = task.specVersion === live.previousSpecVersion ? live.previousSpec : undefined;
  const stays =
    own?.mode.type === wanted.spec.mode.type && needsSameTasks(specFor(rollout, wanted, live), own);
  return !stays && getsNewTasks(rollout, wanted);
}

/** Puts the ids of networks, secrets and configs into the spec. @throws ControlError `not-found` */
export function resolveReferences(
  view: View,
  { spec, networks, secrets, configs }: StackService,
): ServiceSpec {
  const find = (kind: MemberKind, name: string): string => {
    const object = view.byName(kind, name);
    if (object !== undefined) return object.id;
    throw new ControlError("not-found", `${kind} ${name} not found`);
  };
  const container = {
    ...spec.task.container,
    secrets: secrets.map((file) => ({ ...file, id: find("secret", file.name) })),
    configs: configs.map((file) => ({ ...file, id: find("config", file.name) })),
  };
  const ids = networks.map(({ name, ...rest }) => ({ ...rest, networkId: find("network", name) }));
  return { ...spec, task: { ...spec.task, container, networks: ids } };
}

/**
 * Takes published ports over from other services of the stack, as when a service is renamed. The
 * previous owner is updated or removed later anyway.
 */
function takePorts(context: WriteContext, spec: ServiceSpec): void {
  const { tx, rollout } = context;
  for (const port of spec.endpoint?.ports ?? []) {
    const key = portKey(port);
    for (const holder of [...tx.listBy("service", "port", key)]) {
      const { name, labels, endpoint } = holder.spec;
      const next = rollout.services.get(name)?.spec.endpoint?.ports ?? [];
      const keepsIt = next.some((other) => portKey(other) === key);
      if (labels[STACK_LABEL] !== rollout.name || keepsIt || endpoint === undefined) continue;
      const ports = endpoint.ports.filter((other) => portKey(other) !== key);
      updateStackService(context, holder, {
        spec: { ...holder.spec, endpoint: { ...endpoint, ports } },
      });
    }
  }
}
