import type {
  ContainerSpec,
  Service,
  ServiceSpec,
  TargetPort,
  Transaction,
  UpdateStatus,
  View,
} from "@waggle/swarm-state";
import { readRouteLabels, STACK_LABEL, targetPortsOf } from "@waggle/swarm-state/internal";
import {
  flag,
  integer,
  optional,
  record,
  serviceSchema,
  serviceSpecSchema,
} from "@waggle/swarm-state/schema";
import { ControlError, precondition } from "../../errors.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { hasSameChecks, hasSameSpec } from "../../planner/dirty-tasks.ts";
import { hostPortsOf } from "../../planner/task-predicates.ts";
import { readParameters, requestId } from "../../requests.ts";
import { requireObject, requireSpecSeen } from "../../require.ts";
import { allocateEndpoint, usesIngress } from "../../rules/endpoints/allocate.ts";
import { validatePortsFree, validateProtocols } from "../../rules/endpoints/validate.ts";
import {
  lacksOwnUser,
  withOwnUser,
  withOwnUserSetTo,
  writablePathsOf,
} from "../../rules/own-users.ts";
import { validateReferences } from "../../rules/references.ts";
import { refuseBypasses } from "../../rules/routes/bypasses.ts";
import { validateRoutes } from "../../rules/routes/validate.ts";
import { changedJobFields, newJobFields } from "../../rules/schedules/job-fields.ts";
import { isScheduled } from "../../rules/schedules/labels.ts";
import { validateTimes } from "../../rules/schedules/occurrences.ts";
import { claimVariables } from "../../rules/variables.ts";
import { requireCapacityForServices } from "../../rules/swarm-size.ts";
import type { CoreReads, CoreWrites } from "../api.ts";
import { validateFailover } from "../validate/failover.ts";
import type { ReadMethods, WriteMethods } from "../method.ts";
import { serviceView } from "../service-view.ts";
import { validateService } from "../validate/service.ts";
import { withValidTemplates } from "../validate/templates.ts";
import { validateGracePeriod, validateStopSignal } from "../validate/values.ts";
import { listServices } from "./list-services.ts";
import { requireIngress } from "./network.ts";
import { serviceWarnings } from "./service-warnings.ts";

interface ServiceUpdate {
  readonly id: string;
  /** The version that the caller read. Absent if the service was read in this transaction. */
  readonly version?: number;
  readonly spec: ServiceSpec;
  readonly rollback?: boolean | undefined;
  /** The stack whose deployment writes the service. */
  readonly stack?: string | undefined;
  readonly newId: () => string;
}

export const serviceReads: ReadMethods<
  Pick<CoreReads, "listServices" | "getService" | "getServiceWarnings">
> = {
  listServices,
  getService: (view, id) => serviceView(view, requireObject(view, "service", id)),
  getServiceWarnings: (view, id) => serviceWarnings(view, requireObject(view, "service", id).spec),
};

/**
 * The writes for services. Checks that depend on the state run in the transaction, so that the
 * state cannot change in between.
 */
export const serviceWrites: WriteMethods<
  Pick<CoreWrites, "createService" | "updateService" | "removeService">
> = {
  createService: {
    request: record<Parameters<CoreWrites["createService"]>[0]>({ spec: serviceSpecSchema }),
    answer: serviceSchema,
    run: async ({ store, newId, nextTime }, request) => {
      const spec = validSpec(request.spec);
      validateTimes(spec, nextTime);
      const id = newId();
      await store.update((tx) => {
        requireCapacityForServices(tx, [spec.name]);
        writeNewService(tx, { id, spec: withOwnUser(tx, spec, undefined), newId });
      });
      return requireObject(store.view(), "service", id);
    },
  },
  updateService: {
    request: record<Parameters<CoreWrites["updateService"]>[0]>({
      id: requestId,
      version: integer(),
      spec: serviceSpecSchema,
      rollback: optional(flag),
    }),
    answer: serviceSchema,
    run: async ({ store, newId, nextTime }, request) => {
      const { id } = request;
      if (request.rollback !== true) validateTimes(request.spec, nextTime);
      await store.update((tx) => writeServiceUpdate(tx, { ...request, newId }));
      return requireObject(store.view(), "service", id);
    },
  },
  removeService: {
    request: record<Parameters<CoreWrites["removeService"]>[0]>({ id: requestId }),
    run: ({ store }, { id }) =>
      store.update((tx) => {
        requireObject(tx, "service", id);
        tx.delete("service", id);
      }),
  },
};

