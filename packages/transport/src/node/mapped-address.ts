import { lookup, type LookupOneOptions, V4MAPPED } from "node:dns";
import { isIPv4 } from "node:net";

const prefix = "::ffff:";

/**
 * Returns plain IPv4 for an IPv4-mapped address: IPv6 sockets report IPv4 peers as
 * `::ffff:192.0.2.1`.
 */
export function unmapHost(host: string): string {
  const rest = host.slice(prefix.length);
  return host.startsWith(prefix) && isIPv4(rest) ? rest : host;
}

type LookupCallback = (
  error: NodeJS.ErrnoException | null,
  address: string,
  family: number,
) => void;

/** Resolves a host for an IPv4 socket. Unlike `dns.lookup`, it returns an address immediately. */
export function lookupV4(host: string, _options: LookupOneOptions, done: LookupCallback): void {
  if (isIPv4(host)) done(null, host, 4);
  else lookup(host, { family: 4 }, done);
}

/**
 * Resolves a host for an IPv6 socket. IPv4 addresses are returned in mapped form, because the
 * socket accepts no other.
 */
export function lookupMapped(host: string, _options: LookupOneOptions, done: LookupCallback): void {
  if (isIPv4(host)) done(null, prefix + host, 6);
  else lookup(host, { family: 6, hints: V4MAPPED }, done);
}
