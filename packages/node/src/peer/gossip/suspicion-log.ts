import type { MemberEvent } from "@waggle/gossip-swim";
import type { SwimDriver } from "@waggle/gossip-swim/driver";
import type { Suspicion } from "@waggle/swarm-manager";
import { SUSPICIONS_MAX } from "../limits.ts";

/** The recent suspicions of the gossip network, as this node saw them. */
export interface SuspicionLog {
  /** The open or last suspicion of a node. */
  readonly suspicionOf: (nodeId: string) => Suspicion | undefined;
  /** Newest first. */
  readonly suspicions: (max: number) => readonly Suspicion[];
}

const OUTCOMES: Partial<Record<MemberEvent["type"], Suspicion["outcome"]>> = {
  refuted: "refuted",
  failed: "failed",
  leave: "left",
};

/**
 * Records the driver's suspicions. Call it before others subscribe to the driver, so that they find
 * the suspicion of an event. `now` is Unix time.
 */
export function recordSuspicions(
  driver: Pick<SwimDriver, "subscribe" | "explain">,
  now: () => number,
): SuspicionLog {
  const log: Suspicion[] = [];
  const lastIndexOf = (id: string): number => log.findLastIndex(({ nodeId }) => nodeId === id);
  /** Confirmations cause no events, so they are read when they are needed. */
  const withAccusers = (suspicion: Suspicion): Suspicion => {
    if (suspicion.outcome !== "open") return suspicion;
    const accusers = driver.explain(suspicion.nodeId)?.accusers ?? [];
    return { ...suspicion, confirmedBy: accusers.filter((id) => id !== suspicion.suspectedBy) };
  };
  const begin = (nodeId: string, suspectedBy: string, reason: Suspicion["reason"]): void => {
    if (log.length === SUSPICIONS_MAX) log.shift();
    const open = { endedAtMs: undefined, outcome: "open", declaredBy: "" } as const;
    log.push({ nodeId, suspectedBy, confirmedBy: [], reason, startedAtMs: now(), ...open });
  };
  driver.subscribe((event) => {
    const { name } = event.member;
    if (event.type === "suspect") begin(name, event.by, event.reason);
    const outcome = OUTCOMES[event.type];
    if (outcome === undefined) return;
    // The news of a death can arrive without the suspicion before it.
    if (event.type === "failed" && log[lastIndexOf(name)]?.outcome !== "open") {
      begin(name, event.by, "accused");
    }
    const at = lastIndexOf(name);
    const open = log[at];
    if (open?.outcome !== "open") return;
    const declaredBy = event.type === "failed" ? event.by : "";
    log[at] = { ...withAccusers(open), endedAtMs: now(), outcome, declaredBy };
  });
  return {
    suspicionOf: (nodeId) => {
      const last = log[lastIndexOf(nodeId)];
      return last && withAccusers(last);
    },
    suspicions: (max) => log.toReversed().slice(0, max).map(withAccusers),
  };
}