/**
 * Checks and normalises a spec, so that equal specs compare equal.
 * @throws ControlError `invalid-argument`
 */
export function validSpec(spec: ServiceSpec): ServiceSpec {
  validateService(spec);
  return readParameters(serviceSpecSchema, "spec", spec);
}

/** Creates a service in the transaction. `spec` must come from {@link validSpec}. */
export function writeNewService(
  tx: Transaction,
  { id, spec, newId, stack }: Pick<ServiceUpdate, "id" | "spec" | "newId" | "stack">,
): void {
  if (tx.byName("service", spec.name) !== undefined) {
    throw new ControlError(
      "already-exists",
      `name conflicts with an existing object: service ${spec.name} already exists`,
    );
  }
  validateStopping(spec.task.container, undefined);
  validateFailover(tx, { id, spec, stack });
  validateReferences(tx, spec.task);
  validateProtocols(spec.endpoint, undefined);
  validatePortsFree(tx, spec.endpoint, undefined);
  validateRoutes(tx, spec, { serviceId: id, stack });
  // A deployment was checked as a whole, unless it is a rollback, which must not be refused.
  if (stack === undefined) refuseBypasses(spec);
  claimVariables(tx, spec.labels[STACK_LABEL] ?? "");
  tx.create<Service>({
    kind: "service",
    id,
    spec: withValidTemplates(spec, undefined),
    specVersion: 1,
    previousSpec: undefined,
    previousSpecVersion: undefined,
    updateStatus: undefined,
    endpoint: allocateEndpoint(tx, {
      serviceId: id,
      spec,
      before: undefined,
      ingress: () => requireIngress(tx, newId),
      isolates: true,
    }),
    ...(isJob(spec) && newJobFields(tx, spec)),
  });
}

/**
 * Validates the stop signal and grace period. Releases before 0.1.0 stored any value, so a service
 * with an invalid one can still be changed in other ways.
 */
function validateStopping(
  { stopSignal, stopGracePeriodMs }: ContainerSpec,
  before: ContainerSpec | undefined,
): void {
  if (stopSignal !== before?.stopSignal) validateStopSignal(stopSignal);
  if (stopGracePeriodMs !== before?.stopGracePeriodMs) validateGracePeriod(stopGracePeriodMs);
}

export function isJob({ mode }: ServiceSpec): boolean {
  return mode.type === "replicated-job" || mode.type === "global-job";
}

/** Whether writing the spec can start a run. A job with a schedule waits for its time. */
export function runsImmediately(spec: ServiceSpec): boolean {
  return isJob(spec) && !isScheduled(spec);
}

export function writeServiceUpdate(
  tx: Transaction,
  { id, version, newId, ...request }: ServiceUpdate,
): void {
  const service = requireObject(tx, "service", id);
  const isRollback = request.rollback === true;
  const wanted = isRollback ? requirePreviousSpec(service) : request.spec;
  if (wanted.mode.type !== service.spec.mode.type) {
    throw new ControlError("unimplemented", "service mode change is not allowed");
  }
  const stored = isRollback ? wanted : service.spec;
  const valid = withValidTemplates(validSpec(wanted), stored);
  // A rollback and a revision have their users already.
  const isDecided = isRollback || request.stack !== undefined;
  const spec = isDecided ? valid : withUserAfterUpdate(tx, valid, service.spec);
  if (version !== undefined) requireSpecSeen(service, version);
  if (spec.name !== service.spec.name) {
    throw new ControlError("unimplemented", "renaming services is not supported");
  }
  validateStopping(spec.task.container, service.spec.task.container);
  validateFailover(tx, { id, spec, stack: request.stack });
  validateReferences(tx, spec.task);
  validateProtocols(spec.endpoint, stored.endpoint);
  validatePortsFree(tx, spec.endpoint, id);
  validateRoutes(tx, spec, { serviceId: id, stack: request.stack });
  if (request.stack === undefined) refuseBypasses(spec, stored);
  const sameTasks = needsSameTasks(spec, service.spec);
  tx.update({
    ...service,
    spec,
    specVersion: sameTasks ? service.specVersion : service.specVersion + 1,
    ...previousOf(service, spec, sameTasks),
    isSpecRepeated: deepEqual(spec, service.spec) || undefined,
    updateStatus:
      isRollback && service.jobStatus === undefined ? rollbackStarted(tx.nowMs) : undefined,
    endpoint: allocateEndpoint(tx, {
      serviceId: id,
      spec,
      before: service.endpoint,
      ingress: () => requireIngress(tx, newId),
      isolates: !sameTasks || request.stack !== undefined,
    }),
    ...changedJobFields(tx, service, spec, sameTasks),
  });
}

