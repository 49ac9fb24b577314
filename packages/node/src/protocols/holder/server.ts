import { createObjectId } from "@waggle/swarm-identity";
import type { Node } from "@waggle/swarm-state";
import { createServer, type Handlers } from "@waggle/swarm-state/calls";
import type { Conditions } from "../../base/conditions.ts";
import { NodeError } from "../../base/errors.ts";
import { HOLDER_CHECK_MS } from "./limits.ts";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import type { Peer } from "../../peer/network/peer.ts";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { serveRpcFor } from "../../peer/rpc/server.ts";
import { findHolder, HOLDER_CALLS, type HolderSearch } from "./calls.ts";
import { reportObservedAddress } from "./observed-address.ts";

/** Time without an announcement after which a node stops reporting its duplicate. */
const COPY_FORGOTTEN_MS = 20_000;

export interface HolderServerOptions extends HolderSearch {
  readonly nodeId: string;
  readonly network: Pick<NodeNetwork, "dial" | "serve" | "clock" | "random">;
  readonly conditions: Pick<Conditions, "set">;
  /** A node of the state, if this node is a manager. */
  readonly nodeOf: (nodeId: string) => Node | undefined;
  readonly signal: AbortSignal;
}

/**
 * Serves `holder/1`, and reports a condition while a copy of this node asks for its identity.
 * Returns the id of this run.
 */
export function serveHolder(options: HolderServerOptions): string {
  const { nodeId, network, gossip, conditions, signal } = options;
  const runId = createObjectId(network.random.bytes);
  let cancelForgetting: (() => void) | undefined;
  const forgetCopy = (): void => {
    cancelForgetting?.();
    conditions.set("holder", []);
  };
  const reportCopy = (host: string): void => {
    const message =
      `A copy of this node runs on ${host} and is refused. Stop it, or run` +
      " `docker swarm leave` there and join it as a new node.";
    conditions.set("holder", [{ kind: "identity", message }]);
    cancelForgetting?.();
    cancelForgetting = network.clock.setTimer(COPY_FORGOTTEN_MS, forgetCopy, { ref: false });
  };
  signal.addEventListener("abort", forgetCopy, { once: true });
  network.serve(PROTOCOLS.holder.name, (connection, peer) => {
    const { host } = connection.remote;
    // Cancel the search when the caller disconnects. It may then have started at the node's
    // address, and would mistake the query for that of a duplicate.
    const gone = new AbortController();
    void connection.closed.then(() => gone.abort());
    const handlers: Handlers<typeof HOLDER_CALLS> = {
      "find-holder": async () =>
        (await findHolderAddress(options, peer, host, gone.signal)) ?? null,
      "where-seen": (address) =>
        peer === undefined
          ? null
          : reportObservedAddress(network, { nodeId: peer.nodeId, host }, address),
      identify: (claim) => {
        const isTrusted = peer?.role === "manager" || peer?.nodeId === nodeId;
        // A manager may pass on this node's own request late. A copy on this machine also asks
        // directly.
        const mayBeOwn =
          claim.runId === "" &&
          claim.host !== undefined &&
          claim.host === gossip.addressOf(nodeId)?.host;
        if (isTrusted && claim.runId !== runId && !mayBeOwn && !signal.aborted) {
          reportCopy(claim.host ?? host);
        }
        return runId;
      },
    };
    const server = createServer(HOLDER_CALLS, handlers, NodeError);
    serveRpcFor(connection, network.clock, HOLDER_CHECK_MS, server);
  });
  return runId;
}

async function findHolderAddress(
  options: HolderServerOptions,
  peer: Peer | undefined,
  host: string,
  gone: AbortSignal,
): Promise<string | undefined> {
  const node = peer && options.nodeOf(peer.nodeId);
  if (node === undefined) throw new NodeError("unavailable", "this node does not know the caller");
  const runId = await findHolder(options, node, { runId: "", host }, gone);
  return runId === undefined ? undefined : node.description?.address;
}
