import type { View } from "@waggle/swarm-state";
import { createFailoverCache, type FailoverCache } from "../planner/failover/cache.ts";
import type { Finding, FindingCause } from "./explanation.ts";
import { FINDINGS_MAX, RELATED_OBJECTS_MAX } from "./limits.ts";

/** What explanations are computed from. */
export interface ExplainContext {
  /** The view of a forked state, which stays the same while the work yields. */
  readonly view: View;
  readonly nowMs: number;
  /** Await it in long loops, so that the event loop stays free. */
  readonly pause: () => Promise<void> | undefined;
  /** Present if many volumes are explained. */
  readonly failovers?: FailoverCache;
}

/** Creates a context in which the explanations of many objects share their work. */
export function createExplainContext(
  view: View,
  nowMs: number,
  pause: ExplainContext["pause"],
): ExplainContext {
  return { view, nowMs, pause, failovers: createFailoverCache(view) };
}

type FindingOptions = Partial<Pick<Finding, "details" | "advice" | "atMs" | "related">>;

export function info(cause: FindingCause, text: string, parts: FindingOptions = {}): Finding {
  const { details = [], advice = [], atMs } = parts;
  const related = new Map(parts.related?.map((object) => [object.id, object]));
  related.delete("");
  const first = [...related.values()].slice(0, RELATED_OBJECTS_MAX);
  return { cause, severity: "info", text, details, advice, atMs, related: first };
}

export function problem(cause: FindingCause, text: string, parts: FindingOptions = {}): Finding {
  return { ...info(cause, text, parts), severity: "problem" };
}

/** Causes that are usually the effect of another finding. */
const EFFECTS: ReadonlySet<FindingCause> = new Set(["deploying", "route"] as const);

/**
 * Sorts and limits findings: a failover in progress, then problems, with causes before their
 * effects, and gossip suspicions last.
 */
export function rankFindings(findings: readonly Finding[]): readonly Finding[] {
  const rank = ({ severity, cause }: Finding): number => {
    if (cause === "failing-over") return -1;
    if (severity === "problem") return EFFECTS.has(cause) ? 1 : 0;
    return cause === "node-votes" ? 4 : cause === "route" ? 3 : 2;
  };
  return findings.toSorted((a, b) => rank(a) - rank(b)).slice(0, FINDINGS_MAX);
}

/** A finding about a task, computed on demand. */
export interface LazyFinding {
  /**
   * Tasks of a service with the same key get the same finding, so it is computed for only one of
   * them.
   */
  readonly key: string;
  readonly explain: () => Finding | Promise<Finding>;
}

/** A finding with a stable identity for its alert, because its text contains changing figures. */
export interface TopicFinding {
  readonly topic: string;
  readonly finding: Finding;
  /** The thresholds that were crossed. Each further one gets a follow-up alert. */
  readonly causeCodes: readonly string[];
}
