import type { Network, View } from "@waggle/swarm-state";
import { formatIpv4, holdsAddresses } from "@waggle/swarm-state/internal";
import { contains, parseSubnet, type Subnet } from "./ipv4.ts";

/** Which addresses {@link chooseAddress} must not or should not choose. */
export interface AddressChoice {
  /** Whether the address is in use. */
  readonly isTaken: (address: string) => boolean;
  /**
   * Whether the address was in use until recently: DNS caches and connections may still refer to
   * it. Chosen only if no other is free.
   */
  readonly isRecent: (address: string) => boolean;
  /**
   * The search starts at a position that depends on this id, so different owners get different
   * addresses.
   */
  readonly holderId: string;
}

/** Returns a free address of the network, or undefined if there is none. */
export function chooseAddress(network: Network, choice: AddressChoice): string | undefined {
  const subnet = parseSubnet(network.subnet);
  const engine = parseSubnet(network.engineRange);
  if (subnet === undefined || engine === undefined) return undefined;
  const pool = parseSubnet(network.spec.addressing?.range ?? network.subnet) ?? subnet;
  const start = hash(choice.holderId) % pool.size;
  let recent: string | undefined;
  for (let step = 0; step < pool.size; step++) {
    const address = pool.first + ((start + step) % pool.size);
    if (isReserved(address, subnet, engine)) continue;
    const text = formatIpv4(address);
    if (choice.isTaken(text)) continue;
    if (!choice.isRecent(text)) return text;
    recent ??= text;
  }
  return recent;
}

/** How many addresses {@link chooseAddress} can give in an empty network. */
export function capacityOf(network: Network): number {
  const subnet = parseSubnet(network.subnet);
  const engine = parseSubnet(network.engineRange);
  if (subnet === undefined || engine === undefined) return 0;
  const pool = parseSubnet(network.spec.addressing?.range ?? network.subnet) ?? subnet;
  // The Engines' range is the end of the subnet.
  const end = Math.min(pool.first + pool.size, engine.first);
  return Math.max(0, end - Math.max(pool.first, subnet.first + 2));
}

/**
 * Whether the address is reserved. That covers the network and broadcast addresses, the gateway,
 * and the range of the nodes' Engines.
 */
export function isReserved(address: number, subnet: Subnet, engine: Subnet): boolean {
  return (
    address <= subnet.first + 1 ||
    address === subnet.first + subnet.size - 1 ||
    contains(engine, { first: address, size: 1 })
  );
}

/** FNV-1a. */
export function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) {
    value = Math.imul(value ^ text.charCodeAt(at), 0x01000193) >>> 0;
  }
  return value;
}

/** Whether a task, a node or a service has the address. `key` is its `addressKey`. */
export function isAddressTaken(view: View, key: string): boolean {
  for (const kind of ["task", "node", "service"] as const) {
    for (const holder of view.listBy(kind, "address", key)) if (holdsAddresses(holder)) return true;
  }
  return false;
}
