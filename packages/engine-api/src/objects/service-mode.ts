import type { ServiceMode } from "@waggle/swarm-state";
import { EngineApiError } from "../errors.ts";
import { type Codec, convert } from "../json/codec.ts";
import { record, type RecordCodec, shown } from "../json/record.ts";
import { count, nullable, orElse } from "../json/values.ts";

interface Replicated {
  readonly replicas: number;
}

export const replicatedService: RecordCodec<Replicated> = record<Replicated>("ReplicatedService", {
  fields: { replicas: shown("Replicas", orElse(count, 1)) },
});

export const globalService: RecordCodec<object> = record<object>("GlobalService", { fields: {} });

interface ReplicatedJob {
  readonly maxConcurrent: number;
  /** Default: `maxConcurrent`. */
  readonly totalCompletions: number | undefined;
}

export const replicatedJob: RecordCodec<ReplicatedJob> = record<ReplicatedJob>("ReplicatedJob", {
  fields: {
    maxConcurrent: shown("MaxConcurrent", orElse(count, 1)),
    totalCompletions: shown("TotalCompletions", nullable(count)),
  },
});

export const globalJob: RecordCodec<object> = record<object>("GlobalJob", { fields: {} });

/** Docker has one field per mode. Exactly one is set, if only to an empty object. */
interface ModeFields {
  readonly replicated: Replicated | undefined;
  readonly global: object | undefined;
  readonly replicatedJob: ReplicatedJob | undefined;
  readonly globalJob: object | undefined;
}

export const modeFields: RecordCodec<ModeFields> = record<ModeFields>("ServiceMode", {
  fields: {
    replicated: shown("Replicated", nullable(replicatedService)),
    global: shown("Global", nullable(globalService)),
    replicatedJob: shown("ReplicatedJob", nullable(replicatedJob)),
    globalJob: shown("GlobalJob", nullable(globalJob)),
  },
});

const NONE: ModeFields = {
  replicated: undefined,
  global: undefined,
  replicatedJob: undefined,
  globalJob: undefined,
};

export const serviceMode: Codec<ServiceMode> = convert<ModeFields, ServiceMode>(modeFields, {
  read: ({ replicated, global, replicatedJob: job, globalJob: everywhere }) => {
    const given = [replicated, global, job, everywhere].filter((mode) => mode !== undefined);
    if (given.length > 1) throw new EngineApiError(400, "must specify only one service mode");
    if (global !== undefined) return { type: "global" };
    if (everywhere !== undefined) return { type: "global-job" };
    if (job === undefined) return { type: "replicated", replicas: replicated?.replicas ?? 1 };
    const { maxConcurrent, totalCompletions = maxConcurrent } = job;
    return { type: "replicated-job", maxConcurrent, totalCompletions };
  },
  write: (mode) => {
    switch (mode.type) {
      case "replicated":
        return { ...NONE, replicated: mode };
      case "global":
        return { ...NONE, global: {} };
      case "replicated-job":
        return { ...NONE, replicatedJob: mode };
      case "global-job":
        return { ...NONE, globalJob: {} };
    }
  },
});

export function isJob({ type }: ServiceMode): boolean {
  return type === "replicated-job" || type === "global-job";
}
