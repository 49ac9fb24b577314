/** A range of IPv4 addresses: its first address as a number, and its prefix length. */
export interface Subnet {
  readonly base: number;
  readonly prefixLength: number;
}

/** From 0 to 255, without leading zeros: some programs read them as octal. */
const BYTE = String.raw`(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)`;
const IPV4 = new RegExp(String.raw`^${BYTE}\.${BYTE}\.${BYTE}\.${BYTE}$`);

const HEX_BYTES = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** The address as an unsigned 32-bit number, or `undefined` if `text` is not an IPv4 address. */
export function parseIpv4(text: string): number | undefined {
  const [, a, b, c, d] = IPV4.exec(text) ?? [];
  if (d === undefined) return undefined;
  return ((Number(a) * 256 + Number(b)) * 256 + Number(c)) * 256 + Number(d);
}

export function formatIpv4(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join(".");
}

/** Parses CIDR notation. `undefined` if it is malformed or has host bits set. */
export function parseSubnet(text: string): Subnet | undefined {
  const [, address = "", length = ""] = /^([\d.]+)\/(\d{1,2})$/.exec(text) ?? [];
  const base = parseIpv4(address);
  const prefixLength = Number(length);
  if (base === undefined || length === "" || prefixLength < 1 || prefixLength > 30) {
    return undefined;
  }
  if (base % sizeOf(prefixLength) !== 0 || String(prefixLength) !== length) return undefined;
  return { base, prefixLength };
}

export function contains(subnet: Subnet, address: number): boolean {
  return address >= subnet.base && address < subnet.base + sizeOf(subnet.prefixLength);
}

/**
 * Whether a host can use the address: it is neither the network address nor the broadcast address.
 */
export function isHostAddress(subnet: Subnet, address: number): boolean {
  return address > subnet.base && address < subnet.base + sizeOf(subnet.prefixLength) - 1;
}

export function overlap(left: Subnet, right: Subnet): boolean {
  return contains(left, right.base) || contains(right, left.base);
}

/** The MAC address that Docker derives from an IPv4 address. */
export function macOf(address: string): string {
  const number = parseIpv4(address) ?? 0;
  const hex = (shift: number): string => HEX_BYTES[(number >>> shift) & 255] ?? "";
  return `02:42:${hex(24)}:${hex(16)}:${hex(8)}:${hex(0)}`;
}

/** The MAC addresses of a subnet in CIDR notation, as a range of nftables. */
export function macRangeOf(subnet: string): string {
  const { base = 0, prefixLength = 32 } = parseSubnet(subnet) ?? {};
  return [base, base + sizeOf(prefixLength) - 1].map((end) => macOf(formatIpv4(end))).join("-");
}

function sizeOf(prefixLength: number): number {
  return 2 ** (32 - prefixLength);
}
