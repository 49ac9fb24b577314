const mappedPrefix = "::ffff:";

/**
 * Returns plain IPv4 for an IPv4-mapped address: IPv6 sockets report IPv4 peers as
 * `::ffff:192.0.2.1`.
 */
export function unmapHost(host: string): string {
  return host.startsWith(mappedPrefix) && host.includes(".")
    ? host.slice(mappedPrefix.length)
    : host;
}

type LookupCallback = (error: Error | null, address: string, family: number) => void;

/**
 * Replaces the DNS lookup, which takes an event-loop iteration even for IP addresses. Packets go to
 * IP addresses only. The system rejects anything else, such as an IPv6 address on an IPv4 socket.
 */
export function lookupV4(host: string, _options: unknown, found: LookupCallback): void {
  found(null, unmapHost(host), 4);
}

/** The same for an IPv6 socket, which accepts IPv4 addresses only in mapped form. */
export function lookupV6(host: string, _options: unknown, found: LookupCallback): void {
  found(null, host.includes(":") ? host : mappedPrefix + host, 6);
}
