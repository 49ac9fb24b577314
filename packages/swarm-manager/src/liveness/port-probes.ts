import type { Clock } from "../clock.ts";
import type { GossipPort } from "../ports/gossip.ts";
import type { NodeFacts } from "./decide.ts";
import { PROBE_AFTER_SILENCE_MS } from "./limits.ts";
import type { NodeRecord } from "./node-record.ts";

/** The time between two probes of a node that is late, or of any while the swarm is recovering. */
const PROBE_INTERVAL_MS = 5_000;

interface PortProbesOptions {
  readonly clock: Clock;
  readonly gossip: GossipPort;
  readonly records: ReadonlyMap<string, NodeRecord>;
  readonly isRecovering: () => boolean;
  readonly hasSessionsOfOthers: (nodeId: string) => boolean;
  readonly onChanged: (nodeId: string) => void;
}

/**
 * Connects to the ports of missing nodes. A node's kernel answers that however slow its process is,
 * so it tells a slow node from one that has crashed or is gone.
 */
export class PortProbes {
  readonly #options: PortProbesOptions;

  constructor(options: PortProbesOptions) {
    this.#options = options;
  }

  get isSupported(): boolean {
    return this.#options.gossip.probePort !== undefined;
  }

  /** Probes the node if it is missing. Call it with each check of the node. */
  async update(nodeId: string, facts: NodeFacts): Promise<void> {
    const { clock, gossip, records, isRecovering, onChanged } = this.#options;
    const record = records.get(nodeId);
    if (record === undefined || !this.#isDue(nodeId, record, facts)) return;
    const { port } = record;
    port.isPending = true;
    port.askedAtMs = clock.now();
    const state = (await gossip.probePort?.(nodeId)) ?? "unreachable";
    // The node may have returned meanwhile, or this leadership has ended.
    if (records.get(nodeId)?.port !== port) return;
    // Gossip is slow during a recovery, and the monitor asks it about no silent node.
    if (state !== "open" && isRecovering() && gossip.stateOf(nodeId) === "alive") {
      gossip.probeNow(nodeId);
    }
    const hasChanged = port.state !== state;
    port.state = state;
    if (hasChanged) onChanged(nodeId);
    port.isPending = false;
  }

  #isDue(nodeId: string, { port, overdueSinceMs }: NodeRecord, facts: NodeFacts): boolean {
    const { clock, isRecovering, hasSessionsOfOthers } = this.#options;
    const { state, gossip, sessionOpen, sessionSilentMs = 0 } = facts;
    if (state !== "ready" && state !== "unknown") return false;
    if (port.isPending || port.state === "closed") return false;
    const isRecent = clock.now() - port.askedAtMs < PROBE_INTERVAL_MS;
    if (isRecovering() && isRecent) return false;
    // A manager may have its session with itself, and nothing reports that end.
    if (gossip !== "alive" && (!sessionOpen || hasSessionsOfOthers(nodeId))) return true;
    const isOverdue = isRecovering() && overdueSinceMs !== undefined;
    return !isRecent && (isOverdue || sessionSilentMs >= PROBE_AFTER_SILENCE_MS);
  }
}
