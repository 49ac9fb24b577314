import type { Address } from "./address.ts";
import type { Announcement } from "./codec/wire-messages.ts";
import type { Directory } from "./core/members/directory.ts";
import type { SwimHooks } from "./hooks.ts";
import { defaultVersions } from "./codec/message/versions.ts";
import { encodeText } from "./codec/text.ts";
import { SwimError } from "./errors.ts";
import { ipBytes } from "./ip.ts";
import {
  metaBytesMax,
  nameBytesMax,
  packetBytesMax,
  packetBytesMin,
  streamHeaderBytes,
  streamBytesRange,
  versionsBytes,
} from "./limits.ts";
import { lanProfile, localProfile, memberlistProfile, wanProfile } from "./profiles.ts";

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
  /** Whether to start a probe while others are in flight. memberlist skips the interval instead. */
  readonly parallelProbes: boolean;
  /** A relay sends a nack after this time without an ack. It must arrive before the requester gives its verdict. */
  readonly nackAfterMs: number;
  /** How long after its verdict a node still accepts nacks, before it counts missing nacks against its own health. */
  readonly lateNacksMs: number;
  /** An unhealthy node waits up to this many times longer for acks (Lifeguard's local health). 1 disables it. */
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
  /** Whether to gossip confirmations to all members, as memberlist does. Otherwise they go directly to the accuser. */
  readonly gossipConfirmations: boolean;
  /** Whether to ping a suspect once more before declaring it dead. */
  readonly lastPing: boolean;
  /** Whether a suspect in a state exchange counts as a confirmation by this node, as in memberlist. */
  readonly confirmBySync: boolean;
  readonly gossipIntervalMs: number;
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
  /** A timer that fires this late shows that this process was stalled. `Infinity` disables the detection. */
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

/** A preset of {@link SwimConfig}. `memberlist` has HashiCorp memberlist's algorithm and its LAN defaults. */
export type SwimProfile = "local" | "lan" | "wan" | "memberlist";

/** Random numbers in [0, 1). With a seeded generator, a run is repeatable. */
export interface RandomSource {
  next(): number;
}

export interface SwimOptions {
  /** The identity of the node: unique in the cluster and stable across restarts. 1 to 128 bytes of UTF-8. */
  readonly name: string;
  /** The address at which other members reach this node. An IP address, because the wire format has no host names. */
  readonly address: Address;
  /**
   * Application bytes for other members. Up to 512 are sent with every announcement. Only nodes of this package fetch
   * larger ones.
   */
  readonly meta?: Uint8Array | undefined;
  /**
   * The first incarnation. If it is higher after each restart, late news that the node has left or failed is ignored.
   * Otherwise the node must refute that news first. Default 1.
   */
  readonly incarnation?: number | undefined;
  readonly random: RandomSource;
  /** Default `lan`. */
  readonly profile?: SwimProfile | undefined;
  /** Overrides single values of the profile. */
  readonly config?: Partial<SwimConfig> | undefined;
  /**
   * Minimum, maximum and current version of the application's protocol. All members need a common version. Default 0,
   * 0, 0.
   */
  readonly applicationVersions?: readonly [number, number, number] | undefined;
  readonly hooks?: SwimHooks | undefined;
  /**
   * Members that are alive at the start, without announcement. For simulations that start with a complete cluster.
   * Default: none.
   * @internal
   */
  readonly known?: readonly Announcement[] | undefined;
  /**
   * Shared between the cores of one process to save memory. Default: a new one.
   * @internal
   */
  readonly directory?: Directory | undefined;
}

/** Options with all defaults filled in. */
export interface ResolvedSwimOptions {
  readonly name: string;
  readonly address: Address;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  readonly random: RandomSource;
  readonly config: SwimConfig;
  readonly versions: Uint8Array;
  readonly hooks: SwimHooks;
  readonly known: readonly Announcement[];
  readonly directory: Directory | undefined;
}

/** Returns the parameters of a profile. */
export function profileConfig(profile: SwimProfile): SwimConfig {
  const profiles = {
    local: localProfile,
    lan: lanProfile,
    wan: wanProfile,
    memberlist: memberlistProfile,
  };
  return profiles[profile];
}

/** Returns the parameters of a profile (default `lan`) with the overrides applied. Does not validate them. */
export function resolveConfig({
  profile = "lan",
  config,
}: Pick<SwimOptions, "profile" | "config">): SwimConfig {
  return { ...profileConfig(profile), ...config };
}

/**
 * Fills in defaults and validates all options.
 * @throws SwimError `invalid-argument`
 */
