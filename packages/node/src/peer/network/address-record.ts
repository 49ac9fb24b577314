// Records the node's last local address, to distinguish a lost address from one behind NAT. Neither
// is on any interface.
import { isIP } from "node:net";
import { join } from "node:path";
import { parseAddress } from "@waggle/transport";
import * as z from "zod";
import { type Host, type HostAddress, outsideAddresses } from "../../base/addresses.ts";
import type { Disk } from "../../base/platform.ts";
import { isLocalAddress, type MemberAddresses } from "./member-addresses.ts";

export const ADDRESS_FILE = "address.json";

const recordSchema = z.object({
  version: z.literal(1),
  address: z.string(),
  interfaceName: z.string(),
  /** The other addresses that the interface had. */
  others: z.array(z.string()),
});

/** Where the machine last had the address that its node advertises or, behind NAT, listens on. */
export type AddressRecord = z.output<typeof recordSchema>;

/** Reads the record. A damaged file counts as missing. */
export function readAddressRecord(
  disk: Disk,
  directory: string,
): Promise<AddressRecord | undefined> {
  return disk
    .read(join(directory, ADDRESS_FILE))
    .then((text) => recordSchema.parse(JSON.parse(text)))
    .catch(() => undefined);
}

/** Replaces the file atomically. */
export function writeAddressRecord(
  disk: Disk,
  directory: string,
  record: AddressRecord,
): Promise<void> {
  return disk.replace(join(directory, ADDRESS_FILE), JSON.stringify(record));
}

/**
 * The record for this moment. `undefined` if none of the member's addresses is on an interface to
 * other machines.
 */
export function observeAddress(addresses: MemberAddresses, host: Host): AddressRecord | undefined {
  for (const address of hostsOf(addresses)) {
    const all = addressesLike(address, host);
    const { interfaceName } = all.find((each) => each.address === address) ?? {};
    if (interfaceName === undefined) continue;
    const others = addressesOn(interfaceName, all).filter((each) => each !== address);
    return { version: 1, address, interfaceName, others };
  }
  return undefined;
}

/** Whether the member still uses the recorded address, which the machine no longer has. */
export function isLost(
  { address }: AddressRecord,
  addresses: MemberAddresses,
  host: Host,
): boolean {
  return hostsOf(addresses).includes(address) && !isLocalAddress(address, host);
}

/**
 * The machine's outside addresses of the same IP version, without those that it gives itself while
 * DHCP fails.
 */
export function addressesLike(like: string, host: Host): readonly HostAddress[] {
  return outsideAddresses(host).filter(
    ({ address }) => isIP(address) === isIP(like) && !address.startsWith("169.254."),
  );
}

/** The IP addresses of one interface. */
export function addressesOn(name: string, all: readonly HostAddress[]): string[] {
  return all.filter(({ interfaceName }) => interfaceName === name).map(({ address }) => address);
}

function hostsOf({ advertiseAddress, listenAddress }: MemberAddresses): string[] {
  return [advertiseAddress, listenAddress].map((address) => parseAddress(address).host);
}
