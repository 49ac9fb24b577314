import { parseIpv4, parseIpv6 } from "@waggle/swarm-state";

interface IpAddress {
  readonly bits: 32 | 128;
  readonly value: bigint;
}

/**
 * Parses an IP address or CIDR range and returns a function that tells whether an address matches. `undefined` if
 * malformed.
 */
export function createIpMatcher(text: string): ((address: string) => boolean) | undefined {
  const [base, prefix, ...rest] = text.split("/");
  const network = parseIp(base ?? "");
  if (network === undefined || rest.length > 0) return undefined;
  if (prefix !== undefined && !/^\d{1,3}$/.test(prefix)) return undefined;
  const length = prefix === undefined ? network.bits : Number(prefix);
  if (length > network.bits) return undefined;
  const shift = BigInt(network.bits - length);
  return (address) => {
    const ip = parseIp(address);
    return ip?.bits === network.bits && ip.value >> shift === network.value >> shift;
  };
}

function parseIp(text: string): IpAddress | undefined {
  const value = text.includes(":") ? parseIpv6(text) : parseIpv4(text);
  if (value === undefined) return undefined;
  return { bits: text.includes(":") ? 128 : 32, value: BigInt(value) };
}
