import { BlockList, isIP } from "node:net";

/**
 * Unspecified, loopback, link-local, private (RFC 1918 and 4193), and shared by a provider (RFC
 * 6598).
 */
const LOCAL_SUBNETS = [
  ["0.0.0.0", 8],
  ["10.0.0.0", 8],
  ["100.64.0.0", 10],
  ["127.0.0.0", 8],
  ["169.254.0.0", 16],
  ["172.16.0.0", 12],
  ["192.168.0.0", 16],
  ["::", 127],
  ["fc00::", 7],
  ["fe80::", 10],
] as const;

/**
 * Whether packets to this IP address may cross the internet. False for a text that is no IP
 * address.
 */
export function isPublicAddress(ip: string): boolean {
  const familyOf = (address: string): "ipv4" | "ipv6" => (isIP(address) === 6 ? "ipv6" : "ipv4");
  const local = new BlockList();
  for (const [first, bits] of LOCAL_SUBNETS) local.addSubnet(first, bits, familyOf(first));
  return isIP(ip) !== 0 && !local.check(ip, familyOf(ip));
}
