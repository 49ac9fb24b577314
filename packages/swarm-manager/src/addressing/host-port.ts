/** The host part of `host:port`: `10.0.0.1:4000` → `10.0.0.1`, `[::1]:4000` → `::1`. */
export function hostOf(address: string): string {
  if (address.startsWith("[")) return address.slice(1, address.lastIndexOf("]"));
  const end = address.indexOf(":");
  // Several colons without brackets: an IPv6 address without a port.
  return end < 0 || address.includes(":", end + 1) ? address : address.slice(0, end);
}
