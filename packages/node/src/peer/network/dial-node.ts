import type { Node } from "@waggle/swarm-state";
import { type Connection, parseAddress } from "@waggle/transport";
import { NodeError } from "../../base/errors.ts";
import type { DialNodeOptions, NodeNetwork } from "./node-network.ts";
import type { ProtocolName } from "./protocols.ts";

/** Connects to a node of the state at its stored address. The other side must prove that it is this node. */
export async function dialNode(
  network: Pick<NodeNetwork, "dial">,
  { id, description }: Node,
  protocol: ProtocolName,
  options: Pick<DialNodeOptions, "signal"> = {},
): Promise<Connection> {
  if (description === undefined)
    throw new NodeError("unavailable", `node ${id} has no address yet`);
  return network.dial(parseAddress(description.address), protocol, { ...options, nodeId: id });
}
