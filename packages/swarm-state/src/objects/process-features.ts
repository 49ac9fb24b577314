import type { ContainerSpec } from "./container-spec.ts";
import { executorFor } from "./executors.ts";

/**
 * What only some nodes can do for a task that is a process. A node lists these in `engine.features` of its description.
 *
 * - `process-files`: secrets and configs.
 * - `process-mounts`: bind and tmpfs mounts, hosts and DNS settings.
 * - `process-ulimits`: ulimits.
 * - `process-oom-score`: the adjustment of the OOM score.
 * - `process-privileges`: groups, capabilities and `no-new-privileges`.
 * - `process-hostname`: a host name of its own. No task needs it: on other nodes, it gets only the variable `HOSTNAME`.
 */
export type ProcessFeature =
  | "process-files"
  | "process-mounts"
  | "process-ulimits"
  | "process-oom-score"
  | "process-privileges"
  | "process-hostname";

const FIELDS: readonly (readonly [keyof ContainerSpec, ProcessFeature])[] = [
  ["secrets", "process-files"],
  ["configs", "process-files"],
  ["mounts", "process-mounts"],
  ["hosts", "process-mounts"],
  ["dns", "process-mounts"],
  ["ulimits", "process-ulimits"],
  ["oomScoreAdjust", "process-oom-score"],
  ["groups", "process-privileges"],
  ["capabilityAdd", "process-privileges"],
  ["capabilityDrop", "process-privileges"],
  ["privileges", "process-privileges"],
];

/** The features that a task with this spec needs from its node. Empty for containers. */
export function processFeaturesOf(container: ContainerSpec): readonly ProcessFeature[] {
  return [...new Set(fieldsWithFeatures(container).map(([, feature]) => feature))];
}

/** The first field that needs a feature, if any. */
export function firstFieldWithFeature(container: ContainerSpec): string | undefined {
  return fieldsWithFeatures(container)[0]?.[0];
}

function fieldsWithFeatures(container: ContainerSpec): typeof FIELDS {
  if (executorFor(container.image) !== "process") return [];
  return FIELDS.filter(([field]) => container[field] !== undefined);
}
