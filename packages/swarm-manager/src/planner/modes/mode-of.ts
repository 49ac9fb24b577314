import type { Service, ServiceMode } from "@waggle/swarm-state";
import { globalJobMode, globalMode } from "./global.ts";
import type { Mode } from "./mode.ts";
import { replicatedJobMode } from "./replicated-job.ts";
import { replicatedMode } from "./replicated.ts";
import { withScheduleRules } from "./scheduled.ts";

const MODES: Readonly<Record<ServiceMode["type"], Mode>> = {
  replicated: replicatedMode,
  global: globalMode,
  "replicated-job": replicatedJobMode,
  "global-job": globalJobMode,
};

/** Returns the rules of the service's mode. */
export function modeOf({ spec, schedule }: Service): Mode {
  const mode = MODES[spec.mode.type];
  return schedule === undefined ? mode : withScheduleRules(mode);
}
