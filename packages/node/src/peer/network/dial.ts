import type { Node } from "@waggle/swarm-state";
import { orTimeout } from "@waggle/swarm-state/internal";
import { type Address, type Connection, formatAddress, parseAddress } from "@waggle/transport";
import { NodeError } from "../../base/errors.ts";
import type { ProtocolName } from "./protocols.ts";
import type { DialNodeOptions, NodeNetwork } from "./node-network.ts";

/**
 * Time after which a node that announces another address than the stored one is tried at the stored
 * address too.
 */
const MOVED_DIAL_DELAY_MS = 250;

/** Where to find a node that may have moved. */
export interface NodeAddresses {
  /** The stored address. */
  readonly stored: Address;
  /**
   * The address that the node announces by gossip, if it is alive. Newer than the stored one if
   * they differ.
   */
  readonly announced: Address | undefined;
}

/**
 * Connects to a node at the address that it announces. If that fails or takes long, also at its
 * stored address.
 */
export async function dialMoved(
  network: Pick<NodeNetwork, "dial" | "clock">,
  { stored, announced }: NodeAddresses,
  protocol: ProtocolName,
  options: DialNodeOptions,
): Promise<Connection> {
  if (announced === undefined || formatAddress(announced) === formatAddress(stored)) {
    return network.dial(stored, protocol, options);
  }
  const first = network.dial(announced, protocol, options);
  const early = await orTimeout(network.clock, MOVED_DIAL_DELAY_MS, first).catch(
    () => "failed" as const,
  );
  if (typeof early !== "string") return early;
  const second = network.dial(stored, protocol, options);
  try {
    const fastest = await Promise.any([first, second]);
    for (const dial of [first, second]) {
      dial.then((each) => (each === fastest ? undefined : each.destroy())).catch(() => undefined);
    }
    return fastest;
  } catch {
    // Both failed. The user knows the stored address, so return its error.
    return second;
  }
}

/**
 * Connects to a node of the state at its stored address. The other side must prove that it is this
 * node.
 */
export async function dialNode(
  network: Pick<NodeNetwork, "dial">,
  { id, description }: Node,
  protocol: ProtocolName,
  options: Pick<DialNodeOptions, "signal"> = {},
): Promise<Connection> {
  if (description === undefined) {
    throw new NodeError("unavailable", `node ${id} has no address yet`);
  }
  return network.dial(parseAddress(description.address), protocol, { ...options, nodeId: id });
}
