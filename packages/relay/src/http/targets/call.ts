import type { Duplex } from "node:stream";
import type { Route } from "../../http-types.ts";
import {
  ATTEMPTS_MAX,
  BODY_BYTES_MIN,
  BODY_TIMEOUT_MS,
  LEFT_TARGET_TIMEOUT_MS,
  LINGER_MS,
  RECENT_CONNECTION_MS,
  REPEATS_MAX,
  TARGET_TIMEOUT_MS,
} from "../../limits.ts";
import type { Target } from "../../types.ts";
import { type Answer, REFUSALS } from "../answers.ts";
import type { Exchange, ExchangeObserver, Head } from "../clients/exchange.ts";
import type { Request } from "../clients/request.ts";
import type { Fields } from "../fields.ts";
import { TICK_MS } from "../ticks.ts";
import type { Connection, Receiver, Sender } from "./connection.ts";
import type { Connections, Dialect } from "./connections.ts";

export interface CallOptions {
  readonly exchange: Exchange;
  readonly request: Request;
  readonly route: Route;
  readonly connections: Connections;
  /** Called once, when the exchange has ended. */
  readonly onClose: () => void;
}

const IDEMPOTENT = new Set(["GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE"]);

/** Carries one request to a target of its route, and the answer back. It keeps no body. */
export class Call implements Receiver, ExchangeObserver {
  readonly #options: CallOptions;
  readonly #exchange: Exchange;
  readonly #pool: { readonly protocol: "tcp"; readonly pool: string };
  readonly #dialect: Dialect;
  readonly #isRepeatable: boolean;
  /** Ids of the targets that could not be reached. */
  readonly #tried: string[] = [];
  /** The target, if the request went over a new connection. */
  #dialed: Target | undefined;
  #targetId = "";
  /** Time since the target left its pool. */
  #leftMs = 0;
  #sender: Sender | undefined;
  /** Increases when a sender is given up. */
  #turn = 0;
  /** Whether the request waits for a target. Each tick looks for one. */
  #isHeld = false;
  #repeats = 0;
  #bodyBytes = 0;
  /** Time since the body last made progress, and its bytes at that time. */
  #waitedMs = 0;
  #progressBytes = 0;

  constructor(options: CallOptions) {
    const { exchange, request, route } = options;
    const { address, serverName } = exchange.client;
    this.#options = options;
    this.#exchange = exchange;
    this.#pool = { protocol: "tcp", pool: route.pool ?? "" };
    this.#dialect = exchange.isUpgrade ? "http" : (route.protocol ?? "http");
    this.#isRepeatable = request.bodyBytes === 0 && IDEMPOTENT.has(request.method);
    exchange.observer = this;
    request.fields.push(
      ["X-Forwarded-For", address],
      ["X-Forwarded-Proto", serverName === undefined ? "http" : "https"],
      ["X-Forwarded-Host", request.authority],
    );
  }

