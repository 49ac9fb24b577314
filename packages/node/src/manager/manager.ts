import type { FileRaftStore } from "@waggle/raft-storage/file";
import { join } from "node:path";
import type { LocalRaftStatus } from "@waggle/engine-api";
import { createRaftNode, type RaftNode } from "@waggle/raft";
import { nodeId as toRaftNodeId } from "@waggle/raft-core";
import { createObjectId, createRaftId } from "@waggle/swarm-identity";
import {
  createManager,
  type EndReason,
  type GossipPort,
  type KnownManager,
  type Manager,
  type ManagerOptions,
  type NewClusterSettings,
} from "@waggle/swarm-manager";
import { createPeerDirectory } from "@waggle/swarm-manager/internal";
import {
  type Availability,
  type ClusterSpec,
  createSwarmStore,
  defaultClusterSpec,
  type SwarmStore,
} from "@waggle/swarm-state";
import { clusterOf, runPeriodically } from "@waggle/swarm-state/internal";
import { parseAddress } from "@waggle/transport";
import type { NodeContext } from "../base/context.ts";
import type { AuthorityClient } from "../protocols/certificates/calls.ts";
import { authorityCrypto } from "../protocols/certificates/crypto.ts";
import { authorityFor, type Caller } from "../protocols/certificates/server.ts";
import { codeOf, messageOf, NodeError } from "../base/errors.ts";
import type { GossipNetwork } from "../peer/gossip/gossip-network.ts";
import { hasOtherHolder } from "../protocols/holder/calls.ts";
import type { Identity, ManagerKeys } from "../base/identity/identity.ts";
import { pageRequester } from "./page-requests.ts";
import {
  GOSSIP_SEEDS_MAX,
  LOG_MEMORY_BYTES,
  LOG_TRAILING_BYTES,
  SNAPSHOT_INTERVAL_BYTES,
} from "./limits.ts";
import { nextTime } from "./cron.ts";
import type { Logger } from "../base/logger.ts";
import type { MetricsRegistry } from "../base/metrics-registry.ts";
import { type ManagerMonitor, prepareMonitor } from "./monitoring/manager-monitor.ts";
import { type ProtocolName, PROTOCOLS } from "../peer/network/protocols.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import { findLaterLog, type LogPosition, logPosition } from "./raft/log-position.ts";
import { createLogSpaceGuard } from "./raft/log-space-guard.ts";
import { ManagerDialer } from "./raft/manager-dialer.ts";
import { type LogKeys, openLog } from "./raft/open-log.ts";
import { createStoreStateMachine } from "./raft/state-machine.ts";
import { logRaftEvents, raftStatusOf } from "./raft/status.ts";
import { httpsIssuer } from "./https-issuer.ts";
import { webhookCaller } from "./webhook-caller.ts";
import { createManagerChannels } from "../peer/rpc/manager-channels.ts";
import { ArtifactStore } from "./artifacts/artifact-store.ts";
import { ReleaseGuard } from "./release-guard.ts";
import { serveManager } from "./serve-manager.ts";
import { hadLog, logFolderOf, witnessFilePath } from "../member-files.ts";
import { connectData } from "../protocols/data/calls.ts";
import { connectVolumes } from "../protocols/volumes/client.ts";
import { connectLeases } from "../protocols/leases/calls.ts";

/** How long a running manager applies entries before yielding to the event loop. */
const APPLY_SLICE_MS = 5;

/**
 * How often a manager checks the releases of the others. A follower may never dial them, and one
 * that has just joined had no state to check them with.
 */
const RELEASE_CHECK_MS = 15_000;

export type ManagerIdentity = Identity & {
  readonly manager: ManagerKeys;
};

/** Whether this node creates the swarm, and with which settings. */
export interface NewSwarm {
  /**
   * Creates a Raft group with only this node, unless a log exists. Only then the other fields are
   * used.
   */
  readonly isFirst: boolean;
  readonly availability: Availability;
  readonly newCluster?: NewClusterSettings | undefined;
}

