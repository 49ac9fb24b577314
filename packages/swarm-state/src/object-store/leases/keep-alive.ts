import { sleep } from "../../helpers/abort.ts";
import { LEASE_BATCH_MAX, LEASE_POLL_MS, RENEWALS_PER_TTL, TIMEOUT_MS_DEFAULT } from "../limits.ts";
import type { Member } from "../member.ts";
import type { HeldLease } from "./held-lease.ts";
import type { RenewalBatcher } from "./renewal-batcher.ts";

interface Group {
  readonly leases: Set<HeldLease>;
  readonly periodMs: number;
  isRetryScheduled?: boolean;
  cancel?: () => void;
}

/**
 * Renews leases periodically. Those with a similar time to live share one timer, and so their log
 * entries.
 */
export class KeepAlive {
  readonly #member: Member;
  readonly #batcher: RenewalBatcher;
  readonly #byPeriod = new Map<number, Group>();

  constructor(member: Member, batcher: RenewalBatcher) {
    this.#member = member;
    this.#batcher = batcher;
  }

  add(lease: HeldLease): void {
    const periodMs = periodOf(lease);
    const group = this.#byPeriod.get(periodMs) ?? { leases: new Set(), periodMs };
    this.#byPeriod.set(periodMs, group);
    if (group.leases.add(lease).size === 1) this.#schedule(group, periodMs);
  }

  delete(lease: HeldLease): void {
    const group = this.#byPeriod.get(periodOf(lease));
    if (group?.leases.delete(lease) === true && group.leases.size === 0) group.cancel?.();
  }

  has(lease: HeldLease): boolean {
    return this.#byPeriod.get(periodOf(lease))?.leases.has(lease) === true;
  }

  #schedule(group: Group, delayMs: number): void {
    group.cancel?.();
    group.isRetryScheduled = delayMs <= LEASE_POLL_MS;
    group.cancel = this.#member.backgroundClock.setTimer(delayMs, () => {
      this.#schedule(group, group.periodMs);
      void this.#renewAll(group);
    });
  }

  async #renewAll(group: Group): Promise<void> {
    const { leases } = group;
    let count = 0;
    for (const lease of leases) {
      if (!lease.checkValid()) continue;
      const settle = lease.beginRenewal(this.#member.backgroundClock);
      // A renewal that arrives after its holder has given up would only delay the expiry.
      const timeoutMs = Math.min(Math.ceil(lease.spec.ttlMs / 2), TIMEOUT_MS_DEFAULT);
      void this.#batcher.add(lease.id, timeoutMs).then((isConfirmed) => {
        settle(isConfirmed);
        const mustRetry = !isConfirmed && leases.has(lease) && group.isRetryScheduled !== true;
        if (mustRetry) this.#schedule(group, LEASE_POLL_MS);
      });
      if (++count % LEASE_BATCH_MAX === 0) await sleep(this.#member.backgroundClock, 0);
    }
  }
}

/** The time between renewals, rounded down to a power of the square root of two. */
function periodOf({ spec }: HeldLease): number {
  return Math.floor(Math.SQRT2 ** Math.floor(2 * Math.log2(spec.ttlMs / RENEWALS_PER_TTL)));
}
