import type { Client } from "@waggle/swarm-state/calls";
import { withDeadline } from "@waggle/swarm-state/internal";
import { flag, list, number, optional, record } from "@waggle/swarm-state/schema";
import type { Schema } from "@waggle/swarm-state/schema";
import { WRITE_METHODS } from "../api/control-methods.ts";
import type { Clock } from "../clock.ts";
import { DISPATCHER_CALLS } from "../dispatcher/leader-calls.ts";
import type { FailingWork, WorkSelection } from "../loop/reconcilers.ts";
import { CERTIFICATE_CALLS, type CertificateCalls } from "../membership/certificate-calls.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";
import { anyText, type CallOptions, managerClient } from "../requests.ts";
import type { LeaderRoute } from "./leader-route.ts";

/**
 * Time for which `explain` waits for the errors of the leader's background work. It then responds
 * without them.
 */
const FAILING_WORK_TIMEOUT_MS = 2_000;

/** The calls that every manager serves, not only the leader. */
interface PeerCalls {
  /** The state version that the manager announces. Only managers of 0.30.0 make this call. */
  readonly getStateVersion: { readonly answer: Schema<number> };
  /** Responds once a leader and a quorum have confirmed a read on that manager. */
  readonly confirmQuorum: { readonly answer: Schema<boolean> };
  /** The failing background work. Empty unless the manager is the leader. */
  readonly getFailingWork: {
    readonly request: Schema<WorkSelection>;
    readonly answer: Schema<readonly FailingWork[]>;
  };
}

const PEER_CALLS: PeerCalls = {
  getStateVersion: { answer: number() },
  confirmQuorum: { answer: flag },
  getFailingWork: {
    request: record<WorkSelection>({ serviceId: optional(anyText), stack: optional(anyText) }),
    answer: list(
      record<FailingWork>({
        reconciler: anyText,
        key: anyText,
        work: anyText,
        code: anyText,
        message: anyText,
        count: number(),
        atMs: number(),
      }),
      Infinity,
    ),
  },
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

/** Fetches the leader's failing work. Returns nothing if the leader does not respond in time. */
export function fetchFailingWork(
  leader: Pick<LeaderRoute, "call">,
  clock: Clock,
  selection: WorkSelection,
): Promise<readonly FailingWork[]> {
  const client = managerClient(PEER_CALLS, (...call) => leader.call(...call));
  return withDeadline(clock, FAILING_WORK_TIMEOUT_MS, (signal) =>
    client.getFailingWork(selection, { signal }),
  ).catch(() => []);
}
