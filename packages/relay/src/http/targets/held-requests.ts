import { isDeepStrictEqual } from "node:util";
import type { Pools } from "../../forward/pools.ts";
import type { HoldCounts, Route } from "../../http-types.ts";
import {
  BUFFER_BYTES_MAX,
  HELD_REQUEST_BYTES,
  RELEASED_AT_FIRST,
  RELEASED_GROWTH,
  REPLACEMENT_WAIT_MS,
  SLOW_CONNECT_MS,
  UNREACHABLE_WAIT_MS,
} from "../../limits.ts";
import type { Target } from "../../types.ts";
import { type LocalResponse, REFUSALS } from "../local-responses.ts";
import type { Request } from "../clients/request.ts";
import type { RouteCounters } from "../route-counters.ts";
import { Quota } from "../fair-share.ts";

/**
 * A request that is queued because it has no target, or because others are queued ahead of it. Its
 * body stays unread, so the client can send at most one buffer.
 */
export interface HeldRequest {
  /** Its route, as it was when the request arrived. */
  readonly route: Route;
  readonly request: Request;
  /** The network of its client. */
  readonly client: string;
  /** See `Exchange.windowBytes`. */
  readonly windowBytes: number;
  readonly counters: RouteCounters;
  /** When it first found no target, as of `performance.now()`. */
  readonly sinceMs: number;
  /**
   * The targets that it could not reach. A target that has been changed since then is another
   * object, and is tried again.
   */
  readonly tried: readonly Target[];
  /** The response to send if no target becomes available. */
  readonly failure: LocalResponse;
  /** For how long it has been connecting to a target. 0 if it is not. */
  connectingMs(): number;
  resume(pool: string): void;
  refuse(response: LocalResponse): void;
}

/** The held requests of one route. */
interface RouteQueue {
  /** The oldest first. */
  readonly waiting: Set<HeldRequest>;
  /** Those that were sent to a target, and have no response yet. */
  readonly released: Set<HeldRequest>;
  /**
   * The limit on released requests. It grows over time, so that slow requests cannot block the
   * rest.
   */
  releasedMax: number;
}

/**
 * Holds the requests of one process while their route expects a target. Sends them on only as fast
 * as the new target accepts connections, because the kernel resets some of a burst that overflows a
 * listen queue.
 */
export class HeldRequests {
  readonly #routes: ReadonlyMap<string, Route>;
  readonly #pools: Pools;
  readonly #queues = new Map<string, RouteQueue>();
  readonly #bytes: Quota;

  constructor(routes: ReadonlyMap<string, Route>, pools: Pools, bytesMax: () => number) {
    this.#bytes = new Quota(bytesMax, 1);
    this.#routes = routes;
    this.#pools = pools;
  }

