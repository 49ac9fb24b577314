import type { StoredServiceSpecJson } from "@waggle/client";
import {
  DEFAULT_UPDATE_CONFIG,
  type RestartPolicy,
  type ServiceSpec,
  type UpdateConfig,
} from "@waggle/swarm-state";
import type { ServiceMode } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { type Codec, convert } from "../json/codec.ts";
import { field, record, alwaysWritten } from "../json/record.ts";
import {
  count,
  duration,
  float,
  nullable,
  withDefault,
  withHiddenDefault,
  text,
  textMap,
  enumeration,
  wrapped,
} from "../json/values.ts";
import { endpointSpec } from "./endpoint-spec.ts";
import { networkAttachments, taskSpec } from "./task-spec.ts";

const replicatedService = wrapped(
  "ReplicatedService",
  alwaysWritten("Replicas", withDefault(count, 1)),
);

const replicatedJob = record("ReplicatedJob", {
  fields: {
    maxConcurrent: alwaysWritten("MaxConcurrent", withDefault(count, 1)),
    totalCompletions: alwaysWritten("TotalCompletions", nullable(count)),
  },
});

/** Docker has one field per mode. Exactly one is set, if only to an empty object. */
const modeFields = record("ServiceMode", {
  fields: {
    replicas: alwaysWritten("Replicated", nullable(replicatedService)),
    global: alwaysWritten("Global", nullable(record<object>("GlobalService", { fields: {} }))),
    job: alwaysWritten("ReplicatedJob", nullable(replicatedJob)),
    globalJob: alwaysWritten("GlobalJob", nullable(record<object>("GlobalJob", { fields: {} }))),
  },
});

const serviceMode: Codec<ServiceMode> = convert(modeFields, {
  read: (given): ServiceMode => {
    if (Object.keys(given).length > 1) {
      throw new EngineApiError(400, "must specify only one service mode");
    }
    if (given.global !== undefined) return { type: "global" };
    if (given.globalJob !== undefined) return { type: "global-job" };
    if (given.job === undefined) return { type: "replicated", replicas: given.replicas ?? 1 };
    const { maxConcurrent, totalCompletions = maxConcurrent } = given.job;
    return { type: "replicated-job", maxConcurrent, totalCompletions };
  },
  write: (mode) => ({
    replicas: mode.type === "replicated" ? mode.replicas : undefined,
    global: mode.type === "global" ? {} : undefined,
    job: mode.type === "replicated-job" ? mode : undefined,
    globalJob: mode.type === "global-job" ? {} : undefined,
  }),
});

function isJob({ type }: ServiceMode): boolean {
  return type === "replicated-job" || type === "global-job";
}

/** Go omits a zero here, so zero means the default. */
const monitor: Codec<number> = {
  read: (json, path) => duration.read(json, path) || DEFAULT_UPDATE_CONFIG.monitorMs,
  write: withHiddenDefault(duration, DEFAULT_UPDATE_CONFIG.monitorMs).write,
};

const unrecognized = (name: string) => (given: string) => `unrecognized update ${name} ${given}`;
const action = enumeration(
  unrecognized("failure action"),
  ["pause", "continue", "rollback"],
  "pause",
);

const updateFields = record<UpdateConfig>("UpdateConfig", {
  fields: {
    parallelism: alwaysWritten("Parallelism", count),
    delayMs: field("Delay", duration),
    failureAction: field("FailureAction", action),
    monitorMs: field("Monitor", monitor),
    maxFailureRatio: alwaysWritten("MaxFailureRatio", float),
    order: field(
      "Order",
      enumeration(unrecognized("order"), ["stop-first", "start-first"], "stop-first"),
    ),
  },
});

/** The update settings of a service, which may be absent. */
const updateConfig: Codec<UpdateConfig | undefined> = {
  read: nullable(updateFields).read,
  write: (config, style) =>
    config === undefined && !style.insertDefaults
      ? undefined
      : updateFields.write(config ?? DEFAULT_UPDATE_CONFIG, style),
};

/** A service spec with Docker's structure. */
const serviceFields = record("ServiceSpec", {
  fields: {
    name: field("Name", text),
    labels: alwaysWritten("Labels", textMap),
    task: alwaysWritten("TaskTemplate", taskSpec),
    mode: alwaysWritten("Mode", serviceMode),
    update: field("UpdateConfig", updateConfig),
    rollback: field("RollbackConfig", updateConfig),
    // Old clients put the networks here instead of into the task. As in Docker, those of the task
    // come first.
    networks: field("Networks", networkAttachments),
    endpoint: field("EndpointSpec", nullable(endpointSpec)),
  },
});

/** The networks of a parsed spec may be names; `resolveNetworks` replaces them by ids. */
export const serviceSpec: Codec<ServiceSpec, StoredServiceSpecJson> = {
  read: (json, path, ignored) => {
    const { networks, task, ...rest } = serviceFields.read(json, path, ignored);
    const all = task.networks ?? networks ?? [];
    const restart = isJob(rest.mode) ? restartOfJob(task.restart) : task.restart;
    return { ...rest, task: { ...task, restart, ...(all.length > 0 && { networks: all }) } };
  },
  write: (spec, style) => {
    const written = serviceFields.write(
      { ...spec, networks: undefined },
      style,
    ) as StoredServiceSpecJson;
    // Jobs have no update settings, not even by default.
    return isJob(spec.mode)
      ? { ...written, UpdateConfig: undefined, RollbackConfig: undefined }
      : written;
  },
};

/**
 * Docker's clients send `any` if the user sets only another field. For jobs, Docker means
 * `on-failure` by that.
 */
function restartOfJob(restart: RestartPolicy): RestartPolicy {
  return restart.condition === "any" ? { ...restart, condition: "on-failure" } : restart;
}
