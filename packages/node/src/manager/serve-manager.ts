import type { RaftNode } from "@waggle/raft";
import { ControlError, type Manager } from "@waggle/swarm-manager";
import type { SwarmStore, View } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { createServer, type Server } from "@waggle/swarm-state/calls";
import { FRAME_BYTES_MAX_DEFAULT, parseAddress } from "@waggle/transport";
import { isUnspecified } from "../base/addresses.ts";
import { PEER_VERSION } from "../base/oldest-peer.ts";
import type { Platform } from "../base/platform.ts";
import { serveAttachments } from "../protocols/attachments/calls.ts";
import { serveRenewal } from "../protocols/certificates/server.ts";
import { createJoinServer } from "../protocols/join/server.ts";
import { RAFT_CALLS } from "./manager-calls.ts";
import type { ManagerMonitor } from "./monitoring/manager-monitor.ts";
import { type ProtocolName, PROTOCOLS } from "../peer/network/protocols.ts";
import type { ConnectionHandler, NodeNetwork } from "../peer/network/node-network.ts";
import type { Peer } from "../peer/network/peer.ts";
import { isLocalAddress } from "../peer/network/member-addresses.ts";
import { logPosition } from "./raft/log-position.ts";
import type { ManagerDialer } from "./raft/manager-dialer.ts";
import type { ReleaseGuard } from "./release-guard.ts";
import { serveRpc } from "../peer/rpc/server.ts";

export interface ServeManagerOptions {
  readonly platform: Platform;
  readonly network: NodeNetwork;
  readonly raft: Pick<RaftNode, "accept" | "status">;
  readonly dialer: Pick<ManagerDialer, "addSender">;
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly manager: Manager;
  readonly monitor: Pick<ManagerMonitor, "raftReport">;
  readonly releases: Pick<ReleaseGuard, "checkJoiner" | "avoids">;
  /** The shared secret in the identity, while the swarm changes to certificates. */
  readonly swarmSecret: Uint8Array | undefined;
}

/** A manager's protocols on the node's port. They stop in two steps. */
export interface ManagerService {
  /** Stops serving agents, other managers' calls, and joining nodes. */
  endCalls(): void;
  /**
   * Stops serving Raft. Call it after Raft has stopped: a removed member must be reachable until
   * the others know of its removal.
   */
  endRaft(): void;
}

/** Serves a manager's protocols and accepts the current join tokens. */
export function serveManager(options: ServeManagerOptions): ManagerService {
  const { network, raft, dialer, store, manager, swarmSecret, platform } = options;
  const { clock } = platform;
  const cluster = () => clusterOf(store.view());
  const serveJoin = createJoinServer({
    manager,
    cluster,
    swarmSecret,
    clock,
    checkJoiner: (nodeId) => options.releases.checkJoiner(nodeId),
    probe: (address) => platform.network.probe(parseAddress(address)),
    isThisMachine: (host) =>
      isUnspecified(network.address.host) && isLocalAddress(host, platform.network),
  });
  const serveRaft: ConnectionHandler = (connection, peer) => {
    // This manager would follow such a leader without ever answering it.
    if (peer !== undefined && options.releases.avoids(peer.nodeId)) {
      connection.destroy();
      return;
    }
    raft.accept(connection, (raftId) => {
      if (peer !== undefined) dialer.addSender(connection, { raftId, nodeId: peer.nodeId });
    });
  };
  const endRaft = serveAll(network, {
    [PROTOCOLS.raft.name]: serveRaft,
    [PROTOCOLS.raftSnapshot.name]: serveRaft,
  });
  const endOthers = serveAll(network, {
    [PROTOCOLS.managerCalls.name]: (connection, peer) =>
      void serveRpc(connection, managerServer(options, peer)),
    [PROTOCOLS.session.name]: (connection, peer) => {
      const isMember = peer !== undefined && store.view().get("node", peer.nodeId) !== undefined;
      if (isMember) connection.setFrameBytesMax?.(FRAME_BYTES_MAX_DEFAULT);
      manager.acceptSession(connection, peer);
    },
    [PROTOCOLS.renew.name]: (connection, peer) =>
      serveRenewal(connection, peer ?? "shared-secret", manager, clock),
    [PROTOCOLS.attach.name]: (connection, peer) =>
      serveAttachments(connection, peer, { store, control: manager.control, clock }),
    [PROTOCOLS.join.name]: (connection) => void serveJoin(connection),
  });
  network.admitSessionsWhile(() => manager.isReadyForSessions());
  const useKeys = (): void => network.setJoinSecrets(cluster()?.joinSecrets);
  const unsubscribe = store.subscribe(({ changes, restored }) => {
    if (restored || changes.some(({ object }) => object.kind === "cluster")) useKeys();
  });
  useKeys();
  return {
    endCalls: () => {
      unsubscribe();
      endOthers();
    },
    endRaft,
  };
}

/** Returns a function that stops serving these protocols. */
function serveAll(
  network: NodeNetwork,
  handlers: Partial<Record<ProtocolName, ConnectionHandler>>,
): () => void {
  const entries = Object.entries(handlers) as [ProtocolName, ConnectionHandler][];
  for (const [protocol, handler] of entries) network.serve(protocol, handler);
  return () => {
    for (const [protocol] of entries) network.stopServing(protocol);
  };
}

/** Handles `manager/1`. Only two calls are open to a manager that the state does not have. */
function managerServer(
  { raft, store, manager, monitor }: ServeManagerOptions,
  peer: Peer | undefined,
): Server {
  const handlers = {
    getLogPosition: () => logPosition(raft),
    getRaftReport: () => monitor.raftReport(),
    getPeerVersion: () => PEER_VERSION,
  };
  const own = createServer(RAFT_CALLS, handlers, ControlError);
  return async (method, params) => {
    const isOpen = method === "getLogPosition" || method === "getPeerVersion";
    if (peer !== undefined && !isOpen) assertManager(store.view(), peer);
    return Object.hasOwn(RAFT_CALLS, method) ? own(method, params) : manager.answer(method, params);
  };
}

/**
 * Checks that the state lists the peer as a manager; a certificate alone is not enough. The caller
 * retries, because this manager may be behind.
 */
function assertManager(view: View, { nodeId }: Peer): void {
  const node = view.get("node", nodeId);
  if (node?.manager !== undefined || node?.spec.role === "manager") return;
  throw new ControlError("unavailable", `node ${nodeId} is not a manager of this swarm`);
}
