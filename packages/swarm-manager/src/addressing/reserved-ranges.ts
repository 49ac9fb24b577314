import { overlaps, parseSubnet, type Subnet } from "./ipv4.ts";

/** Addresses that tasks cannot have. */
const RESERVED = {
  "0.0.0.0/8": "unspecified addresses",
  "127.0.0.0/8": "loopback addresses",
  "224.0.0.0/4": "multicast addresses",
  "255.255.255.255/32": "the broadcast address",
};

/**
 * Describes the reserved range that the subnet overlaps, for a message. Undefined if there is none.
 */
export function reservedRangeIn(subnet: Subnet): string | undefined {
  for (const [text, name] of Object.entries(RESERVED)) {
    const range = parseSubnet(text);
    if (range !== undefined && overlaps(range, subnet)) return `${name} (${text})`;
  }
  return undefined;
}
