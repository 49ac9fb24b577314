import { isIP } from "node:net";
import type { Manager } from "@waggle/swarm-manager";
import { type Address, formatAddress, parseAddress } from "@waggle/transport";
import { isLoopback } from "../../base/addresses.ts";
import { messageOf, NodeError } from "../../base/errors.ts";
import { DEFAULT_PORT } from "../../peer/network/address-option.ts";

const LISTEN_ELSEWHERE =
  "Start the node with `swarm-node run --listen-addr HOST:PORT` and an address that other machines reach, TCP and UDP;" +
  " then join again.";

export interface ReachabilityOptions {
  readonly manager: Pick<Manager, "managers">;
  /** Rejects with the reason if nothing listens at the address. */
  readonly probe: (address: string) => Promise<void>;
  /**
   * Whether the IP address belongs to this machine, so that a node there can reach its loopback
   * addresses.
   */
  readonly isThisMachine: (host: string) => boolean;
}

/**
 * Checks that a joining node is reachable. Otherwise an unreachable member would be listed as
 * ready, but its logs and gossip would not work.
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
  const tried = parseAddress(address);
  const refuse = (reason: string, advice: string, cause?: unknown): NodeError =>
    new NodeError(
      "invalid-argument",
      `the manager cannot reach this node at ${address}: ${reason}. ${advice}`,
      { cause },
    );
  const hasOtherMachines =
    isFromOutside || hosts.some((host) => isIP(host) && !isLoopback(host) && !isThisMachine(host));
  if (isLoopback(tried.host) && hasOtherMachines) {
    throw refuse("only its own machine reaches that address", LISTEN_ELSEWHERE);
  }
  const advice = isFromOutside ? adviceFor(tried, from) : LISTEN_ELSEWHERE;
  // Machines of different clouds can have the same private address. The probe would then reach this
  // manager.
  const isOwnPort =
    isFromOutside &&
    !isThisMachine(from) &&
    isThisMachine(tried.host) &&
    managers.some((known) => parseAddress(known).port === tried.port);
  if (isOwnPort || managers.includes(address)) {
    throw refuse("that is the address of a manager", advice);
  }
  try {
    await probe(address);
  } catch (cause) {
    throw refuse(messageOf(cause), advice, cause);
  }
}

/** What to do for a node of another machine, whose connection came from the IP address `from`. */
function adviceFor({ host, port }: Address, from: string): string {
  const seen = `Nothing changed. The manager saw this node's connection come from ${from}.`;
  const open = `open TCP and UDP port ${port} of this node in all firewalls, such as a security group`;
  if (from === host) {
    return `${seen} Check that the node listens on that port, and ${open}; then join again.`;
  }
  const advised = port === DEFAULT_PORT ? from : formatAddress({ host: from, port });
  return `${seen} If that address leads to this machine, join again with \`--advertise-addr ${advised}\`. Otherwise ${open}.`;
}
