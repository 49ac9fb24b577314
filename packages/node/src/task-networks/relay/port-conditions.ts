import type { Changes, Listener, Relay } from "@waggle/relay";
import type { NodeCondition } from "@waggle/swarm-state";

export const RELAY_IS_FULL: NodeCondition = {
  kind: "host",
  subject: "relay",
  message:
    "the relay is near its limit of memory or open files, so it closes idle connections and may refuse new ones. Spread the clients over more nodes. Or give the node more memory or a higher limit of open files, and reboot its machine",
};

/** Finds the ports that the relay should have opened, but has not. */
export class PortConditions {
  readonly #relay: Pick<Relay, "problems" | "portOf">;
  readonly #sharesPorts: boolean;
  /** Why the relay did not get a listener, by its id. */
  readonly #failures = new Map<string, string>();

  /**
   * @param sharesPorts - Whether other nodes run on this machine. A port that is in use is then no
   *   problem.
   */
  constructor(relay: Pick<Relay, "problems" | "portOf">, sharesPorts = false) {
    this.#relay = relay;
    this.#sharesPorts = sharesPorts;
  }

  /** Records the result of a change. */
  recordChange({ put = [], remove = [] }: Changes<Listener>, failure: string | undefined): void {
    for (const id of remove) this.#failures.delete(id);
    for (const { id, port, protocol } of put) {
      if (failure === undefined) this.#failures.delete(id);
      else this.#failures.set(id, `cannot open port ${port}/${protocol}: ${failure}`);
    }
  }

  /** Clears the failures. Call it before replacing the whole state. */
  clear(): void {
    this.#failures.clear();
  }

  list(): NodeCondition[] {
    const problems = new Map(this.#relay.problems.map((each) => [each.listenerId, each.message]));
    // The relay has got these by now.
    for (const id of this.#failures.keys()) {
      if (problems.has(id) || this.#relay.portOf(id) !== undefined) this.#failures.delete(id);
    }
    for (const { listenerId, code } of this.#relay.problems) {
      if (this.#sharesPorts && code === "EADDRINUSE") problems.delete(listenerId);
    }
    return [...problems, ...this.#failures].map(([id, message]) => {
      // Ids of listeners end with `PROTOCOL/PORT`.
      const subject = id.split("/").slice(-2).reverse().join("/");
      return { kind: "port", subject, message };
    });
  }
}
