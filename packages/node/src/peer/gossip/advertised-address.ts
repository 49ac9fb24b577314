import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { type Address, formatAddress } from "@waggle/transport";
import type { Logger } from "../../base/logger.ts";

/** Longest delay of the start by DNS, whose own timeout can be half a minute. */
const FIRST_LOOKUP_MS = 1_000;

/**
 * The address at which other nodes reach this one, with a host name or IP address, and the address on which it listens.
 */
export interface AdvertisedAddress {
  readonly advertise: Address;
  readonly listening: Address;
}

/** Resolves the advertised host name. Returns the listen address if DNS does not answer within a second. */
export async function firstAddress(options: AdvertisedAddress, logger: Logger): Promise<Address> {
  const { advertise, listening } = options;
  const found = await Promise.race([
    lookUp(options, listening),
    sleep(FIRST_LOOKUP_MS, undefined, { ref: false }),
  ]);
  if (found !== undefined) return found;
  logger.warn(
    { host: advertise.host },
    "the advertised host name does not resolve yet: the listen address is announced until it does",
  );
  return listening;
}

export interface FollowNameOptions extends AdvertisedAddress {
  readonly first: Address;
  /** Interval between DNS lookups. */
  readonly intervalMs: number;
  readonly signal: AbortSignal;
}

/** Calls `announce` whenever the address of the advertised host name changes, until `signal` is aborted. */
export async function followName(
  options: FollowNameOptions,
  announce: (address: Address) => void,
): Promise<void> {
  const { advertise, first, intervalMs, signal } = options;
  if (isIP(advertise.host) !== 0) return;
  let announced = first;
  while (!signal.aborted) {
    const address = (await lookUp(options, announced)) ?? announced;
    if (formatAddress(address) !== formatAddress(announced)) announce(address);
    announced = address;
    await sleep(intervalMs, undefined, { signal }).catch(() => undefined);
  }
}

/**
 * Gossip announces a single IP address. If the name has several, this is the one announced already, otherwise one of
 * the same IP version as the listen address. `undefined` if the name does not resolve.
 */
async function lookUp(
  { advertise: { host, port }, listening }: AdvertisedAddress,
  announced: Address,
): Promise<Address | undefined> {
  const found = await lookup(host, { all: true }).catch(() => []);
  const best =
    found.find(({ address }) => address === announced.host) ??
    found.find(({ family }) => family === isIP(listening.host)) ??
    found[0];
  return best && { host: best.address, port };
}
