import type {
  GenericResource,
  ResourceAmounts,
  RestartPolicy,
  TaskSpec,
} from "@waggle/swarm-state";
import { invalid } from "../../errors.ts";
import { parseConstraint } from "../../planner/constraints.ts";
import { MEMORY_BYTES_MIN, NANO_CPUS_MIN, SERVICE_ALIASES_MAX } from "../limits.ts";
import { validateContainer } from "./container.ts";
import { validateAliases, validateDuration } from "./values.ts";

const CONSTRAINT_KEY = /^[a-z_][a-z0-9\-_.]+$/i;

/** Validates a task spec. @throws ControlError `invalid-argument` with Docker's text. */
export function validateTask(task: TaskSpec): void {
  validateResources(task.limits);
  validateResources(task.reservations);
  validateGeneric(task.reservations.generic);
  validateRestart(task.restart);
  const unparsed = task.placement.constraints.find((text) => parseConstraint(text) === undefined);
  if (unparsed !== undefined) throw invalid(constraintError(unparsed));
  if (task.placement.maxReplicasPerNode < 0) {
    throw invalid("TaskSpec: max-replicas-per-node cannot be negative");
  }
  validateContainer(task.container);
  const aliases = (task.networks ?? []).flatMap((network) => network.aliases);
  if (aliases.length > SERVICE_ALIASES_MAX) {
    throw invalid(`a service can have at most ${SERVICE_ALIASES_MAX} aliases`);
  }
  validateAliases(aliases);
}

function validateResources(amounts: ResourceAmounts): void {
  const { nanoCpus, memoryBytes } = amounts;
  if (nanoCpus !== 0 && nanoCpus < NANO_CPUS_MIN) {
    throw invalid(`invalid cpu value ${formatLikeGo(nanoCpus / 1e9)}: Must be at least 0.001`);
  }
  if (memoryBytes !== 0 && memoryBytes < MEMORY_BYTES_MIN) {
    throw invalid(`invalid memory value ${memoryBytes}: Must be at least 4MiB`);
  }
}

function validateGeneric(resources: readonly GenericResource[] = []): void {
  const kinds = new Set<string>();
  for (const { kind, count } of resources) {
    if (count === 0) throw invalid(`invalid generic resource ${kind}=0: reserve at least one unit`);
    if (kinds.has(kind)) throw invalid(`generic resource ${kind} is reserved twice`);
    kinds.add(kind);
  }
}

/**
 * Formats a number like Go's %g, for Docker's error text: exponents below 0.0001, with two digits.
 */
function formatLikeGo(value: number): string {
  if (value === 0 || Math.abs(value) >= 1e-4) return String(value);
  return value.toExponential().replace(/e-(\d)$/, "e-0$1");
}

function validateRestart(restart: RestartPolicy): void {
  validateDuration("restart-delay", restart.delayMs);
  validateDuration("restart-window", restart.windowMs);
  if (restart.maxAttempts < 0) throw invalid("TaskSpec: restart-max-attempts cannot be negative");
}

/** Why the scheduler cannot parse a constraint, in Docker's words. */
function constraintError(text: string): string {
  const at = text.search(/[=!]=/);
  if (at < 0) return "constraint expected one operator from ==, !=";
  const name = text.slice(0, at).trim();
  if (!CONSTRAINT_KEY.test(name)) return `key '${name}' is invalid`;
  return `value '${text.slice(at + 2).trim()}' is invalid`;
}
