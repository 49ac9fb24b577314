import type { LeaseAccess, LeaseGrant, Node } from "@waggle/swarm-state";
import type { Server } from "@waggle/swarm-state/calls";
import { orTimeout } from "@waggle/swarm-state/internal";
import { parseAddress } from "@waggle/transport";
import * as z from "zod";
import { withUnrefTimers } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { type ProtocolName, PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, RpcClient } from "../../peer/rpc/client.ts";
import { LEASE_CALL_TIMEOUT_MS } from "./limits.ts";

/** A connection without calls is closed after this time. */
const LEASE_CONNECTION_IDLE_MS = 30_000;

type Network = Pick<NodeNetwork, "dial" | "clock">;
type Target = LeaseGrant["standby"];

const [text, flag] = [z.string(), z.boolean()];
const listOf = <T extends z.ZodRawShape>(shape: T) => z.array(z.object(shape)).readonly();

export const grantsSchema = listOf({
  id: text,
  volume: text,
  standby: z.object({ nodeId: text, address: text }),
});
export const renewalsSchema = listOf({ id: text, holderId: text, isRevoked: flag });

/** The calls of `volume-leases/1`. */
export const LEASE_CALLS = {
  report: {
    request: z.object({ isHolder: flag }),
    answer: z.object({
      ticket: text,
      held: listOf({
        id: text,
        volume: text,
        isEnforced: flag,
        isInUse: flag,
        reachesStandby: flag,
      }),
      renewed: listOf({ id: text, silentMs: z.number(), isRevoked: flag, mayBeRebooting: flag }),
      stopping: z.enum(["restart", "shutdown"]).optional(),
      error: text.optional(),
    }),
  },
  update: {
    request: z.object({
      ticket: text,
      grants: grantsSchema,
      lost: z.array(text).readonly(),
      renewals: renewalsSchema,
      awaitsCopy: flag.optional(),
    }),
  },
};

/** The calls of `lease-renewal/1`. */
export const RENEWAL_CALLS = {
  renew: {
    request: z.object({ ids: z.array(text), isShuttingDown: flag }),
    answer: z.object({ ids: z.array(text) }),
  },
};

/** Returns the function with which this manager reaches the leases of a node. */
export function connectLeases(network: Network): (node: Node) => LeaseAccess {
  const senderTo = createSenders(network, PROTOCOLS.volumeLeases.name);
  return ({ id: nodeId, description }) =>
    clientOf(LEASE_CALLS, senderTo({ nodeId, address: description?.address ?? "" }));
}

/**
 * Keeps one connection to each node, because a busy machine may be too slow for a handshake at each
 * renewal. A failed call drops it: after a partition, TCP would wait long before it sends again.
 */
export function createSenders(network: Network, protocol: ProtocolName): (to: Target) => Server {
  const timers = withUnrefTimers(network.clock);
  const idle = new Map<string, { client: RpcClient; cancelClose: () => void }>();
  const take = (nodeId: string): RpcClient | undefined => {
    const entry = idle.get(nodeId);
    idle.delete(nodeId);
    entry?.cancelClose();
    return entry?.client;
  };
  return ({ nodeId, address }) =>
    async (method, params) => {
      const dial = () => network.dial(parseAddress(address), protocol, { nodeId });
      const client = take(nodeId) ?? new RpcClient(dial, timers);
      try {
        const answer = await orTimeout(timers, LEASE_CALL_TIMEOUT_MS, client.call(method, params));
        if (answer === "timeout") {
          throw new NodeError("timeout", "the node has not responded in time");
        }
        const closeIdle = (): void => take(nodeId)?.close();
        // A concurrent call may have left its own connection.
        closeIdle();
        const cancelClose = timers.setTimer(LEASE_CONNECTION_IDLE_MS, closeIdle);
        idle.set(nodeId, { client, cancelClose });
        return answer;
      } catch (error) {
        client.close();
        throw error;
      }
    };
}
