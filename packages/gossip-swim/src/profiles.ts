import type { SwimConfig } from "./config.ts";
import { membersMaxDefault, packetBytesMax, streamBytesMaxDefault } from "./limits.ts";

/**
 * For a local network or a data centre; the default. With up to 1 000 members, all members know of
 * a crash within 8 s, and a node survives a pause of 5 s: the time to refute ends 0.3 s later. In a
 * small cluster, a `suspicionScaleMin` of 2 makes both 1.8 s shorter.
 */
export const lanProfile: SwimConfig = Object.freeze({
  probeIntervalMs: 1000,
  probeTimeoutMs: 500,
  indirectProbes: 3,
  streamProbe: true,
  neighbourProbe: true,
  parallelProbes: true,
  nackAfterMs: 400,
  lateNacksMs: 600,
  healthFactorMax: 8,
  suspicionMultiplier: 1.5,
  suspicionScaleMin: 3.2,
  suspicionFactorMax: 4,
  suspicionConfirmations: 2,
  confirmAtOnce: true,
  gossipConfirmations: false,
  lastPing: true,
  confirmBySync: false,
  gossipIntervalMs: 200,
  gossipFanout: 3,
  gossipInTurn: true,
  gossipToTheDeadMs: 30_000,
  retransmitMultiplier: 4,
  retransmitMargin: 6,
  countRides: false,
  syncIntervalMs: 15_000,
  syncDigests: true,
  reconnectIntervalMs: 5000,
  deadRetentionMs: 600_000,
  addressMayChange: true,
  nameReclaimMs: 0,
  streamTimeoutMs: 5000,
  leaveTimeoutMs: 5000,
  stallMs: 400,
  packetBytesMax,
  crc: false,
  compressFromBytes: 200,
  compressStreams: false,
  streamBytesMax: streamBytesMaxDefault,
  membersMax: membersMaxDefault,
});

/** For nodes on one machine and for tests: about five times faster than `lan`. */
export const localProfile: SwimConfig = Object.freeze({
  ...lanProfile,
  probeIntervalMs: 200,
  probeTimeoutMs: 100,
  nackAfterMs: 80,
  lateNacksMs: 120,
  gossipIntervalMs: 50,
  gossipToTheDeadMs: 6000,
  syncIntervalMs: 3000,
  reconnectIntervalMs: 1000,
  deadRetentionMs: 60_000,
  streamTimeoutMs: 1000,
  leaveTimeoutMs: 2000,
  stallMs: 150,
  compressFromBytes: Infinity,
});

/** For nodes far apart: slower to suspect and to declare dead. */
export const wanProfile: SwimConfig = Object.freeze({
  ...lanProfile,
  probeIntervalMs: 5000,
  probeTimeoutMs: 2500,
  nackAfterMs: 2000,
  lateNacksMs: 3000,
  suspicionMultiplier: 2,
  suspicionFactorMax: 6,
  gossipIntervalMs: 500,
  gossipFanout: 4,
  gossipToTheDeadMs: 60_000,
  syncIntervalMs: 60_000,
  reconnectIntervalMs: 30_000,
  deadRetentionMs: 3_600_000,
  streamTimeoutMs: 30_000,
  leaveTimeoutMs: 15_000,
  stallMs: 1500,
});

/**
 * memberlist 0.6 with its LAN defaults and without the improvements of this package; for
 * comparisons.
 */
export const memberlistProfile: SwimConfig = Object.freeze({
  ...lanProfile,
  neighbourProbe: false,
  parallelProbes: false,
  nackAfterMs: 500,
  lateNacksMs: 0,
  suspicionMultiplier: 4,
  suspicionScaleMin: 1,
  suspicionFactorMax: 6,
  confirmAtOnce: false,
  gossipConfirmations: true,
  lastPing: false,
  confirmBySync: true,
  gossipInTurn: false,
  retransmitMargin: Infinity,
  countRides: true,
  syncIntervalMs: 30_000,
  syncDigests: false,
  reconnectIntervalMs: Infinity,
  deadRetentionMs: 30_000,
  addressMayChange: false,
  nameReclaimMs: Infinity,
  streamTimeoutMs: 10_000,
  stallMs: Infinity,
  crc: true,
  compressFromBytes: 1,
  compressStreams: true,
});
