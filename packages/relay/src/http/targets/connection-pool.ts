import type { Balancer } from "../../forward/balancer.ts";
import type { Stream } from "../../forward/stream.ts";
import { KEPT_CONNECTION_MS, KEEP_ALIVE_CONNECTIONS_MAX } from "../../limits.ts";
import type { Target } from "../../types.ts";
import type { Connection, KeepAlivePool } from "./connection.ts";
import { Http1Connection } from "./http1-connection.ts";
import { Http2Connection } from "./http2-connection.ts";

/** The HTTP protocol of a target. */
export type UpstreamProtocol = "http" | "h2c";

/**
 * The HTTP connections of one process with its targets. Keeps them for later requests while the
 * target is in its pool.
 */
export class ConnectionPool {
  readonly balancer: Balancer;
  readonly #targets: ReadonlyMap<string, Target>;
  readonly #kept = {
    http: new Map<string, TargetKeepAlivePool>(),
    h2c: new Map<string, TargetKeepAlivePool>(),
  };
  #isRetired = false;

  constructor(balancer: Balancer, targets: ReadonlyMap<string, Target>) {
    this.balancer = balancer;
    this.#targets = targets;
  }

  /**
   * A connection that has been idle for at most `idleMsMax`. The target may have closed it a moment
   * ago.
   */
  take(target: Target, protocol: UpstreamProtocol, idleMsMax: number): Connection | undefined {
    return this.#kept[protocol].get(target.id)?.take(performance.now() - idleMsMax);
  }

  /** Speaks HTTP on a new connection with the target. */
  add(target: Target, protocol: UpstreamProtocol, upstream: Stream): Connection {
    let kept = new TargetKeepAlivePool(target);
    if (this.#isWanted(target)) {
      kept = this.#kept[protocol].get(target.id) ?? kept;
      this.#kept[protocol].set(target.id, kept);
    } else kept.close();
    return new (protocol === "http" ? Http1Connection : Http2Connection)(upstream, kept);
  }

  /** Updates the pooled connections after a target has changed. */
  update(targetId: string): void {
    for (const byTarget of Object.values(this.#kept)) {
      const kept = byTarget.get(targetId);
      if (kept === undefined || this.#isWanted(kept.target)) continue;
      byTarget.delete(targetId);
      kept.close();
    }
  }

  tick(): void {
    const limitMs = performance.now() - KEPT_CONNECTION_MS;
    for (const byTarget of Object.values(this.#kept)) {
      for (const kept of byTarget.values()) kept.closeIdle(limitMs);
    }
  }

  /** Stops keeping connections alive. */
  retire(): void {
    this.#isRetired = true;
    for (const byTarget of Object.values(this.#kept)) {
      for (const id of byTarget.keys()) this.update(id);
    }
  }

  #isWanted(target: Target): boolean {
    const now = this.#targets.get(target.id);
    return !this.#isRetired && now?.ready === true && endpointKey(now) === endpointKey(target);
  }
}

function endpointKey({ address, peer, pid }: Target): string {
  return JSON.stringify([address?.host, address?.port, peer, pid]);
}

/** The connections to one target that can take another request. */
class TargetKeepAlivePool implements KeepAlivePool {
  readonly target: Target;
  /** The one that was offered last is at the end. */
  readonly #connections: Connection[] = [];
  #isClosed = false;

  constructor(target: Target) {
    this.target = target;
  }

  take(usedSinceMs: number): Connection | undefined {
    while (this.#connections.at(-1)?.hasCapacity === false) this.#connections.pop();
    const idleSinceMs = this.#connections.at(-1)?.idleSinceMs ?? Infinity;
    return idleSinceMs >= usedSinceMs ? this.#connections.pop() : undefined;
  }

  offer(connection: Connection): void {
    if (this.#connections.includes(connection)) return;
    if (this.#isClosed) connection.close();
    else if (this.#connections.push(connection) > KEEP_ALIVE_CONNECTIONS_MAX) {
      this.#connections.shift()?.close();
    }
  }

  forget(connection: Connection): void {
    const at = this.#connections.indexOf(connection);
    if (at >= 0) this.#connections.splice(at, 1);
  }

  closeIdle(beforeMs: number): void {
    const old = this.#connections.filter(({ idleSinceMs = Infinity }) => idleSinceMs < beforeMs);
    for (const connection of old) connection.close();
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections.splice(0)) connection.close();
  }
}
