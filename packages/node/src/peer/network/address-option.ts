import { isIP } from "node:net";
import { type Address, formatAddress } from "@waggle/transport";
import { type Host, isLoopback } from "../../base/addresses.ts";
import { NodeError } from "../../base/errors.ts";

/** The port if an address has none, as in Docker. */
export const DEFAULT_PORT = 2377;

/**
 * An address as typed by a user: `host`, `host:port`, `ipv6`, `[ipv6]` or `[ipv6]:port`. The host
 * can be a network interface.
 */
export interface AddressOption {
  readonly host: string;
  readonly port: number | undefined;
}

const BRACKETED = /^\[([^\]]*)\](?::(.*))?$/;
const PLAIN = /^([^:]*)(?::(.*))?$/;
const HOST = /^[A-Za-z0-9_]([A-Za-z0-9._-]{0,251}[A-Za-z0-9_.])?$/;

/**
 * @param name - The option that the address belongs to, e.g. `--listen-addr`.
 * @throws NodeError `invalid-argument`
 */
export function parseAddressOption(text: string, name: string): AddressOption {
  const given = text.trim();
  // The first call of `isIP` with another text than an IPv4 address takes several milliseconds.
  if (/:.*:/.test(given) && isIP(given) === 6) return { host: given, port: undefined };
  const bracketed = BRACKETED.exec(given);
  const [, host = "", port] = bracketed ?? PLAIN.exec(given) ?? [];
  if (bracketed === null ? !HOST.test(host) : isIP(host) !== 6) {
    throw invalidAddress(
      text,
      name,
      "expected an address such as 10.0.0.1:2377, [fd00::1]:2377, eth0 or a host name",
    );
  }
  if (port === undefined) return { host, port };
  if (!/^\d{1,9}$/.test(port) || Number(port) > 65_535) {
    throw invalidAddress(text, name, `the port must be a number from 1 to 65535, not "${port}"`);
  }
  return { host, port: Number(port) };
}

/** The error for an invalid address. */
export function invalidAddress(text: string, name: string, reason: string): NodeError {
  return new NodeError(
    "invalid-argument",
    `invalid ${name} "${text}": ${reason}. Nothing changed.`,
  );
}

/**
 * Reads a typed address, and adds the IP addresses of its host: an IP address itself, the address
 * of a network interface, or those of a host name.
 * @throws NodeError `invalid-argument` if the address is invalid, or its host has no IP address.
 */
export async function resolveTypedAddress(
  text: string,
  name: string,
  host: Host,
): Promise<AddressOption & { readonly ips: readonly [string, ...string[]] }> {
  const typed = parseAddressOption(text, name);
  if (isIP(typed.host) !== 0) return { ...typed, ips: [typed.host] };
  const ofInterface = interfaceAddresses(typed.host, host);
  if (ofInterface.length > 1) {
    const reason = `interface ${typed.host} has several addresses. Use one of ${ofInterface.join(", ")}`;
    throw invalidAddress(text, name, reason);
  }
  const [first, ...others] = ofInterface.length > 0 ? ofInterface : await host.lookUp(typed.host);
  if (first !== undefined) return { ...typed, ips: [first, ...others] };
  const names = [...new Set(host.addresses().map(({ interfaceName }) => interfaceName))];
  throw invalidAddress(
    text,
    name,
    `"${typed.host}" is neither a known host name nor a network interface with an address. This machine has ${names.join(", ")}`,
  );
}

/** The interface's IPv4 addresses, or otherwise its IPv6 addresses, as in Docker. */
function interfaceAddresses(interfaceName: string, host: Host): readonly string[] {
  const own = host
    .addresses()
    .filter((found) => found.interfaceName === interfaceName)
    .map(({ address }) => address);
  const ipv4 = own.filter((address) => isIP(address) === 4);
  const ipv6 = own.filter((address) => isIP(address) === 6 && !/^fe80:/i.test(address));
  return ipv4.length > 0 ? ipv4 : ipv6;
}

/**
 * Resolves the value of `--listen-addr`, or of a similar option.
 * @throws NodeError `invalid-argument`
 */
export async function resolveListenAddress(
  text: string,
  host: Host,
  name = "--listen-addr",
  defaultPort = DEFAULT_PORT,
): Promise<Address> {
  const { ips, port = defaultPort } = await resolveTypedAddress(text, name, host);
  return { host: ips[0], port };
}

/** Suggests a `--listen-addr` that can be reached from `remote`. */
export async function adviseListenAddress(remote: string, host: Host): Promise<string> {
  const source = await host.sourceTowards(remote);
  if (source === undefined || isLoopback(source)) return "HOST:PORT";
  // The node at `remote` is on this machine too, and probably uses the default port.
  return formatAddress({ host: source, port: source === remote ? 0 : DEFAULT_PORT });
}
