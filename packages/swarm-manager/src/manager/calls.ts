import type { Client } from "@waggle/swarm-state/calls";
import { flag, number, type Schema } from "@waggle/swarm-state/schema";
import { WRITE_METHODS } from "../api/control-methods.ts";
import { DISPATCHER_CALLS } from "../dispatcher/leader-calls.ts";
import { CERTIFICATE_CALLS, type CertificateCalls } from "../membership/certificate-calls.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";
import { type CallOptions, managerClient } from "../requests.ts";

/** The calls that every manager answers, not only the leader. */
interface PeerCalls {
  /** The manager's `STATE_VERSION`. Earlier releases do not know this call. */
  readonly getStateVersion: { readonly answer: Schema<number> };
  /** Answered once a leader and a quorum have confirmed a read there. */
  readonly confirmQuorum: { readonly answer: Schema<boolean> };
}

const PEER_CALLS: PeerCalls = {
  getStateVersion: { answer: number() },
  confirmQuorum: { answer: flag },
};

/** All calls between managers. */
export const MANAGER_CALLS: typeof WRITE_METHODS &
  typeof DISPATCHER_CALLS &
  CertificateCalls &
  PeerCalls = {
  ...WRITE_METHODS,
  ...DISPATCHER_CALLS,
  ...CERTIFICATE_CALLS,
  ...PEER_CALLS,
};

/** A client for the manager with this Raft id. */
export function peerClient(
  channels: Pick<ManagerChannels, "call">,
  raftId: number,
): Client<PeerCalls, CallOptions> {
  return managerClient(PEER_CALLS, (...call) => channels.call(raftId, ...call));
}
