import { isIpAddress } from "./check-values.ts";
import { canonical } from "./ipv6.ts";
import { Multimap } from "./multimap.ts";
import type { Steps } from "./steps.ts";

/** The wildcard addresses. */
export const ALL_ADDRESSES: readonly string[] = ["0.0.0.0", "::"];

/**
 * Parses the output of `ss -Hlntu`. Returns the addresses of listening sockets by port, such as
 * `53/udp`.
 */
export function* readListeners(listing: string): Steps<Multimap> {
  const listeners = new Multimap();
  for (const match of listing.matchAll(/^(tcp|udp) +\S+ +\d+ +\d+ +(\S+):(\d+) /gm)) {
    const [, protocol = "", local = "", port = ""] = match;
    // Without the device, the brackets, and the prefix of IPv4 addresses in sockets for IPv6.
    const address = local.replace(/%[^\]]*/, "").replace(/^\[(?:::ffff:(?=\d+\.))?|\]$/g, "");
    for (const each of isIpAddress(address) ? [canonical(address)] : ALL_ADDRESSES) {
      listeners.add(`${port}/${protocol}`, each);
    }
    yield;
  }
  return listeners;
}
