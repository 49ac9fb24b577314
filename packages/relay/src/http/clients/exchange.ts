import type { Duplex, Readable } from "node:stream";
import { LINGER_MS, READER_TIMEOUT_MS } from "../../limits.ts";
import { withNoStore, withPrivate } from "../caching.ts";
import type { LocalResponse } from "../local-responses.ts";
import type { FailureLog } from "../failure-log.ts";
import { type Fields, toHttp1, withReplaced } from "../fields.ts";
import { withFixedHeaders } from "../fixed-headers.ts";
import type { RouteCounters } from "../route-counters.ts";
import { TICK_MS } from "../ticks.ts";
import type { Client, Origin } from "./client.ts";
import type { RawRequest } from "./request.ts";

/** The head of a response. */
export interface ResponseHead {
  readonly status: number;
  readonly fields: Fields;
  /** The value of `content-length`. */
  readonly length: number | undefined;
  /** What can follow the head. */
  readonly rest: "nothing" | "body" | "body and trailers";
}

/** Gets the events of an exchange. */
export interface ExchangeObserver {
  /** The client is ready for more of the response. */
  onClientDrain(): void;
  /** The exchange has ended, with or without a response. */
  onClientClose(): void;
  tick(): void;
}

/** One request of a client and its response, in either version of HTTP. */
export abstract class Exchange {
  readonly client: Client;
  /** The client, or the one for which a trusted proxy has sent the request. */
  origin: Origin;
  observer: ExchangeObserver | undefined;
  /** The fixed response headers of its route. */
  fixedHeaders: Readonly<Record<string, string>> | undefined;
  /** Whether shared caches must not store the response. */
  isPrivate = false;
  state: "waiting" | "answering" | "answered" | "closed" = "waiting";
  /** How long the client has not read pending data. `undefined` if none is pending. */
  blockedMs: number | undefined;
  #counters: RouteCounters | undefined;
  #logged: { readonly log: FailureLog; readonly method: string; readonly path: string } | undefined;
  #lingerMs = 0;
  readonly #startMs = performance.now();

  constructor(client: Client) {
    this.client = client;
    this.origin = client;
    client.exchanges.add(this);
  }

  abstract readonly body: Readable;
  /**
   * Bytes of the body that the client may send while the relay does not read. HTTP/1.1 leaves them
   * to the kernel.
   */
  readonly windowBytes: number = 0;
  /** Whether the client has sent its whole request. Node also ends a body that was cut off. */
  abstract readonly isComplete: boolean;
  /** Whether a response without a length ends with the connection, as in HTTP/1.0. */
  readonly isCloseDelimited: boolean = false;
  /** The protocol to which the client asks to switch, such as `websocket`. */
  readonly upgradeTo: string | undefined;
  /** Sends a response with status 1xx, before the final one. */
  abstract sendInterim(status: number, fields: Fields): void;
  /** Sends a head that would otherwise wait for the first part of the body. */
  abstract flush(): void;
  /** Ends the exchange so that the client sees a failure. */
  abstract abort(): void;
  protected abstract sendHead(head: ResponseHead): void;
  protected abstract sendBody(chunk: Buffer): boolean;
  protected abstract sendEnd(trailers: Fields | undefined): void;
  /** Whether the whole response has been handed to the system. */
  protected abstract readonly isSent: boolean;

  /** Counts the exchange for its route, and logs its failure. */
  track({ method, target }: RawRequest, counters: RouteCounters, log: FailureLog): void {
    this.#logged = { log, method, path: target };
    this.#counters = counters;
    counters.open++;
  }

  /** The fields of a response, as its route changes them. */
  withRouteFields(fields: Fields, status: number): Fields {
    const all = withFixedHeaders(fields, status, this.fixedHeaders);
    return this.isPrivate ? withPrivate(all, status) : all;
  }

  /** @throws if Node refuses a field. */
  start(head: ResponseHead): void {
    if (this.state !== "waiting") return;
    this.sendHead(head);
    this.#started(head.status);
  }

  /** Returns false if the buffer is full. The observer learns when it is empty again. */
  write(chunk: Buffer): boolean {
    if (this.state !== "answering" || this.sendBody(chunk)) return true;
    this.blockedMs ??= 0;
    return false;
  }

  end(trailers?: Fields): void {
    if (this.state !== "answering") return;
    this.state = "answered";
    this.blockedMs ??= 0;
    this.sendEnd(trailers);
    // A client may read the response only after it has sent its body.
    if (!this.isComplete) this.body.removeAllListeners("data").resume();
  }

  /**
   * Sends a response of the relay itself. Aborts the exchange if another response has begun.
   * `cause` and `target` are for the log.
   */
  respond(
    { status, text, field }: LocalResponse,
    cause: string = text.trim(),
    target?: string,
  ): void {
    if (this.state === "closed") return;
    if (status >= 500) this.#log(this.state === "waiting" ? status : "aborted", cause, target);
    if (this.state !== "waiting") {
      this.abort();
      return;
    }
    const body = Buffer.from(text);
    const own: Fields = [["content-type", "text/plain; charset=utf-8"]];
    if (field !== undefined) own.push([...field]);
    const all = withReplaced(this.withRouteFields([], status), own);
    // Only a redirect stays true for longer than this moment.
    const fields = status === 308 ? all : withNoStore(all);
    this.start({ status, fields, length: body.length, rest: "body" });
    this.write(body);
    this.end();
  }

  /** Switches to another protocol, which the fields name. Returns the client's connection. */
  upgrade(fields: Fields): Duplex {
    this.client.socket.write(toHttp1(101, [["Connection", "Upgrade"], ...fields]), "latin1");
    this.#started(101);
    return this.client.socket;
  }

  tick(): void {
    if (this.state !== "answered") this.observer?.tick();
    else if (this.isSent) {
      this.blockedMs = undefined;
      this.#lingerMs += TICK_MS;
    }
    if (this.blockedMs !== undefined) this.blockedMs += TICK_MS;
    if ((this.blockedMs ?? 0) > READER_TIMEOUT_MS || this.#lingerMs > LINGER_MS) this.abort();
  }

  close(): void {
    if (this.state === "closed") return;
    this.state = "closed";
    this.client.remove(this);
    if (this.#counters !== undefined) this.#counters.open--;
    this.observer?.onClientClose();
  }

  protected drained(): void {
    this.blockedMs = undefined;
    this.observer?.onClientDrain();
  }

  #log(status: number | "aborted", cause: string, target: string | undefined): void {
    if (this.#logged === undefined) return;
    const { log, method, path } = this.#logged;
    const [at, route] = [new Date().toISOString(), this.#counters?.id ?? ""];
    log.add({ at, status, cause, route, target, method, path, client: this.origin.address });
  }

  #started(status: number): void {
    this.state = "answering";
    this.#counters?.count(status, performance.now() - this.#startMs);
  }
}
