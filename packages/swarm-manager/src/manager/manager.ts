import type { SwarmStore } from "@waggle/swarm-state";
import { orAborted } from "@waggle/swarm-state/internal";
import { missingStateVersion } from "../api/content-too-new.ts";
import type { ControlApi } from "../api/control-api.ts";
import { WRITE_METHODS } from "../api/control-methods.ts";
import { createForwardingControlApi, type ForwardingOptions } from "../api/forwarding.ts";
import { managersTooOld } from "../control/managers-too-old.ts";
import type { SessionChannel, SessionPeer } from "../dispatcher/session-channel.ts";
import { silentLogger } from "../logger.ts";
import type { FailingWork } from "../loop/reconcilers.ts";
import type { CertificateService } from "../membership/certificate-service.ts";
import type { JoinService } from "../membership/join-service.ts";
import { createPeerDirectory, type KnownManager } from "../membership/peer-directory.ts";
import { isRaftMember } from "../membership/raft-membership.ts";
import type { RaftPort } from "../ports/raft.ts";
import { managerClient } from "../requests.ts";
import { createSteadyClock } from "../steady-clock.ts";
import { findQuorum } from "./peer-queries.ts";
import { followRaft } from "./follow-raft.ts";
import type { LeaderRoute } from "./leader-route.ts";
import { LogWatch } from "./log-watch.ts";
import type { EndReason, ManagerOptions } from "./options.ts";
import { createServices } from "./services.ts";

/** A manager of a swarm, leader or follower. */
export interface Manager {
  /** The control API. Writes are forwarded to the leader. */
  readonly control: ControlApi;
  readonly joins: JoinService;
  readonly certificates: CertificateService;
  /**
   * Serves the connection of one agent until it ends. `peer` is the certificate that it presented.
   */
  acceptSession(channel: SessionChannel, peer?: SessionPeer): void;
  /**
   * Whether this manager has a leader, and keeps up with its log. Otherwise a new session would not
   * open soon, and its handshake would take the CPU time that Raft needs.
   */
  isReadyForSessions(): boolean;
  /**
   * Handles a call that another manager made with its {@link ManagerChannels}.
   * @throws ControlError
   */
  answer(method: string, params: unknown): Promise<unknown>;
  /**
   * Resolves when the swarm has its first objects. Rejects with the reason of `signal` if that is
   * aborted first.
   */
  initialised(signal: AbortSignal): Promise<void>;
  /** Whether there is a known leader, which calls need. */
  hasLeader(): boolean;
  /**
   * Returns another manager that has a quorum, with or without this one. `undefined` if none says
   * so within 5 s.
   */
  findQuorum(): Promise<KnownManager | undefined>;
  /** Whether this node is a member of the Raft group, as voter or learner. */
  isMember(): boolean;
  /** Whether this node was removed from the Raft group. It is then a worker. */
  isRemoved(): boolean;
  /** Number of agents that have their session with this manager. */
  sessions(): number;
  /**
   * The background work that fails, such as a deployment whose writes are refused. Empty unless
   * this is the leader.
   */
  failingWork(): readonly FailingWork[];
  /**
   * Whether so many nodes reconnect or answer late that silent ones get more time. False unless
   * this is the leader.
   */
  isRecovering(): boolean;
  /** The members of the Raft group with their nodes. */
  managers(): readonly KnownManager[];
  /**
   * Closes all sessions, transfers leadership if this manager is the leader, and stops Raft. Cannot
   * be started again.
   */
  stop(): Promise<void>;
}

/**
 * Creates and starts the services of a manager: control API, dispatcher, planners, node monitor and
 * joins.
 */
export function createManager(options: ManagerOptions): Manager {
  const { self, store, raft, channels, gossip, logger = silentLogger } = options;
  const clock = createSteadyClock(options.clock);
  const peers = options.peers ?? createPeerDirectory({ store });
  const services = createServices(options, clock, peers);
  const { local, joins, certificates, dispatcher, leader, leadership, answer } = services;
  let end: EndReason | undefined;
  followRaft({
    raft,
    peers,
    leadership,
    dispatcher,
    onEnded: (reason) => {
      end = reason;
      options.onEnded?.(reason);
    },
  });
  const logWatch = new LogWatch({ raft, peers, gossip, dispatcher, clock, logger });
  return {
    control: createForwardingControlApi({
      local,
      isLeader: watchRole(raft),
      call: forwardTo(leader, store),
      clock,
      isOver: () => end !== undefined,
      onLeaderChanged: (changed) => onLeaderChanged(raft, changed),
    }),
    joins,
    certificates,
    acceptSession: (channel, peer) => dispatcher.accept(channel, peer),
    isReadyForSessions: () => raft.status().leader !== undefined && logWatch.isCurrent,
    answer,
    initialised: (signal) => untilInitialised(store, signal),
    hasLeader: () => raft.status().leader !== undefined,
    findQuorum: () => findQuorum({ peers, channels, clock, selfId: self.nodeId }),
    isMember: () => isRaftMember(raft, self.raftId),
    isRemoved: () => end === "removed",
    sessions: () => dispatcher.nodes().length,
    isRecovering: () => leadership.isRecovering(),
    failingWork: () => leadership.failingWork(),
    managers: () => peers.all(),
    stop: async () => {
      logWatch.stop();
      await dispatcher.stop();
      await raft.stop();
      leadership.end();
    },
  };
}

/**
 * Forwards a call to the leader, unless the leader's release is too old and would ignore a part of
 * the request.
 */
function forwardTo(
  leader: Pick<LeaderRoute, "call">,
  store: SwarmStore,
): ForwardingOptions["call"] {
  const writes = managerClient(WRITE_METHODS, (...call) => leader.call(...call));
  return async (method, params, options) => {
    const needed = missingStateVersion(store.view(), method, params);
    if (needed !== undefined) throw managersTooOld(store.view(), needed);
    return await writes[method](params as never, options);
  };
}

/**
 * Returns a function that tells whether this manager leads. Every write checks this, and reading
 * the full Raft status is costly.
 */
function watchRole(raft: RaftPort): () => boolean {
  let isLeader: boolean | undefined;
  raft.subscribe(() => (isLeader = undefined));
  return () => (isLeader ??= raft.status().core.role === "leader");
}

/** Calls `changed` when there is a new leader, and when this manager can write as leader. */
function onLeaderChanged(raft: RaftPort, changed: () => void): () => void {
  return raft.subscribe((event) => {
    if (event.type === "leading") changed();
    if (event.type === "role" && event.leader !== undefined) changed();
  });
}

async function untilInitialised(store: SwarmStore, signal: AbortSignal): Promise<void> {
  const initialised = Promise.withResolvers<undefined>();
  const check = (): void => {
    if (store.view().count("cluster") > 0) initialised.resolve(undefined);
  };
  const unsubscribe = store.subscribe(check);
  check();
  await orAborted(initialised.promise, signal).finally(unsubscribe);
}
