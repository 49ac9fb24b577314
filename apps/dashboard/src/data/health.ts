import { computed } from "@preact/signals";
import type { StatusJson } from "@waggle/client";
import type { ServiceRow, StackRow } from "@waggle/node/internal/dashboard";
import { compareNames, formatNumber } from "../format.ts";
import { isCrashing, isJob, replicasOf, sortedServices, stacks, tasksByService } from "./swarm.ts";

export type Tone = "bad" | "warn" | "busy" | "good" | "";

export interface Health {
  readonly tone: Tone;
  readonly text: string;
}

/** The services with the same stack label. The name is empty for those without one. */
export interface Application {
  readonly name: string;
  readonly services: readonly ServiceRow[];
  /** Absent if it has no revisions, as after `docker stack deploy`. */
  readonly stack?: StackRow | undefined;
}

/** All applications, sorted by name. */
export const applications = computed<readonly Application[]>(() => {
  const all = new Map<string, Application & { readonly services: ServiceRow[] }>();
  for (const stack of stacks.value.values()) {
    all.set(stack.name, { name: stack.name, services: [], stack });
  }
  for (const service of sortedServices.value) {
    const application = all.get(service.stack) ?? { name: service.stack, services: [] };
    application.services.push(service);
    all.set(service.stack, application);
  }
  return [...all.values()].sort(
    (a, b) => Number(a.name === "") - Number(b.name === "") || compareNames(a.name, b.name),
  );
});

export function healthOfService(service: ServiceRow): Health {
  const crashes = tasksByService.list(service.id).some(isCrashing);
  const { running, wanted } = replicasOf(service);
  if (service.outcome === "failed" && isLeftByRollback(service)) {
    return { tone: "", text: "rolled back" };
  }
  if (service.outcome !== undefined) {
    return { tone: service.outcome === "failed" ? "bad" : "", text: service.outcome };
  }
  if (isJob(service)) {
    if (crashes) return { tone: "bad", text: "restarting" };
    return wanted === 0
      ? { tone: "", text: "idle" }
      : { tone: "busy", text: running > 0 ? "running" : "starting" };
  }
  const text = `${formatNumber(running)} of ${formatNumber(wanted)}`;
  if (wanted === 0) return { tone: "", text };
  if (running === 0) return { tone: "bad", text };
  const isPaused = service.update?.state.endsWith("paused") === true;
  return { tone: running < wanted || crashes || isPaused ? "warn" : "good", text };
}

/**
 * Whether a job is left over from a rolled-back revision. A rollback runs no jobs, so the job's
 * outcome is outdated.
 */
function isLeftByRollback({ stack, isScheduled, createdAtMs }: ServiceRow): boolean {
  const { revision } = [...stacks.value.values()].find(({ name }) => name === stack) ?? {};
  return revision?.rollbackTo !== undefined && !isScheduled && createdAtMs <= revision.createdAtMs;
}

export function healthOfApplication({ services, stack }: Application): Health {
  const state = stack?.revision.state;
  if (state === "deploying") return { tone: "busy", text: "deploying" };
  if (state === "failed") return { tone: "bad", text: "deployment failed" };
  // A failed job does not stop the application.
  const tones = services.map((service) => {
    const { tone } = healthOfService(service);
    return tone === "bad" && isJob(service) ? "warn" : tone;
  });
  if (tones.includes("bad")) return { tone: "bad", text: "failing" };
  if (tones.includes("warn")) return { tone: "warn", text: "degraded" };
  return tones.some((tone) => tone !== "")
    ? { tone: "good", text: "healthy" }
    : { tone: "", text: "idle" };
}

/** A stack whose tasks run is healthy only if the status has nothing to say about it. */
export function withConcerns(health: Health, stack: string, known: StatusJson | undefined): Health {
  if (health.tone !== "good") return health;
  const { Problems: problems = [], Risks: risks = [] } = known ?? {};
  if (problems.some(({ Stack }) => Stack === stack)) return { tone: "warn", text: "has problems" };
  const isAtRisk =
    problems.some(({ Stack }) => Stack === undefined) || risks.some(({ Stack }) => Stack === stack);
  if (isAtRisk) return { tone: "warn", text: "at risk" };
  const isSafe = known?.Complete === true && risks.every(({ Stack }) => Stack !== undefined);
  return isSafe ? health : { tone: "good", text: "running" };
}

/** Puts what needs attention first, and keeps the order of the rest. */
export function worstFirst<T>(items: readonly T[], healthOf: (item: T) => Health): T[] {
  const rankOf = (item: T): number => ["warn", "bad"].indexOf(healthOf(item).tone);
  return items
    .map((item) => ({ item, rank: rankOf(item) }))
    .sort((a, b) => b.rank - a.rank)
    .map(({ item }) => item);
}
