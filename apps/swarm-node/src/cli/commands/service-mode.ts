import type { ServiceModeJson } from "@waggle/client";
import { InvalidArgumentError } from "commander";

/** The modes, by their names in the docker command line. The default is one task. */
export const MODES = {
  replicated: { Replicated: {} },
  global: { Global: {} },
  "replicated-job": { ReplicatedJob: {} },
  "global-job": { GlobalJob: {} },
} as const satisfies Record<string, ServiceModeJson>;

/**
 * Changes how many tasks a service has.
 * @throws InvalidArgumentError for a number that the mode does not have.
 */
export function changedMode(
  mode: ServiceModeJson,
  change: { readonly replicas?: number; readonly maxConcurrent?: number },
): ServiceModeJson {
  if (mode.ReplicatedJob !== undefined) {
    const { TotalCompletions: total = 1, MaxConcurrent: most } = mode.ReplicatedJob;
    const { replicas = total, maxConcurrent = most ?? replicas } = change;
    return { ReplicatedJob: { MaxConcurrent: maxConcurrent, TotalCompletions: replicas } };
  }
  if (change.maxConcurrent !== undefined) {
    throw new InvalidArgumentError("--max-concurrent can only be used in mode replicated-job.");
  }
  if (isGlobal(mode)) {
    throw new InvalidArgumentError(
      `--replicas cannot be used in mode ${modeName(mode)}: it has a task on each node.`,
    );
  }
  return { Replicated: { Replicas: change.replicas } };
}

export function modeName(mode: ServiceModeJson): keyof typeof MODES {
  if (mode.ReplicatedJob !== undefined) return "replicated-job";
  if (mode.GlobalJob !== undefined) return "global-job";
  return mode.Global === undefined ? "replicated" : "global";
}

export function isGlobal(mode: ServiceModeJson): boolean {
  return modeName(mode).startsWith("global");
}
