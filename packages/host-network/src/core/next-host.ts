import type { OverlayNetwork } from "../types.ts";
import { parseIpv4 } from "./ipv4.ts";
import type { NetworkModel } from "./model.ts";

/**
 * Address of another host in a network, whose DNS server is the fallback for this host's: the next
 * higher address, or else the lowest. `undefined` if there is no other host.
 */
export function nextHostAddress(model: NetworkModel, network: OverlayNetwork): string | undefined {
  const own = parseIpv4(network.address) ?? 0;
  let next: { readonly address: string; readonly distance: number } | undefined;
  for (const id of model.membersByNetwork.get(network.id)) {
    const member = model.members.get(id);
    if (member?.isHost !== true || member.host === undefined) continue;
    const address = member.addresses.find(({ networkId }) => networkId === network.id)?.address;
    if (address === undefined) continue;
    const other = { address, distance: distance(own, address) };
    if (next === undefined || other.distance < next.distance) next = other;
  }
  return next?.address;
}

function distance(own: number, address: string): number {
  const other = parseIpv4(address) ?? 0;
  return other > own ? other - own : other - own + 2 ** 32;
}
