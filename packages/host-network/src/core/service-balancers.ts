import type { Member } from "../types.ts";
import type { Balancer, TargetOrders } from "./balancer.ts";
import type { Steps } from "./steps.ts";

/**
 * Decides which members the load balancers of a service lead to: the ready ones, or else the
 * fallback members. It must not be given members on lost hosts.
 */
export class ServiceBalancers {
  readonly balancers: readonly Balancer[];
  #readyCount = 0;
  /** The fallback members that are not ready. */
  readonly #standby = new Set<Member>();
  #isStandbyServing = false;

  constructor(balancers: readonly Balancer[]) {
    this.balancers = balancers;
  }

  /** Adds or removes a member, with effect from the next `commit`. */
  update(action: "add" | "remove", member: Member): void {
    if (member.ready) {
      this.#readyCount += action === "add" ? 1 : -1;
      for (const balancer of this.balancers) balancer[action](member);
    } else if (member.standby === true) {
      if (action === "add") this.#standby.add(member);
      else this.#standby.delete(member);
      if (this.#isStandbyServing) this.#updateStandby(action, member);
    }
  }

  /** Updates the resources. New balancers take their indexes out of `preferred`. */
  *commit(preferred: TargetOrders): Steps<void> {
    if (this.#isStandbyServing !== (this.#readyCount === 0)) {
      this.#isStandbyServing = !this.#isStandbyServing;
      for (const member of this.#standby) {
        this.#updateStandby(this.#isStandbyServing ? "add" : "remove", member);
        yield;
      }
    }
    for (const balancer of this.balancers) {
      yield* balancer.commit(preferred.get(balancer.id));
      preferred.delete(balancer.id);
    }
  }

  #updateStandby(action: "add" | "remove", member: Member): void {
    for (const balancer of this.balancers) if (balancer.spec.takesStandby) balancer[action](member);
  }
}
