import { networkInterfaces } from "node:os";
import { IPV6_ADDRESS_CHECK_MS } from "../limits.ts";
import { isOwnDevice } from "../../base/own-device.ts";

/**
 * Calls `onFound` once, as soon as this host has an IPv6 address that other networks can reach. That may be at once, or
 * only after a router has advertised one. Returns a cancel function.
 */
export function whenHostHasIpv6(onFound: () => void): () => void {
  let timer: NodeJS.Timeout | undefined;
  const check = (): void => {
    if (hasIpv6Address()) onFound();
    else timer = setTimeout(check, IPV6_ADDRESS_CHECK_MS).unref();
  };
  check();
  return () => clearTimeout(timer);
}

/** Link-local addresses, which have a scope id, do not count. Nor do those in the swarm's own networks. */
function hasIpv6Address(): boolean {
  return Object.entries(networkInterfaces()).some(
    ([device, addresses = []]) =>
      !isOwnDevice(device) &&
      addresses.some((each) => each.family === "IPv6" && each.scopeid === 0 && !each.internal),
  );
}