type Context = Pick<
  NodeContext,
  | "dataDirectory"
  | "platform"
  | "logger"
  | "conditions"
  | "hostname"
  | "holdsUpgrade"
  | "electionTimeoutMs"
  | "routePorts"
  | "onStore"
  | "offsite"
>;

export interface StartManagerOptions extends Context, NewSwarm {
  /** The identity at startup. */
  readonly identity: ManagerIdentity;
  /** Returns the current keys of the log. */
  readonly logKeys: () => LogKeys;
  readonly network: NodeNetwork;
  readonly gossip: GossipPort &
    Pick<GossipNetwork, "addressOf" | "summary" | "suspicions" | "loads">;
  /**
   * Called with the managers and their addresses when they change, to store them for the next
   * start.
   */
  readonly onManagersChanged: (managers: readonly KnownManager[]) => void;
  /** Called when this node was removed from the Raft group, or its log failed. */
  readonly onEnded: (reason: EndReason) => void;
  /** Called when writes of the log have waited for seconds, and when they complete. */
  readonly onDiskStalled: (isStalled: boolean) => void;
}

/** The Raft tick, which is also the heartbeat interval. */
const RAFT_TICK_MS = 50;

/** What a manager runs in addition to the agent. */
export interface RunningManager extends Omit<Manager, "acceptSession" | "answer" | "joins"> {
  readonly store: Pick<SwarmStore, "view" | "subscribe" | "snapshot">;
  readonly monitor: ManagerMonitor;
  readonly artifacts: ArtifactStore;
  /** Returns an in-process client of this manager's certificate authority. */
  authorityFor(caller: Caller): AuthorityClient;
  /** Rotates the log to the current `logKey`. Earlier keys cannot decrypt later entries. */
  rotateLogKey(): Promise<void>;
  /** Uses new connections for later calls to other managers. */
  reconnect(): void;
  /** Some other nodes with their addresses, as this manager last knew them. */
  knownNodes(): readonly { readonly id: string; readonly address: string }[];
  raftStatus(): LocalRaftStatus;
  /** The node id of the leader, if this manager knows one. */
  leaderId(): string | undefined;
  log(): LogPosition;
  /** Another manager that has a later log than this one, if one responds within 3 s. */
  findLaterLog(): Promise<KnownManager | undefined>;
  /**
   * Whether a leader and a majority of the managers respond within this time.
   * @throws NodeError `unavailable` if this manager's own part in the group has ended.
   */
  hasQuorum(timeoutMs: number): Promise<boolean>;
  /** Transfers leadership if this manager is the leader. Takes at most 1 s and never rejects. */
  transferLeadership(): Promise<void>;
}

/**
 * Opens the Raft log, restores the state and joins the group.
 * @throws an error of the log if it is damaged or lost, or cannot be written. Nothing is running
 *   then.
 */
