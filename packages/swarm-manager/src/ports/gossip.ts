/** A node's state in the gossip network. `unknown`: gossip has never seen the node. */
export type GossipState = "alive" | "suspect" | "dead" | "left" | "unknown";

/** A suspicion that a node has failed, as this node saw it. Times are Unix milliseconds. */
export interface Suspicion {
  readonly nodeId: string;
  /** The node that suspected it first. Empty if it is unknown. */
  readonly suspectedBy: string;
  /** Nodes that suspected it too. Gossip records only the first few. */
  readonly confirmedBy: readonly string[];
  /**
   * How this node learned of it. `no-answer`: its own probe failed. `reported`: its application
   * reported the failure. `accused`: from another node. `exchanged`: from an exchange of member
   * lists.
   */
  readonly reason: "no-answer" | "reported" | "accused" | "exchanged";
  readonly startedAtMs: number;
  readonly endedAtMs: number | undefined;
  /**
   * `refuted`: the node responded. `failed`: it was declared dead. `left`: it announced that it
   * leaves.
   */
  readonly outcome: "open" | "refuted" | "failed" | "left";
  /** The node that declared it dead. Empty for other outcomes. */
  readonly declaredBy: string;
}

/**
 * How long this node has received no gossip from any other. It is then cut off, stalled, or alone.
 */
export interface GossipSilence {
  /** Time since the last packet. */
  readonly currentMs: number;
  /** Time since a packet last ended a silence of 2 s or more. `Infinity` if there was none. */
  readonly endedAgoMs: number;
  /**
   * The same for a silence of 10 s or more. Shorter ones recur among slow nodes. Default:
   * `endedAgoMs`.
   */
  readonly longEndedAgoMs?: number;
}

/** What a connection to a node's port shows. `open`: it is accepted. `closed`: it is refused. */
export type PortState = "open" | "closed" | "unreachable";

/** The gossip network as the node monitor needs it. */
export interface GossipPort {
  stateOf(nodeId: string): GossipState;
  /**
   * Calls `listener` with the id of each node whose state changes. Returns an unsubscribe function.
   */
  subscribe(listener: (nodeId: string) => void): () => void;
  /** Probes the node immediately. The result arrives as a state change. */
  probeNow(nodeId: string): void;
  /**
   * Connects to the node's port, which tells a slow node from one that has crashed or is gone. Must
   * not reject. Default: only the end of its session shows that.
   */
  probePort?(nodeId: string): Promise<PortState>;
  /** The open or last suspicion of the node. Default: none is known. */
  suspicionOf?(nodeId: string): Suspicion | undefined;
  /**
   * How many times longer than usual the node may need to respond, because it or this node is short
   * of CPU. Default 1.
   */
  slowdown?(nodeId: string): number;
  /** Reports how long no gossip has arrived. Default: this node is never cut off. */
  silence?(): GossipSilence;
}
