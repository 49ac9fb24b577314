import { type Address, addressText, isSameAddress, type Seed } from "../../address.ts";
import type { Context } from "../context.ts";
import { seedsMax } from "../../limits.ts";

/** Approximate number of attempts per interval that the whole cluster makes for one dead member. */
const ATTEMPTS_PER_DEAD = 3;

/**
 * Chooses addresses to try again: dead members, and addresses of `join` where no member is known.
 * Without this, the halves of a partition that lasted long enough would never merge again.
 */
export class Reconnection {
  readonly #ctx: Context;
  #seeds: Seed[] = [];

  constructor(ctx: Context) {
    this.#ctx = ctx;
  }

  /** A seed that is already known may have new IP addresses. */
  remember(seed: Seed): void {
    this.#seeds = this.#seeds.filter((known) => !isSameAddress(known, seed));
    this.#seeds.push(seed);
    if (this.#seeds.length > seedsMax) this.#seeds.shift();
  }

  /**
   * Returns the seed to try now, if any. The larger the cluster, the less often each node tries.
   */
  choose(): Seed | undefined {
    const { roster, random } = this.#ctx;
    const wantedMax = roster.deadCount + this.#seeds.length;
    if (wantedMax === 0) return undefined;
    const drawn = (random.next() * roster.activeCount) / ATTEMPTS_PER_DEAD;
    // Finding the seeds without an active member scans all members. Compare with the upper bound
    // first, which usually avoids the scan in a large cluster.
    if (drawn >= wantedMax) return undefined;
    const seeds = this.#strandedSeeds();
    const wanted = roster.deadCount + seeds.length;
    if (drawn >= wanted) return undefined;
    if (random.next() * wanted < seeds.length) return this.#any(seeds);
    const dead = this.#any(roster.dead());
    return dead === undefined ? undefined : roster.addressOf(dead);
  }

  #any<T>(choices: readonly T[]): T | undefined {
    return choices[Math.floor(this.#ctx.random.next() * choices.length)];
  }

  /** Seeds at whose address no other member is active. */
  #strandedSeeds(): readonly Seed[] {
    if (this.#seeds.length === 0) return this.#seeds;
    const { roster } = this.#ctx;
    const vacant = new Set(this.#seeds.flatMap(addressKeysOf));
    roster.each((slot) => {
      if (slot !== roster.self && roster.isActive(slot)) {
        vacant.delete(addressText(roster.addressOf(slot)));
      }
    });
    return this.#seeds.filter((seed) => addressKeysOf(seed).every((place) => vacant.has(place)));
  }
}

/** Returns the addresses of a seed. */
export function addressesOf({ host, port, ips = [host] }: Seed): readonly Address[] {
  return ips.map((ip) => ({ host: ip, port }));
}

function addressKeysOf(seed: Seed): readonly string[] {
  return addressesOf(seed).map(addressText);
}