  /** Whether new requests for the route must queue, even if it has a target. */
  hasQueue(routeId: string): boolean {
    return (this.#queues.get(routeId)?.waiting.size ?? 0) > 0;
  }

  /** Queues the request. If the queue is full, forwards or rejects it immediately. */
  add(waiter: HeldRequest): void {
    const { counters } = waiter;
    const routeId = waiter.route.id;
    const pool = this.#poolFor(waiter);
    if (pool === undefined && !this.#mayWait(waiter)) waiter.refuse(waiter.failure);
    else if (this.#bytes.take(routeId, waiter.client, bytesOf(waiter))) {
      const queue = this.#queues.getOrInsertComputed(routeId, () => ({
        waiting: new Set(),
        released: new Set(),
        releasedMax: RELEASED_AT_FIRST,
      }));
      queue.waiting.add(waiter);
      counters.held++;
      if (pool !== undefined) this.#release(routeId, queue);
    } else if (pool !== undefined) waiter.resume(pool);
    else {
      counters.holdCounts.refused++;
      waiter.refuse(REFUSALS.manyHeld);
    }
  }

  /**
   * Dequeues a request. Call it when the request has a response, has ended, or must be queued
   * again.
   */
  remove(waiter: HeldRequest): void {
    const queue = this.#queues.get(waiter.route.id);
    if (queue === undefined) return;
    this.#end(queue, waiter, "abandoned");
    if (queue.released.delete(waiter)) this.#release(waiter.route.id, queue);
  }

  /** Re-evaluates the queues. Call it after targets or routes change. */
  update(): void {
    for (const [routeId, queue] of this.#queues) this.#release(routeId, queue);
  }

  tick(): void {
    for (const [routeId, queue] of this.#queues) {
      const { waiting, released } = queue;
      if ([...released].some((waiter) => waiter.connectingMs() > SLOW_CONNECT_MS)) {
        queue.releasedMax = Math.max(1, queue.releasedMax / 2);
      } else if (released.size >= queue.releasedMax) queue.releasedMax *= RELEASED_GROWTH;
      this.#release(routeId, queue);
      for (const waiter of waiting) this.#endIfLate(queue, waiter);
      if (waiting.size === 0) this.#queues.delete(routeId);
    }
  }

  #endIfLate(queue: RouteQueue, waiter: HeldRequest): void {
    const pool = this.#poolFor(waiter);
    if (pool !== undefined) {
      if (performance.now() - waiter.sinceMs >= holdMsOf(waiter.route)) {
        this.#send(queue, waiter, pool);
      }
    } else if (!this.#mayWait(waiter)) {
      this.#end(queue, waiter, "expired");
      waiter.refuse(waiter.failure);
    }
  }

  #release(routeId: string, queue: RouteQueue): void {
    if (this.#pools.sizeOf(poolOf(this.#routes.get(routeId))) === 0) return;
    for (const waiter of queue.waiting) {
      if (queue.released.size >= queue.releasedMax) return;
      const pool = this.#poolFor(waiter);
      if (pool !== undefined) this.#send(queue, waiter, pool);
    }
  }

  #send(queue: RouteQueue, waiter: HeldRequest, pool: string): void {
    this.#end(queue, waiter, "released");
    queue.released.add(waiter);
    // Defer the call: a request that fails immediately would otherwise rejoin the queue while the
    // caller iterates over it.
    queueMicrotask(() => waiter.resume(pool));
  }

  /** The current pool of the route, if it has a target for the request. */
  #poolFor(waiter: HeldRequest): string | undefined {
    const name = poolOf(this.#routeOf(waiter));
    return this.#pools.hasTarget(name, waiter.tried) ? name.pool : undefined;
  }

  #mayWait(waiter: HeldRequest): boolean {
    const route = this.#routeOf(waiter);
    if (route?.pool === undefined) return false;
    const holdMs = holdMsOf(route);
    const waitedMs = performance.now() - waiter.sinceMs;
    if (waitedMs >= holdMs) return false;
    if (this.#pools.sizeOf(poolOf(route)) === 0) {
      return this.#pools.emptyForMs(poolOf(route)) < holdMs;
    }
    // A target that has crashed stays in its pool for a moment.
    return route.holdMs !== undefined && waitedMs < UNREACHABLE_WAIT_MS;
  }

  /**
   * The current route. `undefined` if it is gone, or if the request was admitted under another
   * password, allow list or protocol.
   */
  #routeOf({ route }: HeldRequest): Route | undefined {
    const now = this.#routes.get(route.id);
    const isSame =
      now?.htpasswd === route.htpasswd &&
      now?.protocol === route.protocol &&
      isDeepStrictEqual(now?.allow, route.allow);
    return isSame ? now : undefined;
  }

  #end({ waiting }: RouteQueue, waiter: HeldRequest, end: keyof HoldCounts): void {
    if (!waiting.delete(waiter)) return;
    this.#bytes.release(waiter.route.id, waiter.client, bytesOf(waiter));
    waiter.counters.held--;
    waiter.counters.holdCounts[end]++;
  }
}

function holdMsOf({ holdMs = REPLACEMENT_WAIT_MS }: Route): number {
  return holdMs;
}

function poolOf(route: Route | undefined): { readonly protocol: "tcp"; readonly pool: string } {
  return { protocol: "tcp", pool: route?.pool ?? "" };
}

function bytesOf({ request, windowBytes }: HeldRequest): number {
  const { target, fields, bodyBytes = Infinity } = request;
  const head = fields.reduce((sum, [name, value]) => sum + name.length + value.length, 0);
  const body = Math.min(bodyBytes, BUFFER_BYTES_MAX) + Math.min(bodyBytes, windowBytes);
  return HELD_REQUEST_BYTES + target.length + head + body;
}
