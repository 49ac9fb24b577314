import { isIP } from "node:net";
import { type Address, formatAddress } from "@waggle/transport";
import { type Host, isLoopback, isUnspecified } from "../base/addresses.ts";
import { NodeError } from "../base/errors.ts";
import { isLocalAddress } from "../peer/network/member-addresses.ts";
import {
  adviseListenAddress,
  DEFAULT_PORT,
  invalidAddress,
  parseAddressOption,
} from "../peer/network/address-option.ts";

/** A manager to join. */
export interface JoinTarget {
  readonly address: Address;
  /** Its host, resolved on this machine. */
  readonly ip: string;
}

/**
 * Resolves the managers' addresses.
 * @throws NodeError `invalid-argument` if one is invalid or does not resolve.
 */
export async function resolveJoinTargets(
  texts: readonly string[],
  host: Host,
): Promise<readonly JoinTarget[]> {
  return Promise.all(
    texts.map(async (text) => {
      const name = "address of a manager";
      const typed = parseAddressOption(text, name);
      const [ip] = isIP(typed.host) === 0 ? await host.lookUp(typed.host) : [typed.host];
      if (ip === undefined) throw invalidAddress(text, name, "the host name does not resolve");
      return { address: { host: typed.host, port: typed.port ?? DEFAULT_PORT }, ip };
    }),
  );
}

/**
 * Refuses a join if this node listens on loopback but a manager is on another machine, which could
 * not reach it.
 * @param advertise - The advertised address of this node.
 * @throws NodeError `invalid-argument`
 */
export async function assertReachableFrom(
  targets: readonly JoinTarget[],
  advertise: Address,
  host: Host,
): Promise<void> {
  const outside = targets.find(({ ip }) => !isLoopback(ip));
  if (outside === undefined || !isLoopback(advertise.host)) return;
  throw new NodeError(
    "invalid-argument",
    `this node listens only on ${advertise.host}, so the manager at ${formatAddress(outside.address)} cannot reach it.` +
      " Nothing changed. Start this node with" +
      ` \`swarm-node run --listen-addr ${await adviseListenAddress(outside.ip, host)}\`, and join again.`,
  );
}

/** Refuses a join to this node itself. @throws NodeError `invalid-argument` */
export function assertNotItself(
  targets: readonly JoinTarget[],
  listening: Address,
  host: Host,
): void {
  const itself = targets.find(
    ({ ip, address }) =>
      address.port === listening.port &&
      (ip === listening.host || (isUnspecified(listening.host) && isLocalAddress(ip, host))),
  );
  if (itself === undefined) return;
  const { address, ip } = itself;
  const advice = isLoopback(ip)
    ? " If the manager is on another machine, it listens on loopback there: create the swarm on a node that was started" +
      " with `swarm-node run --listen-addr HOST:PORT`."
    : "";
  throw new NodeError(
    "invalid-argument",
    `${formatAddress(address)} is the address of this node itself. Nothing changed. Use the address of a manager.${advice}`,
  );
}
