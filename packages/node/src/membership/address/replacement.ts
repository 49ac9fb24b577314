import { isPublicAddress } from "@waggle/client/internal";
import type { Host } from "../../base/addresses.ts";
import type { NodeContext } from "../../base/context.ts";
import {
  addressesLike,
  addressesOn,
  type AddressRecord,
} from "../../peer/network/address-record.ts";
import { parseAddressOption } from "../../peer/network/address-option.ts";

/** The address that has replaced a lost one, if the node may adopt it automatically. */
export function replacementAddressOf(
  { address: lost, interfaceName, others }: AddressRecord,
  started: Pick<NodeContext, "listenAddress" | "advertiseAddress">,
  host: Host,
): string | undefined {
  const isExplicit = [started.listenAddress, started.advertiseAddress].some(
    (text = "") => text !== "" && parseAddressOption(text, "--advertise-addr").host === lost,
  );
  const current = addressesOn(interfaceName, addressesLike(lost, host));
  const [added, ...more] = current.filter((address) => !others.includes(address));
  if (isExplicit || added === undefined || more.length > 0) return undefined;
  // If another address of the interface is gone too, the new one may be its replacement, and the
  // node's own may still come back.
  if (!others.every((address) => current.includes(address))) return undefined;
  // A public address would expose traffic that is not encrypted, and a private one is out of reach
  // for nodes elsewhere.
  return isPublicAddress(added) === isPublicAddress(lost) ? added : undefined;
}
