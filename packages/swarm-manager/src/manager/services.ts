import { STATE_VERSION } from "@waggle/swarm-state";
import { createServer, type Server } from "@waggle/swarm-state/calls";
import { swarmStateVersion } from "@waggle/swarm-state/internal";
import type { ControlApi } from "../api/control-api.ts";
import { createControlApi } from "../api/create-control-api.ts";
import { AuthorityReconciler } from "../authority/authority-reconciler.ts";
import { createDispatcher, type Dispatcher } from "../dispatcher/dispatcher.ts";
import { createLeaderService } from "../dispatcher/leader-service.ts";
import { ControlError, noLeader } from "../errors.ts";
import { dropExposedIssuers } from "../features/https/writes.ts";
import { createFeatureReconcilers } from "../features/index.ts";
import { createCallBatcher } from "../loop/call-batcher.ts";
import { createNodeMonitor } from "../liveness/node-monitor.ts";
import { silentLogger } from "../logger.ts";
import type { WorkSelection } from "../loop/reconcilers.ts";
import { CERTIFICATE_CALLS } from "../membership/certificate-calls.ts";
import { Certificates } from "../membership/certificate-service.ts";
import { createJoinService, type JoinService } from "../membership/join-service.ts";
import type { PeerDirectory } from "../membership/peer-directory.ts";
import { createRaftMembership } from "../membership/raft-membership.ts";
import { nodeRoleReconciler } from "../membership/role-reconciler.ts";
import { StateVersionReconciler } from "../membership/state-version-reconciler.ts";
import type { RaftPort } from "../ports/raft.ts";
import { managerClient } from "../requests.ts";
import type { SteadyClock } from "../steady-clock.ts";
import { fetchFailingWork, MANAGER_CALLS } from "./calls.ts";
import { createLeaderRoute, type LeaderRoute } from "./leader-route.ts";
import { createLeadership, type Leadership } from "./leadership.ts";
import { managerPeers, viewManagers } from "./managers-view.ts";
import type { ManagerOptions } from "./options.ts";

/** The parts of a manager. */
export interface ManagerComponents {
  /** The control API of this manager's own store. */
  readonly local: ControlApi;
  readonly joins: JoinService;
  readonly certificates: Certificates;
  readonly dispatcher: Dispatcher;
  readonly leader: LeaderRoute;
  readonly leadership: Leadership;
  /** Handles a call of another manager. */
  readonly answer: Server;
}

/** Wires up the manager's services. */
export function createServices(
  options: ManagerOptions,
  clock: SteadyClock,
  peers: PeerDirectory,
): ManagerComponents {
  const { self, store, raft, gossip, channels, crypto, logger = silentLogger } = options;
  const barrier = (): Promise<void> => passBarrier(raft);
  const shared = { ...options, clock, systemClock: options.clock, peers, logger, barrier };
  const stateVersion = (): number =>
    options.holdStateVersion === true ? swarmStateVersion(store.view()) : STATE_VERSION;
  const membership = createRaftMembership(raft, peers);
  const monitor = createNodeMonitor({ ...shared, isInContact: (id) => isInContact(options, id) });
  const versions = new StateVersionReconciler(shared);
  const service = createLeaderService({
    store,
    sessions: monitor,
    now: () => clock.now(),
    onAnnounced: (from) => versions.announced(from.managerId, from.stateVersion),
  });
  const controlled = {
    ...shared,
    membership,
    managers: () => viewManagers(store, raft, gossip),
    askFailingWork: (selection: WorkSelection) => fetchFailingWork(leader, clock, selection),
  };
  const local = createControlApi(controlled);
  const answer: Server = (method, params) => server(method, params);
  const leader = createLeaderRoute({ raft, channels, here: service, answer });
  const joins = createJoinService({ ...shared, versions });
  const certificates = new Certificates({
    ...shared,
    joins,
    leader: managerClient(CERTIFICATE_CALLS, (...call) => leader.call(...call)),
  });
  const handlers = {
    ...local,
    ...service,
    ...certificates.handlers,
    getStateVersion: stateVersion,
    confirmQuorum: () => barrier().then(() => true),
    getFailingWork: (selection: WorkSelection) => leadership.failingWork(selection),
  };
  const server = createServer(MANAGER_CALLS, handlers, ControlError);
  const batchSessions = createCallBatcher(clock);
  const dispatcher = createDispatcher({
    ...shared,
    // Sessions that pass the barrier together are also stored together.
    barrier: async () => {
      await batchSessions();
      await barrier();
    },
    managerId: self.nodeId,
    leader: leader.port,
    managers: () => managerPeers(store),
    stateVersion,
  });
  const authorityOptions = crypto && { ...shared, crypto, onCompromiseEnded: dropExposedIssuers };
  const leadership: Leadership = createLeadership({
    ...shared,
    monitor,
    createReconcilers: () => [
      nodeRoleReconciler({ store, clock, membership }),
      versions,
      ...(authorityOptions ? [new AuthorityReconciler(authorityOptions)] : []),
      ...createFeatureReconcilers({ ...controlled, failingWork: () => leadership.failingWork() }),
    ],
  });
  return { local, joins, certificates, dispatcher, leader, leadership, answer };
}

function isInContact({ self, store, raft }: ManagerOptions, managerId: string): boolean {
  const raftId = store.view().get("node", managerId)?.manager?.raftId;
  const peer = raft.status().core.peers.find(({ id }) => id === raftId);
  return managerId === self.nodeId || peer?.recentlyActive === true;
}

/**
 * Waits for Raft's read barrier.
 * @throws ControlError `no-leader`; otherwise the error of the read.
 */
async function passBarrier(raft: RaftPort): Promise<void> {
  try {
    await raft.read();
  } catch (cause) {
    throw raft.status().leader === undefined ? noLeader({ cause }) : cause;
  }
}
