import type { Address } from "./address.ts";
import { SwimError } from "./errors.ts";
import { ipBytes } from "./ip.ts";
import { invalidValueError } from "./argument-checks.ts";

const pattern = /^(?:\[([^\s\]]+)\]|([^\s,/:[\]]+))(?::(\d+))?$/;

/** Parses `host:port`, `[ipv6]:port`, or a host alone. Does not check the range of the port. */
export function parseAddress(text: string, portDefault: number): Address | undefined {
  if (ipBytes(text) !== undefined) return { host: text, port: portDefault };
  const [, bracketed, plain, port = portDefault] = pattern.exec(text) ?? [];
  const host = bracketed ?? plain;
  return host === undefined ? undefined : { host, port: Number(port) };
}

/** @throws SwimError `invalid-argument` */
export function parseSeeds(seeds: readonly (Address | string)[], portDefault: number): Address[] {
  if (!Array.isArray(seeds)) throw invalidValueError("the seeds must be an array", seeds);
  return seeds.map((seed: Address | string) => {
    if (typeof seed !== "string") return checkAddress(seed, "a seed");
    const what = `the seed ${JSON.stringify(seed)}`;
    const address = parseAddress(seed, portDefault);
    if (address !== undefined) return checkAddress(address, what);
    throw new SwimError("invalid-argument", `${what} must be "host:port", "[ipv6]:port" or a host`);
  });
}

/** @throws SwimError `invalid-argument` */
export function checkAddress(address: Address, what: string): Address {
  requireHost(address, what);
  const { port } = address;
  if (Number.isInteger(port) && port >= 1 && port <= 65_535) return address;
  throw invalidValueError(`the port of ${what} must be 1 to 65535`, port);
}

/** @throws SwimError `invalid-argument` */
export function requireHost(address: Partial<Address> | undefined, what: string): void {
  if (typeof address?.host === "string") return;
  if (typeof address !== "object") {
    throw invalidValueError(`${what} must be { host, port }`, address);
  }
  throw new SwimError("invalid-argument", `${what} needs a host`);
}
