import type { LeaseRenewalOrder, RenewedLeaseStatus } from "@waggle/swarm-state";
import type { Clock } from "../../base/clock.ts";

interface Renewal {
  readonly order: LeaseRenewalOrder;
  /** The last renewal, or when this process got the order: an earlier one may have renewed it. */
  atMs: number;
  mayBeRebooting: boolean;
}

/** The standby's side of leases: it renews those that the leader has named and not revoked. */
export class LeaseRenewer {
  readonly #clock: Pick<Clock, "awake">;
  #renewals = new Map<string, Renewal>();

  constructor(clock: Pick<Clock, "awake">, stored: readonly LeaseRenewalOrder[]) {
    this.#clock = clock;
    this.update(stored);
    // This node may have missed a notice, or both machines may have lost their power.
    for (const renewal of this.#renewals.values()) renewal.mayBeRebooting = true;
  }

  update(orders: readonly LeaseRenewalOrder[]): void {
    const initial = { atMs: this.#clock.awake(), mayBeRebooting: false };
    this.#renewals = new Map(
      orders.map((order) => [order.id, { ...(this.#renewals.get(order.id) ?? initial), order }]),
    );
  }

  /** Renews a lease for the node that asks. Returns false if it must not. */
  renew(id: string, nodeId: string | undefined, isShuttingDown: boolean): boolean {
    const renewal = this.#renewals.get(id);
    if (renewal === undefined) return false;
    if (renewal.order.holderId !== nodeId || renewal.order.isRevoked) return false;
    renewal.atMs = this.#clock.awake();
    renewal.mayBeRebooting = isShuttingDown;
    return true;
  }

  /** A revocation counts only if it is among the `stored` orders, which a restart would use. */
  statuses(stored: readonly LeaseRenewalOrder[]): RenewedLeaseStatus[] {
    return Array.from(this.#renewals, ([id, { atMs, mayBeRebooting }]) => ({
      id,
      silentMs: this.#clock.awake() - atMs,
      isRevoked: stored.some((order) => order.id === id && order.isRevoked),
      mayBeRebooting,
    }));
  }
}
