import { ControlError, type ManagerChannels } from "@waggle/swarm-manager";
import type { Clock } from "../../base/clock.ts";
import { codeOf, messageOf } from "../../base/errors.ts";
import { PAST_LEADERS_MAX } from "../limits.ts";
import { RemoteError, RpcClient, type RpcConnection, RpcLostError } from "./client.ts";

export interface ManagerChannelsOptions {
  /** Connects to the manager with the Raft id. */
  readonly dial: (raftId: number) => Promise<RpcConnection>;
  /** Connects to the manager at `host:port`. */
  readonly dialAddress: (address: string) => Promise<RpcConnection>;
  readonly clock: Pick<Clock, "setTimer">;
}

/** Calls to other managers, over one connection to each recent leader. */
export interface ClosableManagerChannels extends ManagerChannels {
  /**
   * Uses new connections for later calls. The current ones stay open for their responses, until the
   * network cuts them.
   */
  reconnect(): void;
  /** Closes all connections. Later calls fail. */
  close(): void;
}

export function createManagerChannels(options: ManagerChannelsOptions): ClosableManagerChannels {
  /** Ordered by their last use. */
  const clients = new Map<number, RpcClient>();
  let closed = false;
  const clientOf = (raftId: number): RpcClient => {
    if (closed) throw new ControlError("unavailable", "this manager is stopping");
    const client = clients.get(raftId) ?? new RpcClient(() => options.dial(raftId), options.clock);
    clients.delete(raftId);
    clients.set(raftId, client);
    const [oldest] = clients.keys();
    if (clients.size > PAST_LEADERS_MAX + 1 && oldest !== undefined) {
      clients.get(oldest)?.close();
      clients.delete(oldest);
    }
    return client;
  };
  return {
    call: async (raftId, method, params, callOptions) => {
      const client = clientOf(raftId);
      try {
        return await client.call(method, params, callOptions);
      } catch (error) {
        throw toControlError(error);
      }
    },
    probe: async (address) => {
      const connection = await options.dialAddress(address);
      await connection.close();
    },
    reconnect: () => clients.clear(),
    close: () => {
      closed = true;
      for (const client of clients.values()) client.close();
      clients.clear();
    },
  };
}

function toControlError(error: unknown): ControlError {
  if (error instanceof RemoteError) return ControlError.fromJSON(error);
  const maybeDone = codeOf(error) === "timeout" || (error instanceof RpcLostError && error.sent);
  return new ControlError(
    maybeDone ? "unknown-outcome" : "unavailable",
    maybeDone
      ? `the leader did not answer: ${messageOf(error)}. It may have executed the request: check before you repeat it.`
      : `the leader cannot be reached: ${messageOf(error)}`,
    { cause: error },
  );
}
