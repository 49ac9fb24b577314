import { parseAddress } from "@waggle/transport";
import { timeoutSignal } from "../base/clock.ts";
import type { NodeContext } from "../base/context.ts";
import { messageOf } from "../base/errors.ts";
import type { Identity } from "../base/identity/identity.ts";
import { clientOf, overNewConnection } from "../peer/rpc/client.ts";
import { HOLDER_RESPONSE_TIMEOUT_MS, HOLDER_CHECK_MS } from "../protocols/holder/limits.ts";
import { type NodeNetwork, openNodeNetwork } from "../peer/network/node-network.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";
import { HOLDER_CALLS, identify } from "../protocols/holder/calls.ts";

/**
 * Returns the address at which another process runs with this identity, if there is one. It asks at
 * the identity's own address, and all managers, of which the first to respond decides. Call it
 * before the node's port is open. Never rejects.
 */
export async function findOriginal(
  context: NodeContext,
  identity: Identity,
): Promise<string | undefined> {
  if (identity.credentials === undefined) return undefined;
  const done = new AbortController();
  let network: NodeNetwork | undefined;
  try {
    // Only for dialling. The stored address may belong to the original.
    network = await openNodeNetwork(context, { host: "127.0.0.1", port: 0 });
    network.setIdentity(identity);
    return (await Promise.any(startHolderQueries(network, identity, done.signal))) ?? undefined;
  } catch (error) {
    context.logger.debug("no other process with this identity was found", {
      error: messageOf(error),
    });
    return undefined;
  } finally {
    done.abort();
    await network?.close();
  }
}

/**
 * Starts concurrent queries for another process with this identity. Each promise resolves to its
 * address, or to `null` if there is none, and rejects without a valid response.
 */
function startHolderQueries(
  network: NodeNetwork,
  identity: Identity,
  done: AbortSignal,
): Promise<string | null>[] {
  const { nodeId, advertiseAddress, managers } = identity;
  const signal = timeoutSignal(network.clock, HOLDER_RESPONSE_TIMEOUT_MS);
  const own = { nodeId, address: parseAddress(advertiseAddress) };
  const direct = identify(network, own, { runId: "" }, signal).then((runId) =>
    runId === undefined ? Promise.reject(new Error("no answer")) : advertiseAddress,
  );
  const others = managers.filter((manager) => manager.nodeId !== nodeId);
  const ofManagers = others.map(async ({ address }) => {
    const dial = () => network.dial(parseAddress(address), PROTOCOLS.holder.name, { signal });
    const send = overNewConnection(dial, network.clock, {
      timeoutMs: HOLDER_CHECK_MS,
      signal: done,
    });
    return clientOf(HOLDER_CALLS, send)["find-holder"](null);
  });
  return [direct, ...ofManagers];
}