export function resolveSwimOptions(options: SwimOptions): ResolvedSwimOptions {
  const config = resolveConfig(options);
  validateConfig(config);
  const nameBytes = encodeText(options.name).length;
  require(nameBytes >= 1 && nameBytes <= nameBytesMax, `name must have 1 to ${nameBytesMax} bytes`);
  const meta = options.meta ?? new Uint8Array(0);
  validateMeta(meta, config);
  validateAddress(options.address);
  const { incarnation = 1 } = options;
  // The upper half is left for refutations.
  requireInteger(incarnation, "incarnation", [1, 2 ** 31]);
  const applicationVersions = options.applicationVersions ?? [0, 0, 0];
  for (const version of applicationVersions)
    requireInteger(version, "applicationVersions", [0, 255]);
  const versions = Uint8Array.of(...defaultVersions.subarray(0, 3), ...applicationVersions);
  require(versions.length === versionsBytes, "applicationVersions must be three numbers");
  return {
    name: options.name,
    address: { host: options.address.host, port: options.address.port },
    meta: new Uint8Array(meta),
    incarnation,
    random: options.random,
    config,
    versions,
    hooks: options.hooks ?? {},
    known: options.known ?? [],
    directory: options.directory,
  };
}

/** @throws SwimError `invalid-argument` */
export function validateAddress(address: Address): void {
  require(ipBytes(address.host) !== undefined, `${address.host} is not an IP address`);
  validatePort(address.port);
}

/** @throws SwimError `invalid-argument` */
export function validatePort(port: number): void {
  require(Number.isInteger(port) && port >= 1 && port <= 65_535, "port must be 1 to 65535");
}

/** @throws SwimError `invalid-argument` */
export function validateMeta(meta: Uint8Array, { streamBytesMax }: SwimConfig): void {
  // Larger meta is announced by its digest and fetched over a stream.
  const bytesMax = Math.min(metaBytesMax, streamBytesMax - streamHeaderBytes);
  require(meta.length <= bytesMax, `meta exceeds ${bytesMax} bytes`);
}

const positives = [
  "probeIntervalMs",
  "probeTimeoutMs",
  "nackAfterMs",
  "gossipIntervalMs",
  "syncIntervalMs",
  "reconnectIntervalMs",
  "deadRetentionMs",
  "streamTimeoutMs",
  "leaveTimeoutMs",
  "stallMs",
  "compressFromBytes",
  "retransmitMargin",
] as const satisfies readonly (keyof SwimConfig)[];

const finite = ["probeIntervalMs", "lateNacksMs", "streamTimeoutMs", "leaveTimeoutMs"] as const;

function validateConfig(config: SwimConfig): void {
  for (const key of positives) require(config[key] > 0, `${key} must be positive`);
  for (const key of finite) require(config[key] < 2 ** 31, `${key} must be less than 2147483648`);
  for (const key of ["gossipToTheDeadMs", "nameReclaimMs", "lateNacksMs"] as const)
    require(config[key] >= 0, `${key} must not be negative`);
  require(config.probeTimeoutMs <
    config.probeIntervalMs, "probeTimeoutMs must be less than probeIntervalMs");
  require(config.gossipIntervalMs <=
    config.probeIntervalMs, "gossipIntervalMs must not exceed probeIntervalMs");
  requireInteger(config.indirectProbes, "indirectProbes", [0, 16]);
  requireInteger(config.gossipFanout, "gossipFanout", [1, 16]);
  requireInteger(config.retransmitMultiplier, "retransmitMultiplier", [1, 16]);
  requireInteger(config.suspicionConfirmations, "suspicionConfirmations", [0, 16]);
  requireInteger(config.healthFactorMax, "healthFactorMax", [1, 64]);
  require(config.suspicionMultiplier > 0, "suspicionMultiplier must be positive");
  require(config.suspicionScaleMin > 0, "suspicionScaleMin must be positive");
  require(config.suspicionFactorMax >= 1, "suspicionFactorMax must be at least 1");
  requireInteger(config.packetBytesMax, "packetBytesMax", [packetBytesMin, packetBytesMax]);
  requireInteger(config.streamBytesMax, "streamBytesMax", streamBytesRange);
  requireInteger(config.membersMax, "membersMax", [2, 1_000_000]);
}

function requireInteger(value: number, what: string, range: readonly [number, number]): void {
  require(Number.isInteger(value) &&
    value >= range[0] &&
    value <= range[1], `${what} must be an integer from ${range[0]} to ${range[1]}`);
}

function require(condition: boolean, message: string): void {
  if (!condition) throw new SwimError("invalid-argument", message);
}
