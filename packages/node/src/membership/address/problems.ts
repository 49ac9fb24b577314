// Messages for a node that has lost its address.
import { formatAddress, parseAddress } from "@waggle/transport";
import type { Host } from "../../base/addresses.ts";
import { addressesLike, type AddressRecord } from "../../peer/network/address-record.ts";
import type { MemberAddresses } from "../../peer/network/member-addresses.ts";
import { DEFAULT_PORT } from "../../peer/network/address-option.ts";
import { NAMED_ADDRESSES_MAX } from "../limits.ts";

/**
 * Describes a lost address. `undefined` if the machine has no other address either, and so is
 * merely offline.
 */
export function describeLostAddress(
  { address: lost, interfaceName }: AddressRecord,
  { advertiseAddress }: MemberAddresses,
  host: Host,
): string | undefined {
  const current = addressesLike(lost, host).slice(0, NAMED_ADDRESSES_MAX);
  const [first, second] = current;
  if (first === undefined) return undefined;
  const list = current.map((each) => `${each.address} on ${each.interfaceName}`).join(", ");
  const advertised = parseAddress(advertiseAddress);
  const chosen = second === undefined ? first.address : "ADDRESS";
  return (
    `The machine no longer has the node's address ${lost} on ${interfaceName}, so other nodes do not reach it. It has ${list}.` +
    ` Give it ${lost} again, or ${moveAdvice(advertised.host === lost ? chosen : advertised.host, advertised.port)}`
  );
}

/** Describes an unreachable node behind NAT, whose connections come from the IP address `seen`. */
export function describeUnreached({ advertiseAddress }: MemberAddresses, seen: string): string {
  const { host, port } = parseAddress(advertiseAddress);
  return (
    `Other nodes do not reach this one at its address ${host}, and its connections come from ${seen}.` +
    ` If that is the machine's address now, ${moveAdvice(seen, port)}`
  );
}

function moveAdvice(host: string, port: number): string {
  const address = port === DEFAULT_PORT ? host : formatAddress({ host, port });
  return (
    `move the node: \`swarm-node machine add USER@HOST --advertise-addr ${address}\`.` +
    " If you start the node yourself, give that option to `swarm-node run`, and correct its --listen-addr."
  );
}
