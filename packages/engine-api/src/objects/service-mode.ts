import type { ServiceMode } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { type Codec, convert } from "../json/codec.ts";
import { record, shown } from "../json/record.ts";
import { count, nullable, orElse, wrapped } from "../json/values.ts";

const replicatedService = wrapped("ReplicatedService", shown("Replicas", orElse(count, 1)));

const replicatedJob = record("ReplicatedJob", {
  fields: {
    maxConcurrent: shown("MaxConcurrent", orElse(count, 1)),
    totalCompletions: shown("TotalCompletions", nullable(count)),
  },
});

/** Docker has one field per mode. Exactly one is set, if only to an empty object. */
const modeFields = record("ServiceMode", {
  fields: {
    replicas: shown("Replicated", nullable(replicatedService)),
    global: shown("Global", nullable(record<object>("GlobalService", { fields: {} }))),
    job: shown("ReplicatedJob", nullable(replicatedJob)),
    globalJob: shown("GlobalJob", nullable(record<object>("GlobalJob", { fields: {} }))),
  },
});

export const serviceMode: Codec<ServiceMode> = convert(modeFields, {
  read: (given): ServiceMode => {
    if (Object.keys(given).length > 1)
      throw new EngineApiError(400, "must specify only one service mode");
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

export function isJob({ type }: ServiceMode): boolean {
  return type === "replicated-job" || type === "global-job";
}
