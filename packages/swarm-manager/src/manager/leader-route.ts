import { noLeader } from "../errors.ts";
import { createRemoteLeader } from "../dispatcher/leader-calls.ts";
import type { LeaderPort } from "../dispatcher/leader-port.ts";
import type { ManagerChannels } from "../ports/manager-channels.ts";
import type { RaftPort } from "../ports/raft.ts";

/** Options of {@link createLeaderRoute}. */
export interface LeaderRouteOptions {
  readonly raft: Pick<RaftPort, "status">;
  readonly channels: Pick<ManagerChannels, "call">;
  /** This manager's leader service, used while it is the leader. */
  readonly here: LeaderPort;
  /** Handles a forwarded call on this manager. */
  readonly answer: (method: string, params: unknown) => Promise<unknown>;
}

/** Sends calls to the leader, which may be this manager. */
export interface LeaderRoute {
  /** For the reports of this manager's dispatcher. */
  readonly port: LeaderPort;
  /**
   * Calls a method on the leader.
   * @throws ControlError `no-leader` while there is no leader, and the errors of
   *   {@link ManagerChannels.call}.
   */
  call(
    method: string,
    params: unknown,
    options?: { readonly signal?: AbortSignal },
  ): Promise<unknown>;
}

export function createLeaderRoute({
  raft,
  channels,
  here,
  answer,
}: LeaderRouteOptions): LeaderRoute {
  const call: LeaderRoute["call"] = async (method, params, options = {}) => {
    const { id, leader } = raft.status();
    if (leader === undefined) throw noLeader();
    return leader === id ? answer(method, params) : channels.call(leader, method, params, options);
  };
  // Reports of this manager's sessions were checked when they were decoded, so the local leader
  // service is called directly.
  const port = createRemoteLeader((method, params) => {
    const { id, leader } = raft.status();
    return leader === id ? here[method](params as never) : call(method, params);
  });
  return { port, call };
}
