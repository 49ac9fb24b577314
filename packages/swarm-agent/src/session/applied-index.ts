import type { Assignments, ManagerPeer } from "@waggle/swarm-state";

/** Keeps an agent from going back to a state that is older than its assignments. */
export class AppliedIndex {
  /** The version of a task is the log index of its last change. */
  #index = 0;
  readonly #passedOver = new Set<string>();

  observe({ tasks }: Assignments): void {
    for (const { version } of tasks) this.#index = Math.max(this.#index, version);
  }

  /**
   * Whether to take assignments from a manager that has applied the log up to `index`. An older
   * state is accepted only when the agent comes back to it after trying the other managers. The
   * swarm was then restored from an older copy.
   */
  accepts({ nodeId }: ManagerPeer, index: number = this.#index): boolean {
    if (index < this.#index && !this.#passedOver.has(nodeId)) {
      this.#passedOver.add(nodeId);
      return false;
    }
    this.#passedOver.clear();
    this.#index = Math.min(this.#index, index);
    return true;
  }
}
