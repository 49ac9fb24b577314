import { isIP } from "node:net";
import { orTimeout, runPeriodically } from "@waggle/swarm-state/internal";
import { type Address, formatAddress } from "@waggle/transport";
import type { Logger } from "../../base/logger.ts";
import type { Platform } from "../../base/platform.ts";

/** Longest delay of the start by DNS, whose own timeout can be half a minute. */
const FIRST_LOOKUP_MS = 1_000;

/**
 * The address at which other nodes reach this one, with a host name or IP address, and the address
 * on which it listens.
 */
export interface AdvertisedAddress {
  readonly platform: Pick<Platform, "clock" | "network">;
  readonly advertise: Address;
  readonly listening: Address;
}

/**
 * Resolves the advertised host name. Returns the listen address if DNS does not respond within a
 * second.
 */
export async function firstAddress(options: AdvertisedAddress, logger: Logger): Promise<Address> {
  const { advertise, listening } = options;
  const found = await orTimeout(
    options.platform.clock,
    FIRST_LOOKUP_MS,
    lookUp(options, listening),
  );
  if (found !== undefined && found !== "timeout") return found;
  logger.warn(
    "the advertised host name does not resolve yet: the listen address is announced until it does",
    { host: advertise.host },
  );
  return listening;
}

export interface FollowNameOptions extends AdvertisedAddress {
  readonly first: Address;
  /** Interval between DNS lookups. */
  readonly intervalMs: number;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/**
 * Calls `announce` whenever the address of the advertised host name changes, until `signal` is
 * aborted.
 */
export async function followName(
  options: FollowNameOptions,
  announce: (address: Address) => void,
): Promise<void> {
  const { advertise, first, intervalMs, platform, logger, signal } = options;
  if (isIP(advertise.host) !== 0) return;
  let announced = first;
  const context = { clock: platform.clock, logger, signal, immediate: true };
  await runPeriodically(context, "look up the advertised name", intervalMs, async () => {
    const address = (await lookUp(options, announced)) ?? announced;
    if (formatAddress(address) !== formatAddress(announced)) announce(address);
    announced = address;
  }).ended;
}

/**
 * Resolves the advertised name to the single IP address that gossip announces. If the name has
 * several, this is the one announced already, otherwise one of the same IP version as the listen
 * address. `undefined` if the name does not resolve.
 */
async function lookUp(
  { advertise: { host, port }, listening, platform }: AdvertisedAddress,
  announced: Address,
): Promise<Address | undefined> {
  const found = await platform.network.lookUp(host);
  const best =
    found.find((address) => address === announced.host) ??
    found.find((address) => isIP(address) === isIP(listening.host)) ??
    found[0];
  return best === undefined ? undefined : { host: best, port };
}
