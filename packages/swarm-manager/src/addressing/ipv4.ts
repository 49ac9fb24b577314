import { formatIpv4, parseIpv4 } from "@waggle/swarm-state/internal";

/** An IPv4 subnet. Addresses are numbers. */
export interface Subnet {
  readonly first: number;
  /** Number of addresses. */
  readonly size: number;
  readonly prefixLength: number;
}

/** Parses CIDR notation, e.g. `10.20.0.0/24`. Undefined if it is malformed or has host bits set. */
export function parseSubnet(text: string): Subnet | undefined {
  const [address = "", prefix = "", ...rest] = text.split("/");
  const first = parseIpv4(address);
  if (first === undefined || rest.length > 0 || !/^\d{1,2}$/.test(prefix)) return undefined;
  const prefixLength = Number(prefix);
  if (prefixLength > 32) return undefined;
  const size = 2 ** (32 - prefixLength);
  return first % size === 0 ? { first, size, prefixLength } : undefined;
}

export function formatSubnet({ first, prefixLength }: Subnet): string {
  return `${formatIpv4(first)}/${prefixLength}`;
}

export function overlaps(a: Subnet, b: Subnet): boolean {
  return a.first < b.first + b.size && b.first < a.first + a.size;
}

/** Whether `inner` lies completely in `outer`. */
export function contains(outer: Subnet, inner: Pick<Subnet, "first" | "size">): boolean {
  return inner.first >= outer.first && inner.first + inner.size <= outer.first + outer.size;
}
