/** Protocol parameters. Use the same values on all nodes; correctness does not depend on it. */
export interface SwimConfig {
  /** Time between probes; each interval probes one member. */
  readonly probeIntervalMs: number;
  /** How long to wait for the ack of a direct ping before asking other members. Less than `probeIntervalMs`. */
  readonly probeTimeoutMs: number;
  /** Number of other members that ping a member after its direct ping failed. 0 disables it. */
  readonly indirectProbes: number;
  /** Whether to also try a TCP stream after a direct ping failed. */
  readonly streamProbe: boolean;
  /**
   * Whether each node also probes its successor on a ring of all members in every interval. Then every member is probed
   * in each interval; with random probes, a member can go unprobed for several.
   */
  readonly neighbourProbe: boolean;
  /**
   * While no member is suspect, only one in this many intervals probes a member in turn. The others probe only the
   * successor, so it needs `neighbourProbe`. Default 1.
   */
  readonly restingProbeRounds?: number;
  /**
   * From this number of members, probes, state exchanges and attempts to reach the dead take two intervals, and one more each time
   * that the number doubles. Deadlines stay as they are. Default: never.
   */
  readonly rareProbesFrom?: number;
  /**
   * From this number of members, a member that is not suspect has twice the time for its ack, and once more each time that the
   * number doubles. A false suspicion ends with news for all, so its cost grows with the cluster. Not for `probeNow`. Default: never.
   */
  readonly patientProbesFrom?: number;
  /** Whether to start a probe while others are in flight. memberlist skips the interval instead. */
  readonly parallelProbes: boolean;
  /** A relay sends a nack after this time without an ack. It must arrive before the requester gives its verdict. */
  readonly nackAfterMs: number;
  /** How long after its verdict a node still accepts nacks, before it counts missing nacks against its own health. */
  readonly lateNacksMs: number;
  /**
   * An unhealthy node waits up to this many times longer for acks (Lifeguard's local health). Also the largest slowdown
   * when the CPU is short. 1 disables both.
   */
  readonly healthFactorMax: number;
  /** Minimum time for a suspect to refute: `multiplier × max(scaleMin, log10 n) × probeIntervalMs`. */
  readonly suspicionMultiplier: number;
  readonly suspicionScaleMin: number;
  /** Without confirmations by other members, a suspect has this many times longer to refute. */
  readonly suspicionFactorMax: number;
  /** Number of independent confirmations that reduce the time to its minimum. */
  readonly suspicionConfirmations: number;
  /** Whether a node that hears of a suspicion probes the suspect itself, so that confirmations arrive sooner. */
  readonly confirmAtOnce: boolean;
  /**
   * Among more than 32 members, a suspicion goes only to the suspect and to a few members that check it, and a slow member
   * reports that in its acks. The others get no event `suspect`, only the verdict. Default false.
   */
  readonly localSuspicions?: boolean;
  /** Whether to gossip confirmations to all members, as memberlist does. Otherwise they go directly to the accuser. */
  readonly gossipConfirmations: boolean;
  /** Whether to ping a suspect once more before declaring it dead. */
  readonly lastPing: boolean;
  /** Whether a suspect in a state exchange counts as a confirmation by this node, as in memberlist. */
  readonly confirmBySync: boolean;
  readonly gossipIntervalMs: number;
  /**
   * Among more than 32 members, only one in this many intervals has a round of gossip while all news are joins, or members that
   * became slow or fast again. Many of them then share a packet. Default 1.
   */
  readonly joinGossipRounds?: number;
  /** Number of members per gossip round. */
  readonly gossipFanout: number;
  /** Whether gossip rounds visit all members in turn instead of choosing them at random. */
  readonly gossipInTurn: boolean;
  /** How long dead members still receive gossip, so that they can refute. */
  readonly gossipToTheDeadMs: number;
  /** Each node sends a message up to `multiplier × ceil(log10(n + 1))` times. */
  readonly retransmitMultiplier: number;
  /**
   * Upper limit for retransmissions: `ceil(ln n + margin)`. If each node sends a message `ln n + m` times, one message
   * in e^m misses a member, which gets it with the next state exchange. `Infinity` disables the limit.
   */
  readonly retransmitMargin: number;
  /**
   * Whether a message that is piggybacked on a ping or ack counts as sent. The receivers of pings often know it
   * already; without counting, gossip rounds reach as many members as intended.
   */
  readonly countRides: boolean;
  /** Mean time between state exchanges with a random member. Grows with the cluster. */
  readonly syncIntervalMs: number;
  /**
   * Whether state exchanges with nodes of this package start with a digest and then send only differences. Not used
   * together with the `userState` hook.
   */
  readonly syncDigests: boolean;
  /**
   * Time between attempts to reach a dead member or an unreached `join` address. Heals partitions. `Infinity` disables
   * it.
   */
  readonly reconnectIntervalMs: number;
  /** How long dead and left members are remembered. */
  readonly deadRetentionMs: number;
  /** Whether an alive member may change its address. memberlist keeps the first one. */
  readonly addressMayChange: boolean;
  /**
   * After this time, a node at another address may take over the name of a dead member. `Infinity`: only after the dead
   * member is forgotten.
   */
  readonly nameReclaimMs: number;
  /** Timeout after which the driver cuts a stream. */
  readonly streamTimeoutMs: number;
  /** Maximum time that the driver's `leave` waits. */
  readonly leaveTimeoutMs: number;
  /**
   * A timer that fires this late shows that this process was stalled, and a quarter of it that the CPU is short.
   * `Infinity` disables the detection, and the slowdown.
   */
  readonly stallMs: number;
  /** Bytes of an outgoing packet, without checksum (5 bytes) and encryption. */
  readonly packetBytesMax: number;
  /** Whether gossip packets carry a checksum. UDP has its own; memberlist adds one. */
  readonly crc: boolean;
  /** Minimum size at which packets are compressed, if that makes them smaller. `Infinity` disables it. */
  readonly compressFromBytes: number;
  /**
   * Whether to compress streams, as memberlist does. With digests there is little to send, and compression costs more
   * than it saves.
   */
  readonly compressStreams: boolean;
  /** Bytes of a state exchange in one direction. */
  readonly streamBytesMax: number;
  /** Maximum number of members in any state, including the local one. */
  readonly membersMax: number;
}
