import { isIPv6 } from "node:net";
import type { HostAddress } from "../../base/addresses.ts";
import { isOwnDevice } from "../../base/own-device.ts";
import type { Platform } from "../../base/platform.ts";
import { IPV6_ADDRESS_CHECK_MS } from "../limits.ts";

/**
 * Calls `onFound` once, as soon as this host has an IPv6 address that other networks can reach. That may be at once, or
 * only after a router has advertised one. Returns a cancel function.
 */
export function whenHostHasIpv6({ network, clock }: Platform, onFound: () => void): () => void {
  let cancel: (() => void) | undefined;
  const check = (): void => {
    if (network.addresses().some(isReachableIpv6)) onFound();
    else cancel = clock.setTimer(IPV6_ADDRESS_CHECK_MS, check, { ref: false });
  };
  check();
  return () => cancel?.();
}

/** Link-local addresses do not count. Nor do those on loopback, or in the swarm's own networks. */
function isReachableIpv6({ interfaceName, address }: HostAddress): boolean {
  const isInternal = /^lo\d*$/.test(interfaceName) || isOwnDevice(interfaceName);
  return isIPv6(address) && !/^fe80:/i.test(address) && !isInternal;
}
