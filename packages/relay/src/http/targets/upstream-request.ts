import type { Duplex } from "node:stream";
import { messageOf } from "../../errors.ts";
import {
  ATTEMPTS_MAX,
  HTTP_READ_BYTES,
  INTERIM_RESPONSES_MAX,
  LEFT_TARGET_TIMEOUT_MS,
  LINGER_MS,
  RECENT_CONNECTION_MS,
  RETRIES_MAX,
} from "../../limits.ts";
import type { Target } from "../../types.ts";
import { withPrivate } from "../caching.ts";
import { type LocalResponse, REFUSALS } from "../local-responses.ts";
import type { Exchange, ExchangeObserver, ResponseHead } from "../clients/exchange.ts";
import type { Request } from "../clients/request.ts";
import type { Fields } from "../fields.ts";
import type { RouteCounters } from "../route-counters.ts";
import type { ResponseTallies } from "../response-tallies.ts";
import { TICK_MS } from "../ticks.ts";
import type { BodyFlowOptions, FlowOwner } from "./body-flow.ts";
import { mayContinueGzip } from "./compression.ts";
import type { Connection, ResponseReceiver, RequestSender } from "./connection.ts";
import type { ConnectionPool, UpstreamProtocol } from "./connection-pool.ts";
import { Download } from "./download.ts";
import { withoutRange } from "./entity-tags.ts";
import type { HeldRequests, HeldRequest } from "./held-requests.ts";
import { type Affinity, affinityOf } from "./sticky.ts";
import { targetRequestOf } from "./target-request.ts";
import { Upload } from "./upload.ts";

export interface UpstreamRequestOptions extends BodyFlowOptions {
  readonly connections: ConnectionPool;
  readonly held: HeldRequests;
  readonly counters: RouteCounters;
  readonly tallies: ResponseTallies;
  /** Called once, when the exchange has ended. */
  readonly onClose: () => void;
}

const IDEMPOTENT = new Set(["GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE"]);

/**
 * Proxies one request: chooses a target of its route, waits for one, or tries another.
 * {@link Upload} and {@link Download} stream the bodies.
 */
export class UpstreamRequest implements ResponseReceiver, ExchangeObserver, FlowOwner {
  sender: RequestSender | undefined;
  readonly #options: UpstreamRequestOptions;
  readonly #exchange: Exchange;
  /** The request as the target receives it. */
  #sent: Request;
  #pool: { readonly protocol: "tcp"; readonly pool: string };
  readonly #upstreamProtocol: UpstreamProtocol;
  readonly #isRepeatable: boolean;
  readonly #upload: Upload;
  readonly #download: Download;
  readonly #affinity: Affinity | undefined;
  /** Why the last target failed. */
  #cause: string | undefined;
  /** The targets that could not be reached. */
  #tried: Target[] = [];
  /** The target, if the request went over a new connection. */
  #dialed: Target | undefined;
  #target: Target | undefined;
  /** Time since the target left its pool. */
  #leftMs = 0;
  /** Incremented when a sender is abandoned. */
  #generation = 0;
  /** Present if the request has had to wait for a target. */
  #waiter: HeldRequest | undefined;
  #dialStartMs: number | undefined;
  #repeats = 0;
  #interims = 0;

  constructor(options: UpstreamRequestOptions) {
    const { exchange, request, route } = options;
    this.#options = options;
    this.#exchange = exchange;
    this.#sent = targetRequestOf(request, route, exchange.origin);
    this.#pool = { protocol: "tcp", pool: route.pool ?? "" };
    this.#upstreamProtocol = exchange.upgradeTo === undefined ? (route.protocol ?? "http") : "http";
    this.#isRepeatable = request.bodyBytes === 0 && IDEMPOTENT.has(request.method);
    this.#upload = new Upload(options, this);
    this.#download = new Download(options, this);
    this.#affinity = affinityOf(route, request, exchange.origin);
    exchange.observer = this;
  }

