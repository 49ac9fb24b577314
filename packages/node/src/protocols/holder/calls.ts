import type { Node } from "@waggle/swarm-state";
import { withDeadline } from "@waggle/swarm-state/internal";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import * as z from "zod";
import type { GossipNetwork } from "../../peer/gossip/gossip-network.ts";
import { HOLDER_RESPONSE_TIMEOUT_MS, HOLDER_ATTEMPTS_MAX } from "./limits.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, overNewConnection } from "../../peer/rpc/client.ts";

/** A process that wants to act as a node. */
const claimSchema = z.object({
  /** Empty for a process that has no membership running yet. */
  runId: z.string().max(64),
  /** Where its connection comes from. Absent: it is the caller. */
  host: z.string().max(64).optional(),
});
export type Claim = z.output<typeof claimSchema>;

/** The calls of `holder/1`. */
export const HOLDER_CALLS = {
  /** To a node: which process holds its identity? The response is the id of its run. */
  identify: { request: claimSchema, answer: z.string() },
  /** To a manager: at which address does the caller's node run already? */
  "find-holder": { answer: z.string().nullable() },
  /**
   * To a node: if it does not reach the caller at this address, from which other host does the call
   * come?
   */
  "where-seen": { request: z.string().max(64), answer: z.string().max(64).nullable() },
};

/** What a caller needs of the node's network. */
export type Dialer = Pick<NodeNetwork, "dial" | "clock">;

/**
 * Asks the node at this address for the id of its run. Returns `undefined` if the node is not
 * there. `signal` is the deadline.
 */
export function identify(
  network: Dialer,
  { nodeId, address }: { readonly nodeId: string; readonly address: Address },
  claim: Claim,
  signal: AbortSignal,
): Promise<string | undefined> {
  const dial = () => network.dial(address, PROTOCOLS.holder.name, { nodeId, signal });
  const send = overNewConnection(dial, network.clock, { signal });
  return clientOf(HOLDER_CALLS, send)
    .identify(claim)
    .catch(() => undefined);
}

/** What a manager needs to look for the holder of an identity. */
export interface HolderSearch {
  readonly network: Dialer;
  readonly gossip: Pick<GossipNetwork, "addressOf" | "probeNow">;
}

/**
 * Returns the id of the run that responds as this node at its stored address, as {@link identify}
 * does. A holder that is only slow must not lose its identity, so it gets more time while gossip
 * sees it alive there.
 * @param unwanted - Ends the search.
 */
export async function findHolder(
  { network, gossip }: HolderSearch,
  { id: nodeId, description, status }: Node,
  claim: Claim,
  unwanted?: AbortSignal,
): Promise<string | undefined> {
  if (description === undefined) return undefined;
  const address = parseAddress(description.address);
  const isAliveThere = (): boolean => {
    const announced = gossip.addressOf(nodeId);
    return announced !== undefined && formatAddress(announced) === description.address;
  };
  if (status.state === "down" && gossip.addressOf(nodeId) === undefined) return undefined;
  for (let attempt = 1; ; attempt++) {
    const query = async (signal: AbortSignal) => ({
      runId: await identify(network, { nodeId, address }, claim, signal),
      isLate: signal.aborted && unwanted?.aborted !== true,
    });
    const { runId, isLate } = await withDeadline(
      network.clock,
      HOLDER_RESPONSE_TIMEOUT_MS,
      query,
      unwanted,
    );
    if (runId !== undefined) return runId;
    if (!isLate || !isAliveThere() || attempt === HOLDER_ATTEMPTS_MAX) return undefined;
    gossip.probeNow(nodeId);
  }
}

/**
 * Decides for a manager's dispatcher whether another process than the one of a new session holds
 * the node's identity.
 */
export async function hasOtherHolder(
  search: HolderSearch,
  node: Node,
  { runId = "", address }: NonNullable<Node["description"]>,
  host: string,
): Promise<boolean> {
  // A restart: the session comes from the node's own address, where only one process can listen.
  if (address === node.description?.address && parseAddress(address).host === host) return false;
  const found = await findHolder(search, node, { runId, host });
  return found !== undefined && found !== runId;
}