  /** Sends the request to the next target. */
  start(): void {
    const { connections } = this.#options;
    const tried = this.#tried;
    const target = connections.balancer.pools.choose(this.#pool, tried, performance.now());
    this.#isHeld = target === undefined && connections.balancer.pools.awaitsReplacement(this.#pool);
    if (this.#isHeld) return;
    if (target === undefined || tried.length >= ATTEMPTS_MAX) {
      this.#refuse(tried.length + this.#repeats > 0 ? REFUSALS.unreachable : REFUSALS.noTarget);
      return;
    }
    this.#targetId = target.id;
    this.#leftMs = 0;
    const idleMsMax = this.#isRepeatable ? Infinity : RECENT_CONNECTION_MS;
    const kept = this.#repeats > 0 ? undefined : connections.take(target, this.#dialect, idleMsMax);
    if (kept === undefined) void this.#dial(target);
    else this.#send(kept);
  }

  onHead(head: Head): void {
    try {
      this.#exchange.start(head);
    } catch {
      this.#refuse(REFUSALS.badAnswer);
    }
  }

  onBody(chunk: Buffer): boolean {
    return this.#exchange.write(chunk);
  }

  onPause(): void {
    if (this.#exchange.state === "answering") this.#exchange.flush();
  }

  onEnd(trailers?: Fields): void {
    this.#release();
    this.#exchange.end(trailers);
  }

  onUpgrade(fields: Fields, target: Duplex): void {
    this.#release();
    const client = this.#exchange.upgrade(fields);
    client.pipe(target).pipe(client);
    client.on("close", () => (target.writableEnded ? target.resume() : target.destroy()));
    target.on("close", () => client.end());
    // The other side gets some time to close too.
    const closeBoth = (): void => {
      for (const side of [client, target]) side.destroy();
    };
    for (const side of [client, target])
      side.once("close", () => setTimeout(closeBoth, LINGER_MS).unref());
  }

  onFailure(isSilent: boolean): void {
    this.#release();
    if (isSilent && this.#dialed !== undefined)
      this.#options.connections.balancer.markFailed(this.#dialed);
    if (isSilent && this.#isRepeatable && this.#repeats++ < REPEATS_MAX) this.start();
    else this.#refuse(REFUSALS.badAnswer);
  }

  onTargetDrain(): void {
    this.#waitedMs = 0;
    this.#exchange.body.resume();
  }

  onClientDrain(): void {
    this.#sender?.resumeAnswer();
  }

  onClientClose(): void {
    this.#release()?.cancel();
    this.#options.onClose();
  }

  tick(): void {
    if (this.#isHeld && this.#exchange.state === "waiting") this.start();
    const { state, body, isComplete } = this.#exchange;
    const isStreamed = this.#options.request.isGrpc && this.#dialect === "h2c";
    if (state !== "waiting" || this.#sender === undefined || isStreamed) return;
    if (this.#isRepeatable && this.#repeats < REPEATS_MAX) this.#watchTarget();
    if (this.#bodyBytes - this.#progressBytes >= BODY_BYTES_MIN) {
      this.#progressBytes = this.#bodyBytes;
      this.#waitedMs = 0;
    }
    this.#waitedMs += TICK_MS;
    if (isComplete || body.isPaused()) {
      if (this.#waitedMs > TARGET_TIMEOUT_MS) this.#refuse(REFUSALS.slowTarget);
    } else if (this.#waitedMs > BODY_TIMEOUT_MS) this.#refuse(REFUSALS.slowBody);
  }

  /** A kept connection with a dead host gives no error for many minutes. */
  #watchTarget(): void {
    const { pools } = this.#options.connections.balancer;
    this.#leftMs = pools.has(this.#pool, this.#targetId) ? 0 : this.#leftMs + TICK_MS;
    if (this.#leftMs <= LEFT_TARGET_TIMEOUT_MS || pools.sizeOf(this.#pool) === 0) return;
    this.#release()?.cancel();
    this.#repeats++;
    this.start();
  }

  async #dial(target: Target): Promise<void> {
    const { connections } = this.#options;
    const upstream = await connections.balancer.attempt(target, this.#tried.length + 1);
    if (this.#exchange.state !== "waiting") upstream?.abort();
    else if (upstream === undefined) {
      this.#tried.push(target.id);
      this.start();
    } else {
      this.#dialed = target;
      this.#send(connections.add(target, this.#dialect, upstream));
    }
  }

  #send(connection: Connection): void {
    const { request } = this.#options;
    const turn = this.#turn;
    const sender = connection.send(request, this, this.#exchange.isUpgrade);
    // A new connection can fail, or answer, during that call.
    if (turn !== this.#turn) return;
    this.#sender = sender;
    if (request.bodyBytes !== 0) this.#sendBody();
  }

  #sendBody(): void {
    const { request, route } = this.#options;
    const { body } = this.#exchange;
    if (request.expectsContinue && this.#exchange.state === "waiting")
      this.#exchange.sendContinue();
    body.on("data", (chunk: Buffer) => {
      this.#bodyBytes += chunk.length;
      if (this.#bodyBytes > (route.bodyBytesMax ?? Infinity)) this.#refuse(REFUSALS.largeBody);
      else if (this.#sender?.sendBody(chunk) === false) body.pause();
    });
    const end = (): void => {
      if (this.#exchange.isComplete) this.#sender?.sendEnd();
    };
    if (body.readableEnded) end();
    else body.on("end", end);
  }

  /** The connection may serve another request from now on. */
  #release(): Sender | undefined {
    const sender = this.#sender;
    this.#sender = undefined;
    this.#turn++;
    return sender;
  }

  #refuse(answer: Answer): void {
    this.#release()?.cancel();
    this.#exchange.answer(answer);
  }
}
