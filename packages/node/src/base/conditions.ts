import type { NodeCondition } from "@waggle/swarm-state";
import type { Logger } from "./logger.ts";

/** The problems that the parts of this node have now. The agent reports them to the managers. */
export interface Conditions {
  /**
   * Replaces the conditions of one component. An empty list means that the component is healthy.
   */
  set(source: string, conditions: readonly NodeCondition[]): void;
  all(): readonly NodeCondition[];
  /** Sets the callback for changes, replacing any previous one. */
  reportWith(report: () => void): void;
}

export function createConditions(logger: Logger): Conditions {
  const bySource = new Map<string, readonly NodeCondition[]>();
  let onChange: (() => void) | undefined;
  return {
    set: (source, conditions) => {
      const before = bySource.get(source) ?? [];
      const [begun, ended] = [without(conditions, before), without(before, conditions)];
      if (begun.length === 0 && ended.length === 0) return;
      bySource.set(source, conditions);
      for (const condition of ended) logger.info("a problem of this node ended", { condition });
      for (const condition of begun) logger.warn("this node has a problem", { condition });
      onChange?.();
    },
    all: () => [...bySource.values()].flat(),
    reportWith: (report) => {
      onChange = report;
    },
  };
}

function without(all: readonly NodeCondition[], others: readonly NodeCondition[]): NodeCondition[] {
  const keyOf = ({ kind, subject = "", message }: NodeCondition): string =>
    `${kind} ${subject} ${message}`;
  const known = new Set(others.map(keyOf));
  return all.filter((condition) => !known.has(keyOf(condition)));
}
