/** Protocol parameters. Use the same values on all nodes; correctness does not depend on it. */
export interface SwimConfig {
  /** Time between probes; each interval probes one member. */
  readonly probeIntervalMs: number;
  /**
   * How long to wait for the ack of a direct ping before asking other members. Less than
   * `probeIntervalMs`.
   */
  readonly probeTimeoutMs: number;
  /** Number of other members that ping a member after its direct ping failed. 0 disables it. */
  readonly indirectProbes: number;
  /** Whether to also try a TCP stream after a direct ping failed. */
  readonly streamProbe: boolean;
  /**
   * Whether each node also probes its successor on a ring of all members in every interval. Then
   * every member is probed in each interval; with random probes, a member can go unprobed for
   * several.
   */
  readonly neighbourProbe: boolean;
  /**
   * While no member is suspect, the round-robin probe runs only once in this many intervals. The
   * other intervals probe only the ring successor, so this requires `neighbourProbe`. Default 1.
   */
  readonly restingProbeRounds?: number;
  /**
   * Cluster size from which probes, state exchanges and reconnection attempts run only every second
   * interval. Each doubling of the size adds one more interval. Timeouts are unchanged. Default:
   * never.
   */
  readonly rareProbesFrom?: number;
  /**
   * Cluster size from which the ack timeout doubles for members that are not suspect. Each doubling
   * of the size adds the base timeout again. A false suspicion ends in a broadcast, so its cost
   * grows with the cluster. Does not apply to `probeNow`. Default: never.
   */
  readonly patientProbesFrom?: number;
  /** Whether to start a probe while others are in flight. memberlist skips the interval instead. */
  readonly parallelProbes: boolean;
  /**
   * How long the relay of an indirect probe waits for an ack before it sends a nack. The nack must
   * arrive before the requester's probe times out.
   */
  readonly nackAfterMs: number;
  /**
   * How long a node still accepts nacks after a probe fails, before missing nacks count against its
   * local health.
   */
  readonly lateNacksMs: number;
  /**
   * Maximum multiplier of an unhealthy node's ack timeout (Lifeguard's local health multiplier).
   * Also the maximum slowdown under CPU starvation. 1 disables both.
   */
  readonly healthFactorMax: number;
  /**
   * Minimum time for a suspect to refute: `multiplier × max(scaleMin, log10 n) × probeIntervalMs`.
   */
  readonly suspicionMultiplier: number;
  readonly suspicionScaleMin: number;
  /** Multiplier of the suspicion timeout while no other member has confirmed the suspicion. */
  readonly suspicionFactorMax: number;
  /** Number of independent confirmations that reduce the time to its minimum. */
  readonly suspicionConfirmations: number;
  /**
   * Whether a node that hears of a suspicion probes the suspect itself, so that confirmations
   * arrive sooner.
   */
  readonly confirmAtOnce: boolean;
  /**
   * Whether clusters of more than 32 members avoid broadcasting suspicions. A suspicion then goes
   * only to the suspect and to a few members that verify it, and a slow member reports its slowdown
   * in its acks. Other members see only the outcome, with no `suspect` event. Default false.
   */
  readonly localSuspicions?: boolean;
  /**
   * Whether to gossip confirmations to all members, as memberlist does. Otherwise they go directly
   * to the accuser.
   */
  readonly gossipConfirmations: boolean;
  /** Whether to ping a suspect once more before declaring it dead. */
  readonly lastPing: boolean;
  /**
   * Whether a suspect in a state exchange counts as a confirmation by this node, as in memberlist.
   */
  readonly confirmBySync: boolean;
  readonly gossipIntervalMs: number;
  /**
   * Number of intervals per gossip round while the only queued updates are joins, or members
   * becoming slow or fast again, so that many share a packet. Applies to clusters of more than 32
   * members. Default 1.
   */
  readonly joinGossipRounds?: number;
  /** Number of members per gossip round. */
  readonly gossipFanout: number;
  /** Whether gossip rounds visit all members round-robin instead of choosing them at random. */
  readonly gossipInTurn: boolean;
  /** How long dead members still receive gossip, so that they can refute. */
  readonly gossipToTheDeadMs: number;
  /** Each node sends a message up to `multiplier × ceil(log10(n + 1))` times. */
  readonly retransmitMultiplier: number;
  /**
   * Upper limit for retransmissions: `ceil(ln n + margin)`. If each node sends a message `ln n + m`
   * times, one message in e^m misses a member, which gets it with the next state exchange.
   * `Infinity` disables the limit.
   */
  readonly retransmitMargin: number;
  /**
   * Whether a message that is piggybacked on a ping or ack counts as sent. The receivers of pings
   * often know it already; without counting, gossip rounds reach as many members as intended.
   */
  readonly countRides: boolean;
  /** Mean time between state exchanges with a random member. Grows with the cluster. */
  readonly syncIntervalMs: number;
  /**
   * Whether state exchanges with nodes of this package start with a digest and then send only
   * differences. Not used together with the `userState` hook.
   */
  readonly syncDigests: boolean;
  /**
   * Time between attempts to reach a dead member or an unreached `join` address. Heals partitions.
   * `Infinity` disables it.
   */
  readonly reconnectIntervalMs: number;
  /** How long dead and left members are remembered. */
  readonly deadRetentionMs: number;
  /** Whether an alive member may change its address. memberlist keeps the first one. */
  readonly addressMayChange: boolean;
  /**
   * After this time, a node at another address may take over the name of a dead member. `Infinity`:
   * only after the dead member is forgotten.
   */
  readonly nameReclaimMs: number;
  /** Timeout after which the driver aborts a stream. */
  readonly streamTimeoutMs: number;
  /** Maximum time that the driver's `leave` waits. */
  readonly leaveTimeoutMs: number;
  /**
   * Timer delay that indicates a stall of this process. A quarter of this delay indicates CPU
   * starvation. `Infinity` disables both the detection and the slowdown.
   */
  readonly stallMs: number;
  /**
   * Maximum size of an outgoing packet in bytes, excluding the checksum (5 bytes) and encryption.
   */
  readonly packetBytesMax: number;
  /** Whether gossip packets carry a checksum. UDP has its own; memberlist adds one. */
  readonly crc: boolean;
  /**
   * Minimum size at which packets are compressed, if that makes them smaller. `Infinity` disables
   * it.
   */
  readonly compressFromBytes: number;
  /**
   * Whether to compress streams, as memberlist does. With digests there is little to send, and
   * compression costs more than it saves.
   */
  readonly compressStreams: boolean;
  /** Maximum size of a state exchange in bytes, per direction. */
  readonly streamBytesMax: number;
  /** Maximum number of members in any state, including the local one. */
  readonly membersMax: number;
}
