import { type Address, isTransportError } from "@waggle/transport";
import type { NodeNetwork } from "./node-network.ts";
import { PROTOCOLS } from "./protocols.ts";

/**
 * Whether the manager at this address is certainly unsupported. Managers tell workers no release,
 * so this tries the newest protocol of 0.30.0, which 0.28.0 added. Never rejects.
 */
export async function isUnsupportedManager(
  network: Pick<NodeNetwork, "dial">,
  address: Address,
): Promise<boolean> {
  try {
    await (await network.dial(address, PROTOCOLS.blobTracker.name)).close();
    return false;
  } catch (error) {
    // No role may use an unknown protocol.
    const isRefused = isTransportError(error) && error.code === "refused";
    return isRefused && error.reason === "wrong-role";
  }
}
