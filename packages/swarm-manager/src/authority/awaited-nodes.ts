import type { Node } from "@waggle/swarm-state";
import { roleOf } from "./node-trust.ts";

/**
 * How long the change to certificates waits for a worker that is down, in milliseconds. It can get
 * its certificate later.
 */
const DOWN_WORKER_WAIT_MS = 600_000;

/** The nodes that do not use a certificate of a certain issuer yet. */
export class AwaitedNodes {
  /** Public key of the issuer. */
  readonly issuerKey: string;
  readonly #purpose: "upgrade" | "rotation";
  /** Nodes that are awaited without a time limit. */
  readonly #required = new Set<string>();
  /** Workers that are down, with the time until which they are awaited. */
  readonly #down = new Map<string, number>();

  constructor(issuerKey: string, purpose: "upgrade" | "rotation") {
    this.issuerKey = issuerKey;
    this.#purpose = purpose;
  }

  /**
   * Updates a node's entry. Call it with every node, and after each change. `undefined`: the node
   * was removed.
   */
  update(id: string, node: Node | undefined, nowMs: number): void {
    const untilMs = this.#down.get(id) ?? nowMs + DOWN_WORKER_WAIT_MS;
    this.#required.delete(id);
    this.#down.delete(id);
    if (node === undefined) return;
    const { certificate, description, status } = node;
    if (certificate !== undefined && description?.tls?.issuer?.publicKey === this.issuerKey) return;
    const isUp = status.state !== "down" && description !== undefined;
    // A rotation does not wait for nodes that are down: they can renew later.
    if (isUp) this.#required.add(id);
    else if (this.#purpose === "rotation") return;
    else if (roleOf(node) === "manager") this.#required.add(id);
    else this.#down.set(id, untilMs);
  }

  /** When the wait ends, unless nodes change. */
  endMs(): number {
    return this.#required.size > 0 ? Infinity : Math.max(0, ...this.#down.values());
  }
}
