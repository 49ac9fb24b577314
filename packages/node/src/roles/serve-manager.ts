import type { RaftNode } from "@waggle/raft";
import { ControlError, type Manager } from "@waggle/swarm-manager";
import type { SwarmStore, View } from "@waggle/swarm-state";
import { FRAME_BYTES_MAX_DEFAULT, parseAddress } from "@waggle/transport";
import type { Platform } from "../base/platform.ts";
import { serveAttachments } from "../protocols/attachments/server.ts";
import { serveRenewal } from "../protocols/certificates/server.ts";
import { createJoinServer } from "../protocols/join/server.ts";
import type { ManagerMonitor } from "./monitoring/manager-monitor.ts";
import { RAFT_REPORT_CALL } from "./monitoring/raft-reports.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import type { NodeNetwork } from "../peer/network/node-network.ts";
import type { Peer } from "../peer/network/peer.ts";
import { isUnspecified } from "../base/ip-address.ts";
import { isOwn } from "../peer/network/member-addresses.ts";
import { LOG_POSITION_CALL, logPosition } from "./raft/log-position.ts";
import { serveRpc } from "../peer/rpc/server.ts";

export interface ServeManagerOptions {
  readonly platform: Platform;
  readonly network: NodeNetwork;
  readonly raft: Pick<RaftNode, "accept" | "status">;
  readonly store: Pick<SwarmStore, "view" | "subscribe">;
  readonly manager: Manager;
  readonly monitor: Pick<ManagerMonitor, "raftReport">;
  /** The secret in the identity of a manager from an earlier release. */
  readonly swarmSecret: Uint8Array | undefined;
}

const RAFT_PROTOCOLS = [PROTOCOLS.raft.name, PROTOCOLS.raftSnapshot.name] as const;
const OTHER_PROTOCOLS = [
  PROTOCOLS.managerCalls.name,
  PROTOCOLS.session.name,
  PROTOCOLS.renew.name,
  PROTOCOLS.attach.name,
  PROTOCOLS.join.name,
] as const;

/** A manager's protocols on the node's port. They stop in two steps. */
export interface ManagerService {
  /** Stops those for agents, calls of other managers, and joining nodes. */
  endCalls(): void;
  /** Call it after Raft has stopped: a removed member must be reachable until the others know of its removal. */
  endRaft(): void;
}

/** Serves a manager's protocols and accepts the current join tokens. */
export function serveManager(options: ServeManagerOptions): ManagerService {
  const { network, raft, store, manager, swarmSecret, platform } = options;
  const { clock } = platform;
  for (const protocol of RAFT_PROTOCOLS) {
    network.serve(protocol, (connection) => raft.accept(connection));
  }
  network.serve(PROTOCOLS.managerCalls.name, (connection, peer) => {
    void serveRpc(connection, async (method, params) => {
      if (method === LOG_POSITION_CALL) return logPosition(raft);
      if (peer !== undefined) assertManager(store.view(), peer);
      if (method === RAFT_REPORT_CALL) return options.monitor.raftReport();
      return manager.answer(method, params);
    });
  });
  network.serve(PROTOCOLS.session.name, (connection, peer) => {
    const isMember = peer !== undefined && store.view().get("node", peer.nodeId) !== undefined;
    if (isMember) connection.setFrameBytesMax?.(FRAME_BYTES_MAX_DEFAULT);
    manager.acceptSession(connection, peer);
  });
  network.serve(PROTOCOLS.renew.name, (connection, peer) => {
    void serveRenewal(connection, peer ?? "shared-secret", manager, clock);
  });
  network.serve(PROTOCOLS.attach.name, (connection, peer) => {
    void serveAttachments(connection, peer, { store, control: manager.control, clock });
  });
  const cluster = () => [...store.view().list("cluster")][0];
  const serveJoin = createJoinServer({
    manager,
    cluster,
    swarmSecret,
    clock,
    probe: (address) => platform.network.probe(parseAddress(address)),
    isThisMachine: (host) => isUnspecified(network.address.host) && isOwn(host, platform.network),
  });
  network.serve(PROTOCOLS.join.name, (connection) => void serveJoin(connection));
  const useKeys = (): void => network.setJoinSecrets(cluster()?.joinSecrets);
  const unsubscribe = store.subscribe(({ changes, restored }) => {
    if (restored || changes.some(({ object }) => object.kind === "cluster")) useKeys();
  });
  useKeys();
  return {
    endCalls: () => {
      unsubscribe();
      for (const protocol of OTHER_PROTOCOLS) network.stopServing(protocol);
    },
    endRaft: () => {
      for (const protocol of RAFT_PROTOCOLS) network.stopServing(protocol);
    },
  };
}

/** A certificate alone is not enough for a call. The caller tries again, because this manager may be behind. */
function assertManager(view: View, { nodeId }: Peer): void {
  const node = view.get("node", nodeId);
  if (node?.manager !== undefined || node?.spec.role === "manager") return;
  throw new ControlError("unavailable", `node ${nodeId} is not a manager of this swarm`);
}