export async function startManager(options: StartManagerOptions): Promise<RunningManager> {
  const { identity, network, gossip, platform, logger } = options;
  const { clock } = platform;
  const store = createSwarmStore({
    proposer: { propose: async (data) => (await raft.propose(data)).index },
    now: clock.now,
  });
  options.onStore?.(store);
  const peers = createPeerDirectory({
    store,
    known: identity.managers.filter(isKnownManager),
    onChange: options.onManagersChanged,
  });
  const releases = new ReleaseGuard({ ...options, store, peers, clock });
  const dialer = new ManagerDialer({ network, gossip, peers, releases });
  const { storage, spaceGuard } = await openStorage(options, () => raft.transferLeadership());
  const dialForCalls = (raftId: number) => dialer.dial(raftId, PROTOCOLS.managerCalls.name);
  const { nodeId } = identity;
  const prepared = prepareMonitor({ nodeId, store, peers, gossip, platform, dial: dialForCalls });
  const { raftMetrics: metrics, onPlannerRun } = prepared;
  const raft: RaftNode = await startRaft(options, { store, storage, dialer, metrics });
  logRaftEvents(raft, logger);
  const channels = createManagerChannels({
    dial: dialForCalls,
    clock,
    dialAddress: (address) => network.dial(parseAddress(address), PROTOCOLS.managerCalls.name),
  });
  const { swarmSecret } = identity.manager;
  const manager = createManager({
    ...settingsOf(options),
    store,
    raft,
    peers,
    channels,
    checkRelease: (hello) => releases.checkSession(hello),
    admitWrite: () => spaceGuard.check(),
    onPlannerRun,
  });
  const monitor = prepared.start(raft, manager);
  const parts = { raft, dialer, store, manager, monitor, releases };
  const service = serveManager({ ...options, ...parts, swarmSecret });
  const checks = runPeriodically({ clock, logger }, "check the releases", RELEASE_CHECK_MS, () => {
    void Promise.allSettled(peers.all().map(({ raftId }) => dialer.checkRelease(raftId)));
  });
  const artifacts = new ArtifactStore({ ...options, nodeId, store, control: manager.control });
  return {
    ...manager,
    store,
    monitor,
    artifacts,
    authorityFor: (caller) => authorityFor(manager, caller),
    rotateLogKey: () => storage.rotateKeys(),
    reconnect: () => channels.reconnect(),
    knownNodes: () => knownNodes(store),
    raftStatus: () => raftStatusOf(raft.status()),
    leaderId: () => peers.all().find((peer) => peer.raftId === raft.status().core.leader)?.nodeId,
    log: () => logPosition(raft),
    findLaterLog: () => {
      const others = peers.all().filter((peer) => peer.nodeId !== identity.nodeId);
      return findLaterLog(logPosition(raft), others, channels, clock);
    },
    hasQuorum: (timeoutMs) => hasQuorum(raft, timeoutMs),
    transferLeadership: () => transferLeadership(raft, logger),
    stop: async () => {
      checks.stop();
      service.endCalls();
      await Promise.all([artifacts.stop(), manager.stop()]);
      monitor.close();
      channels.close();
      service.endRaft();
    },
  };
}

/** The options of the manager that need no running parts. */
function settingsOf(
  options: StartManagerOptions,
): Omit<ManagerOptions, "store" | "raft" | "channels"> {
  const { identity, gossip, platform, logger, availability } = options;
  const { clock, random } = platform;
  const { askTask } = platform.hostNetwork;
  const { raftId, swarmSecret } = identity.manager;
  return {
    self: { nodeId: identity.nodeId, raftId, address: identity.advertiseAddress },
    gossip,
    availability,
    newCluster: options.newCluster,
    hostname: options.hostname,
    logger: { warn: (fields, message) => logger.warn(message, { ...fields }) },
    newId: () => createObjectId(random.bytes),
    newRaftId: () => createRaftId(random.bytes),
    clock,
    crypto: authorityCrypto(platform),
    issuer: httpsIssuer(platform, { ...identity, httpPort: options.routePorts?.http }),
    sharedSecret: swarmSecret?.toBase64(),
    hasOtherHolder: (...claim) => hasOtherHolder(options, ...claim),
    openData: (node, signal) => connectData(options.network, node, signal),
    requestPage: askTask && pageRequester(options.network, askTask),
    openVolumes: (node, signal) => connectVolumes(options.network, node, signal),
    leases: { open: connectLeases(options.network), monotonic: clock.awake },
    callWebhook: platform.web && webhookCaller(platform.web),
    offsite: options.offsite,
    load: platform.load,
    nextTime,
    holdStateVersion: options.holdsUpgrade,
    onEnded: options.onEnded,
  };
}

async function openStorage(
  { dataDirectory, identity, logKeys, platform: { disk }, logger }: StartManagerOptions,
  handOver: () => Promise<unknown>,
): Promise<{
  readonly storage: FileRaftStore;
  readonly spaceGuard: ReturnType<typeof createLogSpaceGuard>;
}> {
  const directory = join(dataDirectory, logFolderOf(identity.manager));
  const spaceGuard = createLogSpaceGuard(disk, directory);
  const onDiskFull = (): void => {
    spaceGuard.reportFull();
    logger.warn(
      "the disk has insufficient space for the next part of the Raft log; changes are refused",
    );
    // Another manager may have free disk space.
    handOver().catch(() => undefined);
  };
  const witnessFile = witnessFilePath(dataDirectory, identity.manager);
  const storage = await openLog(disk, directory, logKeys, {
    onDiskFull,
    witnessFile,
    mustExist: hadLog(identity),
  });
  return { storage, spaceGuard };
}