/**
 * A process gets a user of its own only with an update that replaces its tasks anyway. If it may
 * have written files as its old user, the update must be forced.
 */
function withUserAfterUpdate(view: View, spec: ServiceSpec, live: ServiceSpec): ServiceSpec {
  const { container, forceUpdate } = live.task;
  const next = withOwnUser(view, spec, live, container.ownUser);
  if (!lacksOwnUser(container)) return next;
  const kept = withOwnUserSetTo(spec, undefined);
  const mayLoseFiles =
    writablePathsOf(container).length > 0 && spec.task.forceUpdate === forceUpdate;
  return mayLoseFiles || needsSameTasks(kept, live) ? kept : next;
}

/**
 * What a later rollback restores: the current spec, as in Docker, with two exceptions. An update
 * without any change, such as one that continues a paused update, does not replace the previous
 * spec. And while tasks are being replaced, a change of something else, such as the number of
 * replicas, does not replace the previous task spec. So if the update fails, the rollback leads
 * back to the tasks before it.
 */
function previousOf(
  service: Service,
  spec: ServiceSpec,
  sameTasks: boolean,
): Pick<Service, "previousSpec" | "previousSpecVersion"> {
  const { previousSpec, previousSpecVersion, specVersion, updateStatus } = service;
  if (previousSpec !== undefined && deepEqual(spec, service.spec)) {
    return { previousSpec, previousSpecVersion };
  }
  const { state } = updateStatus ?? {};
  const isUpdating = state === "updating" || state === "paused";
  // If the route checks have changed, keep the previous labels too: the previous tasks may not pass
  // the new checks.
  const { labels } = previousSpec && !hasSameChecks(spec, previousSpec) ? previousSpec : spec;
  return sameTasks && isUpdating && previousSpec !== undefined
    ? { previousSpec: { ...spec, labels, task: previousSpec.task }, previousSpecVersion }
    : { previousSpec: service.spec, previousSpecVersion: specVersion };
}

/** The spec for a rollback. As in Docker, the current spec then becomes the previous one. */
function requirePreviousSpec({ id, previousSpec }: Service): ServiceSpec {
  if (previousSpec !== undefined) return previousSpec;
  throw precondition(`service ${id} does not have a previous spec`);
}

/**
 * The status of a rollback that has just started. With it, the updater uses the settings for
 * rollbacks.
 */
function rollbackStarted(nowMs: number): UpdateStatus {
  return {
    state: "rollback-started",
    startedAtMs: nowMs,
    completedAtMs: undefined,
    message: "manually requested rollback",
  };
}

/** Whether tasks of one spec need not be replaced for the other one. */
export function needsSameTasks(a: ServiceSpec, b: ServiceSpec): boolean {
  return (
    hasSameSpec(a.task, b.task) &&
    hasSameChecks(a, b) &&
    deepEqual(hostPortsOf(a), hostPortsOf(b)) &&
    usesIngress(a) === usesIngress(b) &&
    deepEqual(portsOf(a), portsOf(b))
  );
}

function portsOf({ task, endpoint, labels }: ServiceSpec): readonly TargetPort[] {
  return targetPortsOf(task, endpoint, readRouteLabels(labels).routes);
}