  /**
   * Starts the request after the event loop has read all ready sockets. Batched writes use less CPU
   * than writes interleaved with reads.
   */
  start(): void {
    setImmediate(() => {
      const { held, route } = this.#options;
      if (this.#exchange.state !== "waiting") return;
      if (held.hasQueue(route.id)) this.#hold();
      else this.#tryNext();
    });
  }

  onInterim(status: number, fields: Fields): void {
    if (this.#exchange.state === "waiting" && this.#interims++ < INTERIM_RESPONSES_MAX) {
      this.#exchange.sendInterim(status, fields);
    }
  }

  onHead(head: ResponseHead): void {
    this.#leaveQueue();
    const { compress = false } = this.#options.route;
    if (compress && this.#isRepeatable && mayContinueGzip(this.#sent, head)) {
      this.#repeatWithoutRange();
      return;
    }
    try {
      this.#download.start(head, this.#fieldsForClient(head.fields, head.status));
      this.#tally(head.status);
    } catch (error) {
      this.refuse(REFUSALS.badAnswer, `the target's answer is invalid: ${messageOf(error)}`);
    }
  }

  onBody(chunk: Buffer): boolean {
    return this.#download.write(chunk);
  }

  onPause(): void {
    if (this.#exchange.state === "answering") this.#exchange.flush();
  }

  onEnd(trailers?: Fields): void {
    this.#release();
    this.#download.end(trailers);
  }

  onUpgrade(fields: Fields, target: Duplex): void {
    this.#leaveQueue();
    this.#release();
    this.#tally(101);
    const client = this.#exchange.upgrade(this.#fieldsForClient(fields, 101));
    this.#upload.pipe(client, target);
    this.#download.pipe(target, client);
    client.on("close", () => (target.writableEnded ? target.resume() : target.destroy()));
    target.on("close", () => client.end());
    // When one side closes, give the other a grace period before destroying both.
    const closeBoth = (): void => {
      for (const side of [client, target]) side.destroy();
    };
    for (const side of [client, target]) {
      side.once("close", () => setTimeout(closeBoth, LINGER_MS).unref());
    }
  }

  onFailure(cause: string, isSilent: boolean): void {
    this.#cause = cause;
    this.#release();
    if (isSilent && this.#dialed !== undefined) {
      this.#options.connections.balancer.markFailed(this.#dialed);
    }
    if (isSilent && this.#isRepeatable && this.#repeats++ < RETRIES_MAX) this.#tryNext();
    else this.refuse(REFUSALS.badAnswer, cause);
  }

  onTargetDrain(): void {
    this.#upload.resume();
  }

  onClientDrain(): void {
    this.#download.resume();
  }

  onClientClose(): void {
    this.#release()?.cancel();
    this.#download.close();
    this.#leaveQueue();
    this.#upload.removeBacklog();
    this.#download.removeBacklog();
    this.#options.onClose();
  }

  tick(): void {
    const { state } = this.#exchange;
    const isStreamed = this.#options.request.isGrpc && this.#upstreamProtocol === "h2c";
    if (state !== "waiting" || this.sender === undefined || isStreamed) return;
    if (this.#isRepeatable && this.#repeats < RETRIES_MAX) this.#watchTarget();
    this.#upload.tick();
  }

  refuse(response: LocalResponse, cause?: string): void {
    if (this.#exchange.state === "waiting") this.#tally(response.status);
    this.#release()?.cancel();
    if (this.#exchange.state !== "answered") {
      this.#exchange.respond(response, cause, this.#target?.id);
    }
  }

  drop(): void {
    this.#release()?.cancel();
    this.#exchange.respond(REFUSALS.noMemory, undefined, this.#target?.id);
  }

  /** Sends the request to the next target. */
  #tryNext(): void {
    const { connections } = this.#options;
    const tried = this.#tried.map(({ id }) => id);
    const target =
      this.#stickyTarget(tried) ??
      connections.balancer.pools.choose(this.#pool, tried, performance.now());
    if (target === undefined || tried.length >= ATTEMPTS_MAX) {
      if (target === undefined) this.#hold();
      else this.refuse(REFUSALS.unreachable, this.#cause);
      return;
    }
    this.#target = target;
    this.#leftMs = 0;
    const idleMsMax = this.#isRepeatable ? Infinity : RECENT_CONNECTION_MS;
    const kept =
      this.#repeats > 0 ? undefined : connections.take(target, this.#upstreamProtocol, idleMsMax);
    if (kept === undefined) void this.#dial(target);
    else this.#send(kept);
  }

  /** A client leaves its target when that fails this request, not when it fails another client. */
  #stickyTarget(tried: readonly string[]): Target | undefined {
    const { pools } = this.#options.connections.balancer;
    const failed = this.#dialed === undefined ? tried : [...tried, this.#dialed.id];
    return this.#affinity?.choose(pools.candidates(this.#pool, failed));
  }

  #repeatWithoutRange(): void {
    this.#release()?.cancel();
    this.#sent = { ...this.#sent, fields: withoutRange(this.#sent.fields) };
    this.#tryNext();
  }

  #fieldsForClient(ofTarget: Fields, status: number): Fields {
    const fields = this.#exchange.withRouteFields(ofTarget, status);
    const cookie = this.#target && this.#affinity?.cookieFor(this.#target);
    // From a shared cache, the cookie would move other clients to this target.
    return cookie === undefined ? fields : [...withPrivate(fields, status), ["Set-Cookie", cookie]];
  }

  #leaveQueue(): void {
    if (this.#waiter !== undefined) this.#options.held.remove(this.#waiter);
  }

  #hold(): void {
    this.#leaveQueue();
    const { held, route, request, counters } = this.#options;
    this.#upload.removeBacklog();
    this.#waiter = {
      route,
      request,
      client: this.#exchange.origin.network,
      windowBytes: this.#exchange.windowBytes,
      counters,
      sinceMs: this.#waiter?.sinceMs ?? performance.now(),
      tried: this.#tried,
      failure: this.#tried.length + this.#repeats > 0 ? REFUSALS.unreachable : REFUSALS.noTarget,
      connectingMs: () =>
        this.#dialStartMs === undefined ? 0 : performance.now() - this.#dialStartMs,
      resume: (pool) => {
        this.#pool = { protocol: "tcp", pool };
        this.#tried = [];
        if (this.#exchange.state === "waiting") this.#tryNext();
      },
      refuse: (response) =>
        this.refuse(response, response === REFUSALS.unreachable ? this.#cause : undefined),
    };
    held.add(this.#waiter);
  }

  /**
   * Monitors the target, because a keep-alive connection to a dead host reports no error for many
   * minutes.
   */
  #watchTarget(): void {
    const { pools } = this.#options.connections.balancer;
    this.#leftMs = pools.has(this.#pool, this.#target?.id ?? "") ? 0 : this.#leftMs + TICK_MS;
    if (this.#leftMs <= LEFT_TARGET_TIMEOUT_MS || pools.sizeOf(this.#pool) === 0) return;
    this.#release()?.cancel();
    this.#cause = "the target has left its pool, and does not answer";
    this.#repeats++;
    this.#tryNext();
  }

  async #dial(target: Target): Promise<void> {
    const { connections } = this.#options;
    this.#dialStartMs = performance.now();
    this.#upload.stall();
    const attempt = this.#tried.length + 1;
    const upstream = await connections.balancer.attempt(target, attempt, HTTP_READ_BYTES);
    this.#dialStartMs = undefined;
    if (this.#exchange.state !== "waiting") {
      if (typeof upstream !== "string") upstream.abort();
    } else if (typeof upstream === "string") {
      this.#cause = upstream;
      this.#tried.push(target);
      this.#tryNext();
    } else {
      this.#dialed = target;
      this.#send(connections.add(target, this.#upstreamProtocol, upstream));
    }
  }

  #send(connection: Connection): void {
    const generation = this.#generation;
    const sender = connection.send(this.#sent, this, this.#exchange.upgradeTo);
    // A new connection can fail, or respond, during that call.
    if (generation !== this.#generation) return;
    this.sender = sender;
    if (this.#sent.bodyBytes !== 0) this.#upload.start();
  }

  /** Releases the connection, which may then serve another request. */
  #release(): RequestSender | undefined {
    const sender = this.sender;
    this.sender = undefined;
    this.#generation++;
    return sender;
  }

  #tally(status: number): void {
    const { tallies, route, request, exchange } = this.#options;
    const source = {
      route: route.id,
      target: this.#target?.id ?? "",
      client: exchange.origin.network,
    };
    tallies.count(source, status, request.target);
  }
}
