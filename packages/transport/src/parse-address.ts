import type { Address } from "./address.ts";
import { invalid } from "./internal/failures.ts";
import { invalidValueError, requireType } from "./internal/argument-checks.ts";
import { HOST_LENGTH_MAX } from "./limits.ts";

const pattern = /^(?:\[([^\][]*)\]|([^:\][]*)):([0-9]{1,5})$/;
const nameOrIpv4 = /^[A-Za-z0-9_]([A-Za-z0-9._-]*[A-Za-z0-9_.])?$/;
const ipv6 = /^(?=.*:)[0-9A-Fa-f:.]{2,45}(%[A-Za-z0-9._-]{1,32})?$/;

/**
 * Parses `host:port`. An IPv6 host needs brackets: `[::1]:2377`. Port 0 is accepted.
 * @throws TransportError `invalid-argument` with a reason for the user.
 */
export function parseAddress(text: string): Address {
  requireType(text, "the address to parse", "string");
  const match = text.length <= HOST_LENGTH_MAX + 8 ? pattern.exec(text) : null;
  if (match === null) {
    throw invalid(`an address must be "host:port" or "[ipv6]:port"`);
  }
  const host = match[1] ?? match[2] ?? "";
  const bracketed = match[1] !== undefined;
  if (bracketed ? !ipv6.test(host) : !nameOrIpv4.test(host) || host.length > HOST_LENGTH_MAX) {
    throw invalid(
      `the host of an address must be a name, an IPv4 address, or an IPv6 address in brackets`,
    );
  }
  const port = Number(match[3]);
  if (port > 65_535) throw invalid(`the port of an address must be at most 65535, not ${port}`);
  return { host, port };
}

/**
 * Returns the address if its port is an integer from `portMin` to 65,535 and its host is not empty.
 * @throws TransportError `invalid-argument`.
 */
export function checkAddress(address: Address, portMin: 0 | 1): Address {
  if (typeof (address as Partial<Address> | undefined)?.host !== "string") {
    throw invalid('an address must be { host, port }; parseAddress makes one from "host:port"');
  }
  const { host, port } = address;
  if (!Number.isInteger(port) || port < portMin || port > 65_535) {
    throw invalidValueError(`the port of an address must be ${portMin} to 65535`, port);
  }
  if (host === "" || host.length > HOST_LENGTH_MAX) throw invalid("an address needs a host");
  return address;
}
