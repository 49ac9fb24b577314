// Both sides of the call by which a node behind NAT learns that its address no longer leads to it.
import { withDeadline } from "@waggle/swarm-state/internal";
import { type Address, parseAddress } from "@waggle/transport";
import { PROTOCOLS } from "../../peer/network/protocols.ts";
import { clientOf, overNewConnection } from "../../peer/rpc/client.ts";
import { type Dialer, HOLDER_CALLS } from "./calls.ts";
import { HOLDER_CHECK_MS, WITNESSES_MAX } from "./limits.ts";

/** Timeout for a peer to connect back to a node behind NAT. */
const CALL_BACK_MS = 5_000;

/**
 * Asks peers to connect back to `own`. If none can, returns the different source IP address that
 * they observe for this node. Never rejects.
 */
export async function queryObservedAddress(
  network: Dialer,
  own: string,
  peers: readonly Address[],
  stopped: AbortSignal,
): Promise<string | undefined> {
  let seen: string | undefined;
  for (const peer of peers.slice(0, WITNESSES_MAX)) {
    const query = (signal: AbortSignal): Promise<string | null> => {
      const dial = () => network.dial(peer, PROTOCOLS.holder.name, { signal });
      return clientOf(HOLDER_CALLS, overNewConnection(dial, network.clock, { signal }))[
        "where-seen"
      ](own);
    };
    // The peer may be down.
    const answer = await withDeadline(network.clock, HOLDER_CHECK_MS, query, stopped).catch(
      () => undefined,
    );
    if (answer === null || stopped.aborted) return undefined;
    seen ??= answer;
  }
  return seen;
}

/** Returns the host of the caller's connection, or `null` if its advertised address is right. */
export async function reportObservedAddress(
  network: Dialer,
  { nodeId, host }: { readonly nodeId: string; readonly host: string },
  advertised: string,
): Promise<string | null> {
  const address = parseAddress(advertised);
  if (address.host === host) return null;
  const dial = (signal: AbortSignal) =>
    network.dial(address, PROTOCOLS.holder.name, { nodeId, signal });
  const connection = await withDeadline(network.clock, CALL_BACK_MS, dial).catch(() => undefined);
  connection?.destroy();
  return connection === undefined ? host : null;
}
