import type { LoadJson } from "@waggle/engine-api";
import {
  type Member,
  type MemberEvent,
  type MemberState,
  profileConfig,
} from "@waggle/gossip-swim";
import { createSwimDriver, type SwimDriver } from "@waggle/gossip-swim/driver";
import type { GossipPort, GossipSilence, PortState, Suspicion } from "@waggle/swarm-manager";
import { onAbort, runPeriodically } from "@waggle/swarm-state/internal";
import type { Address } from "@waggle/transport";
import { codeOf, messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { Platform } from "../../base/platform.ts";
import { type MetricFamily, MetricsRegistry } from "../../base/metrics-registry.ts";
import type { NodeNetwork } from "../network/node-network.ts";
import { PROTOCOLS } from "../network/protocols.ts";
import { firstAddress, followName } from "./advertised-address.ts";
import { LoadExchange } from "./load-exchange.ts";
import { recordSuspicions } from "./suspicion-log.ts";

/** The thresholds for a silence and a long silence; see `GossipSilence`. */
const SILENCE_MS = 2_000;
const LONG_SILENCE_MS = 10_000;

function slowdownOf(driver: SwimDriver, nodeId: string): number {
  const isSlow = nodeId !== driver.name && driver.member(nodeId)?.isSlow === true;
  return isSlow ? profileConfig("lan").healthFactorMax : (driver.counts().slowdown ?? 1);
}

/**
 * How many times fewer packets than usual this node gets. A silence counts as shorter by this
 * factor.
 */
function packetIntervalFactor(driver: SwimDriver): number {
  const { slowdown = 1, stretch } = driver.counts();
  return slowdown * stretch;
}

/**
 * Passes the packets of gossip to the driver, and notes their times. Returns `GossipPort.silence`.
 */
function receivePackets(network: NodeNetwork, driver: SwimDriver): () => GossipSilence {
  // This clock includes the time while the machine is suspended.
  const now = network.clock.monotonic;
  let heardAtMs = now();
  let endedAtMs = -Infinity;
  let longEndedAtMs = -Infinity;
  network.onDatagram((from, data) => {
    const nowMs = now();
    const silentMs = nowMs - heardAtMs;
    if (silentMs >= SILENCE_MS && silentMs >= SILENCE_MS * packetIntervalFactor(driver)) {
      endedAtMs = nowMs;
      if (silentMs >= LONG_SILENCE_MS) longEndedAtMs = nowMs;
    }
    heardAtMs = nowMs;
    driver.handleDatagram(from, data);
  });
  return () => ({
    currentMs: (now() - heardAtMs) / packetIntervalFactor(driver),
    endedAgoMs: now() - endedAtMs,
    longEndedAgoMs: now() - longEndedAtMs,
  });
}

/** Time between attempts of a node that has lost contact to all others. */
const REJOIN_INTERVAL_MS = 2_000;

/**
 * Joins the seeds again whenever no other node is alive: after a start of this node or the others,
 * or a network partition. Ends when `signal` is aborted.
 */
function keepJoined(
  driver: SwimDriver,
  { seeds, logger, platform }: GossipNetworkOptions,
  signal: AbortSignal,
): void {
  const isAlone = (): boolean => driver.counts().members.alive <= 1;
  let wake = (): void => undefined;
  driver.subscribe(({ member }) => {
    if (member.state !== "alive") wake();
  });
  onAbort(signal, () => wake());
  const context = { clock: platform.clock, logger, signal, immediate: true };
  runPeriodically(context, "join the gossip", REJOIN_INTERVAL_MS, async () => {
    while (!signal.aborted && !isAlone()) await new Promise<void>((resolve) => (wake = resolve));
    const known = signal.aborted ? [] : seeds();
    if (known.length === 0) return;
    await driver.join(known, { signal }).catch((error: unknown) => {
      logger.debug("gossip: no other node reached yet", { error: messageOf(error) });
    });
  });
}

/**
 * Settings of the swarm's gossip. It detects failures faster than the default: declaring a node
 * dead only diverts its traffic, which is reversible. When idle, a node of a small swarm probes its
 * successor each second, and another member every 5 s. Joins may spread slowly, because the
 * managers learn of them from the nodes themselves. Compression would take a fifth of the CPU time,
 * and save no packet.
 */
const SWARM_GOSSIP = {
  suspicionScaleMin: 2,
  restingProbeRounds: 5,
  rareProbesFrom: 28,
  patientProbesFrom: 224,
  localSuspicions: true,
  joinGossipRounds: 8,
  compressFromBytes: Infinity,
};

/** How often the advertised host name is resolved. */
const LOOKUP_INTERVAL_MS = 5_000;

export interface GossipNetworkOptions {
  readonly nodeId: string;
  readonly advertise: Address;
  readonly network: NodeNetwork;
  /** Addresses of other nodes. */
  readonly seeds: () => readonly Address[];
  /** Ids of the managers, which distribute the news of a large swarm. Default: none. */
  readonly managerIds?: () => readonly string[];
  /** What this node announces at first. Default: nothing. */
  readonly meta?: Uint8Array | undefined;
  /** The folders whose free space counts in the load of this node. Default: none. */
  readonly folders?: () => readonly string[];
  readonly platform: Platform;
  readonly logger: Logger;
}

/** This node as a member of the swarm's gossip network. */
export interface GossipNetwork extends GossipPort {
  /** The address that a living node announces. `undefined` for others. */
  addressOf(nodeId: string): Address | undefined;
  member(nodeId: string): Member | undefined;
  /** Calls `listener` for each change of another node. Returns an unsubscribe function. */
  subscribeMembers(listener: (event: MemberEvent) => void): () => void;
  /** Announces new meta, unless this node has left the gossip. */
  setMeta(meta: Uint8Array): void;
  readonly metrics: readonly MetricFamily[];
  /** This node's health score, and the number of members in each state. */
  summary(): { readonly health: number; readonly members: Readonly<Record<MemberState, number>> };
  /** The load of this node and of all others that respond. */
  loads(): Promise<LoadJson["Nodes"]>;
  /** Recent suspicions, newest first. */
  suspicions(max: number): readonly Suspicion[];
  /**
   * Announces that this node leaves, so that the others do not consider it dead. Resolves when they
   * know.
   */
  leave(signal: AbortSignal): Promise<void>;
  stop(): void;
}

/**
 * The initial incarnation number: seconds since 2020. A restarted node thereby overrides its own
 * leave message, which may still be circulating.
 */
function incarnationAt(nowMs: number): number {
  const seconds = Math.floor((nowMs - Date.UTC(2020, 0)) / 1_000);
  return Math.min(Math.max(seconds, 1), 2 ** 31);
}

export async function startGossip(options: GossipNetworkOptions): Promise<GossipNetwork> {
  const { network, logger, nodeId, platform } = options;
  const { clock } = platform;
  const addresses = { advertise: options.advertise, listening: network.address, platform };
  const first = await firstAddress(addresses, logger);
  const metrics = new MetricsRegistry();
  const driver = createSwimDriver({
    name: nodeId,
    address: first,
    meta: options.meta,
    incarnation: incarnationAt(clock.now()),
    config: SWARM_GOSSIP,
    hooks: { distributors: () => options.managerIds?.().toSorted() ?? [] },
    metrics,
    // The driver needs timers that are never early. Those of Node count whole milliseconds.
    clock: { now: clock.awake, setTimer: (ms, run) => clock.setTimer(Math.ceil(ms) + 1, run) },
    random: platform.random,
    datagrams: { send: (to, data) => network.sendDatagram(to, data) },
    streams: {
      dial: (to, { signal }) => network.dial(to, PROTOCOLS.gossip.name, { signal }),
    },
    onCoreEvent: (event) => {
      if (event.type !== "name-conflict") logger.debug("gossip", { event });
      // The only sign of a data directory that was copied to a second machine.
      else {
        logger.warn("another node uses this node's id: was the data directory copied?", { event });
      }
    },
    onListenerError: (error) =>
      logger.error("error in a gossip listener", { error: messageOf(error) }),
  });
  const silence = receivePackets(network, driver);
  network.serve(PROTOCOLS.gossip.name, (connection) => driver.acceptStream(connection));
  driver.subscribe((event) =>
    logger.debug("gossip", { event: event.type, node: event.member.name }),
  );
  const suspicions = recordSuspicions(driver, clock.now);
  const exchange = new LoadExchange(
    driver,
    () => platform.machine.load(options.folders?.()),
    clock,
  );
  driver.start();
  const stopped = new AbortController();
  keepJoined(driver, options, stopped.signal);
  const following = { first, intervalMs: LOOKUP_INTERVAL_MS, logger, signal: stopped.signal };
  void followName({ ...addresses, ...following }, (address) => {
    if (driver.status() === "running") driver.update({ address });
  });
  return {
    ...membersOf(driver),
    setMeta: (meta) => {
      if (driver.status() === "running") driver.update({ meta });
    },
    probeNow: (id) => void driver.probeNow(id),
    probePort: (id) => probePort(platform, driver.member(id)),
    ...suspicions,
    silence,
    slowdown: (id) => slowdownOf(driver, id),
    metrics: metrics.families,
    summary: () => {
      const { health, members } = driver.counts();
      return { health, members };
    },
    loads: () => exchange.loads(),
    leave: (signal) => driver.leave({ signal }),
    stop: () => {
      stopped.abort();
      driver.stop();
    },
  };
}

async function probePort({ network }: Platform, member: Member | undefined): Promise<PortState> {
  if (member === undefined) return "unreachable";
  return network.probe(member.address).then(
    () => "open",
    (error: unknown) => (codeOf(error) === "ECONNREFUSED" ? "closed" : "unreachable"),
  );
}

function membersOf(
  driver: SwimDriver,
): Pick<GossipNetwork, "member" | "stateOf" | "addressOf" | "subscribe" | "subscribeMembers"> {
  return {
    member: (id) => driver.member(id),
    stateOf: (id) => driver.member(id)?.state ?? "unknown",
    addressOf: (id) => {
      const member = driver.member(id);
      return member?.state === "alive" ? member.address : undefined;
    },
    subscribe: (listener) => driver.subscribe(({ member }) => listener(member.name)),
    subscribeMembers: (listener) => driver.subscribe(listener),
  };
}
