import type { Address } from "./address.ts";
import type { Announcement } from "./codec/wire-messages.ts";
import type { SwimConfig } from "./config.ts";
import type { Directory } from "./core/members/directory.ts";
import type { SwimHooks } from "./hooks.ts";
import { defaultVersions } from "./codec/message/versions.ts";
import { encodeText } from "./codec/text.ts";
import { SwimError } from "./errors.ts";
import { bindHooks, guardHooks } from "./guard-hooks.ts";
import { CallbackGuard } from "./callback-guard.ts";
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
import { checkRandom, requireBytes, requireMethods, requireType } from "./argument-checks.ts";
import { checkAddress } from "./parse-address.ts";
import { lanProfile, localProfile, memberlistProfile, wanProfile } from "./profiles.ts";

/**
 * A preset of {@link SwimConfig}. `memberlist` has HashiCorp memberlist's algorithm and its LAN
 * defaults.
 */
export type SwimProfile = "local" | "lan" | "wan" | "memberlist";

/** Random numbers in [0, 1). With a seeded generator, a run is repeatable. */
export interface RandomSource {
  next(): number;
}

export interface SwimOptions {
  /**
   * The identity of the node: unique in the cluster and stable across restarts. 1 to 128 bytes of
   * UTF-8.
   */
  readonly name: string;
  /**
   * The address at which other members reach this node. An IP address, because the wire format has
   * no host names.
   */
  readonly address: Address;
  /**
   * Application bytes for other members. Up to 512 are sent with every announcement. Only nodes of
   * this package fetch larger ones.
   */
  readonly meta?: Uint8Array | undefined;
  /**
   * The initial incarnation number. If it increases with each restart, delayed messages saying that
   * the node left or failed are ignored. Otherwise the node must refute them first. Default 1.
   */
  readonly incarnation?: number | undefined;
  readonly random: RandomSource;
  /** Default `lan`. */
  readonly profile?: SwimProfile | undefined;
  /** Overrides single values of the profile. */
  readonly config?: Partial<SwimConfig> | undefined;
  /**
   * Minimum, maximum and current version of the application's protocol. All members need a common
   * version. Default 0, 0, 0.
   */
  readonly applicationVersions?: readonly [number, number, number] | undefined;
  readonly hooks?: SwimHooks | undefined;
  /**
   * Called when a hook throws or returns something wrong; the core continues. Default: the call
   * into the core throws.
   */
  readonly onHookError?: ((error: unknown, hook: string) => void) | undefined;
  /**
   * Members that are alive at the start, without announcement. For simulations that start with a
   * complete cluster. Default: none.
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
  require(profile in profiles, `profile must be one of ${Object.keys(profiles).join(", ")}`);
  return profiles[profile];
}

/**
 * Returns the parameters of a profile (default `lan`) with the overrides applied. Does not validate
 * them.
 */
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
  const { random, onHookError = rethrow } = options;
  requireMethods(random, "random", ["next"]);
  requireType(options.name, "name", "string");
  const nameBytes = encodeText(options.name).length;
  require(nameBytes >= 1 && nameBytes <= nameBytesMax, `name must have 1 to ${nameBytesMax} bytes`);
  const meta = options.meta ?? new Uint8Array(0);
  validateMeta(meta, config);
  validateAddress(options.address);
  const { incarnation = 1 } = options;
  // The upper half is left for refutations.
  requireInteger(incarnation, "incarnation", [1, 2 ** 31]);
  const applicationVersions = options.applicationVersions ?? [0, 0, 0];
  for (const version of applicationVersions) {
    requireInteger(version, "applicationVersions", [0, 255]);
  }
  const versions = Uint8Array.of(...defaultVersions.subarray(0, 3), ...applicationVersions);
  require(versions.length === versionsBytes, "applicationVersions must be three numbers");
  return {
    name: options.name,
    address: { host: options.address.host, port: options.address.port },
    meta: new Uint8Array(meta),
    incarnation,
    random: { next: () => checkRandom(random.next()) },
    config,
    versions,
    hooks: guardHooks(bindHooks(options.hooks), new CallbackGuard(onHookError), config),
    known: options.known ?? [],
    directory: options.directory,
  };
}

/** @throws SwimError `invalid-argument` */
export function validateAddress(address: Address): void {
  checkAddress(address, "the address");
  require(ipBytes(address.host) !== undefined, `${address.host} is not an IP address`);
}

/** @throws SwimError `invalid-argument` */
export function validateMeta(meta: Uint8Array, { streamBytesMax }: SwimConfig): void {
  requireBytes(meta, "meta");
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
  for (const key of ["gossipToTheDeadMs", "nameReclaimMs", "lateNacksMs"] as const) {
    require(config[key] >= 0, `${key} must not be negative`);
  }
  require(config.probeTimeoutMs <
    config.probeIntervalMs, "probeTimeoutMs must be less than probeIntervalMs");
  require(config.gossipIntervalMs <=
    config.probeIntervalMs, "gossipIntervalMs must not exceed probeIntervalMs");
  requireInteger(config.indirectProbes, "indirectProbes", [0, 16]);
  requireInteger(config.restingProbeRounds ?? 1, "restingProbeRounds", [1, 64]);
  requireInteger(config.joinGossipRounds ?? 1, "joinGossipRounds", [1, 64]);
  for (const name of ["rareProbesFrom", "patientProbesFrom"] as const) {
    require((config[name] ?? Infinity) >= 2, `${name} must be at least 2`);
  }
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

function rethrow(error: unknown): never {
  throw error;
}

function require(condition: boolean, message: string): void {
  if (!condition) throw new SwimError("invalid-argument", message);
}