interface RaftDependencies {
  readonly store: SwarmStore;
  readonly storage: FileRaftStore;
  readonly metrics: MetricsRegistry;
  readonly dialer: ManagerDialer;
}

async function startRaft(
  { electionTimeoutMs, identity, isFirst, platform, logger, onDiskStalled }: StartManagerOptions,
  { store, storage, dialer, metrics }: RaftDependencies,
): Promise<RaftNode> {
  const { raftId, formerRaftIds = [] } = identity.manager;
  const { clock, random } = platform;
  const id = toRaftNodeId(raftId);
  const memoryBytes = platform.machine.usableMemoryBytes?.() ?? Infinity;
  const logShare = Math.min(1, memoryBytes / LOG_MEMORY_BYTES);
  // No time slicing until a leader is known: the local log is replayed in one go, so that nothing
  // reads an older state than before the restart.
  let applySliceMs = Infinity;
  const raft = await createRaftNode({
    id,
    formerIds: formerRaftIds.map(toRaftNodeId),
    core: {
      bootstrap: isFirst ? { voters: [id] } : undefined,
      tickMs: RAFT_TICK_MS,
      random: random.next,
      electionTicks: electionTimeoutMs && Math.round(electionTimeoutMs / RAFT_TICK_MS),
    },
    storage,
    transport: { dial: (peer, protocol) => dialer.dial(peer, protocol as ProtocolName) },
    stateMachine: createStoreStateMachine(store, clock, () => applySliceMs),
    snapshots: {
      intervalEntries: () => clusterSpec(store).raftSnapshotIntervalEntries,
      trailingEntries: () => clusterSpec(store).raftTrailingEntries,
      intervalBytes: Math.ceil(SNAPSHOT_INTERVAL_BYTES * logShare),
      trailingBytes: Math.ceil(LOG_TRAILING_BYTES * logShare),
    },
    metrics,
    clock: { ...clock, now: clock.awake },
    logger,
  });
  raft.subscribe((event) => {
    if (event.type === "role" && event.leader !== undefined) applySliceMs = APPLY_SLICE_MS;
    if (event.type === "disk-stalled") onDiskStalled(true);
    if (event.type === "disk-recovered") onDiskStalled(false);
  });
  return raft;
}

async function hasQuorum(raft: RaftNode, timeoutMs: number): Promise<boolean> {
  try {
    await raft.read({ timeoutMs });
    return true;
  } catch (cause) {
    if (codeOf(cause) === "timeout") return false;
    throw new NodeError(
      "unavailable",
      `the manager on this node has stopped: ${messageOf(cause)}`,
      { cause },
    );
  }
}

async function transferLeadership(raft: RaftNode, logger: Logger): Promise<void> {
  if (raft.status().core.role !== "leader") return;
  try {
    const leader = await raft.transferLeadership();
    logger.info("leadership transferred", { leader });
  } catch (error) {
    logger.info("leadership not transferred", { error: messageOf(error) });
  }
}

function knownNodes(store: SwarmStore): ReturnType<RunningManager["knownNodes"]> {
  const found: { readonly id: string; readonly address: string }[] = [];
  for (const { id, description, status } of store.view().list("node")) {
    if (found.length === GOSSIP_SEEDS_MAX) break;
    if (description !== undefined && status.state !== "down") {
      found.push({ id, address: description.address });
    }
  }
  return found;
}

/** Whether the entry has a Raft id. Entries that this node stored as a worker have none. */
function isKnownManager(peer: Identity["managers"][number]): peer is KnownManager {
  return peer.raftId !== undefined;
}

/** The swarm's current settings, or the defaults in a new swarm. */
function clusterSpec(store: SwarmStore): ClusterSpec {
  const cluster = clusterOf(store.view());
  return cluster?.spec ?? defaultClusterSpec();
}
