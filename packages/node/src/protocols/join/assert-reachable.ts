import { isIP } from "node:net";
import type { Manager } from "@waggle/swarm-manager";
import { parseAddress } from "@waggle/transport";
import { isLoopback } from "../../base/addresses.ts";
import { messageOf, NodeError } from "../../base/errors.ts";

export interface ReachabilityOptions {
  readonly manager: Pick<Manager, "managers">;
  /** Rejects with the reason if nothing listens at the address. */
  readonly probe: (address: string) => Promise<void>;
  /** Whether a manager at this IP address reaches nodes on the loopback of this machine. */
  readonly isThisMachine: (host: string) => boolean;
}

/**
 * Without this check, an unreachable member would be listed as ready, but its logs and gossip would not work.
 * @throws NodeError `invalid-argument`
 */
export async function assertReachable(
  address: string,
  from: string,
  { manager, probe, isThisMachine }: ReachabilityOptions,
): Promise<void> {
  const managers = manager.managers().map((peer) => peer.address);
  const hosts = managers.map((known) => parseAddress(known).host);
  const isFromOutside = !isLoopback(from);
  if (isFromOutside && hosts.some(isLoopback)) {
    throw new NodeError(
      "invalid-argument",
      "the managers of this swarm are known by addresses on loopback, where other machines do not reach them. Nothing" +
        " changed. Create the swarm again on a node that was started with `swarm-node run --listen-addr HOST:PORT`.",
    );
  }
  const refuse = (reason: string, cause?: unknown): NodeError =>
    new NodeError(
      "invalid-argument",
      `the manager cannot reach this node at ${address}: ${reason}. Start the node with` +
        " `swarm-node run --listen-addr HOST:PORT` and an address that other machines reach, TCP and UDP; then join again.",
      { cause },
    );
  const hasOtherMachines =
    isFromOutside || hosts.some((host) => isIP(host) && !isLoopback(host) && !isThisMachine(host));
  if (isLoopback(parseAddress(address).host) && hasOtherMachines) {
    throw refuse("only its own machine reaches that address");
  }
  if (managers.includes(address)) throw refuse("that is the address of a manager");
  try {
    await probe(address);
  } catch (cause) {
    throw refuse(messageOf(cause), cause);
  }
}
