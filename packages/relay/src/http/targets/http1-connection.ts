import { messageOf } from "../../errors.ts";
import { Stream } from "../../forward/stream.ts";
import type { ResponseHead } from "../clients/exchange.ts";
import type { Request } from "../clients/request.ts";
import { carriesHttp, type Fields } from "../fields.ts";
import { type ResponseParserCallbacks, ResponseParser } from "./response-parser.ts";
import type { Connection, KeepAlivePool, ResponseReceiver, RequestSender } from "./connection.ts";
import { toDuplex } from "./duplex-stream.ts";

/** Methods for which some servers require Content-Length, even without a body. */
const METHODS_WITH_BODY = new Set(["POST", "PUT", "PATCH"]);
const LINE_END = Buffer.from("\r\n");
const LAST_CHUNK = Buffer.from("0\r\n\r\n");

/** The request that a connection carries. */
interface InFlightRequest {
  readonly receiver: ResponseReceiver;
  readonly reader: ResponseParser;
  readonly upgradeTo: string | undefined;
  readonly isChunked: boolean;
  /** Whether the whole request was sent. */
  isSent: boolean;
  isSilent: boolean;
}

/** An HTTP/1.1 connection with a target. It carries one request at a time. */
export class Http1Connection
  extends Stream
  implements Connection, RequestSender, ResponseParserCallbacks
{
  idleSinceMs: number | undefined;
  readonly #upstream: Stream;
  readonly #pool: KeepAlivePool;
  #current: InFlightRequest | undefined;
  #isClosing = false;
  #isTargetFull = false;
  #isClientFull = false;
  #isHeadAlone = false;
  #isJoined = false;

  constructor(upstream: Stream, pool: KeepAlivePool) {
    super();
    this.#upstream = upstream;
    this.#pool = pool;
  }

  get hasCapacity(): boolean {
    return this.#current === undefined;
  }

  send(request: Request, receiver: ResponseReceiver, upgradeTo: string | undefined): RequestSender {
    const { method, target, authority, fields, bodyBytes } = request;
    const isChunked = bodyBytes === undefined;
    const reader = new ResponseParser(this, method);
    this.idleSinceMs = undefined;
    this.#current = {
      receiver,
      reader,
      upgradeTo,
      isChunked,
      isSent: bodyBytes === 0,
      isSilent: true,
    };
    let head = `${method} ${target} HTTP/1.1\r\nHost: ${authority}\r\n`;
    for (const [name, value] of fields) head += `${name}: ${value}\r\n`;
    if (upgradeTo !== undefined) head += `Connection: Upgrade\r\nUpgrade: ${upgradeTo}\r\n`;
    if (isChunked) head += "Transfer-Encoding: chunked\r\n";
    else if (bodyBytes > 0 || METHODS_WITH_BODY.has(method)) {
      head += `Content-Length: ${bodyBytes}\r\n`;
    }
    this.onData(Buffer.from(`${head}\r\n`, "latin1"));
    // Start reading only now, so that anything the target sent since accepting, such as a reset,
    // fails this request.
    if (!this.#isJoined) Stream.join(this, this.#upstream);
    this.#isJoined = true;
    return this;
  }

  sendBody(chunk: Buffer): boolean {
    if (this.#current?.isChunked !== true) this.onData(chunk);
    else if (chunk.length > 0) {
      this.onData(
        Buffer.concat([Buffer.from(`${chunk.length.toString(16)}\r\n`), chunk, LINE_END]),
      );
    }
    return !this.#isTargetFull;
  }

  sendEnd(): void {
    if (this.#current === undefined) return;
    this.#current.isSent = true;
    if (this.#current.isChunked) this.onData(LAST_CHUNK);
  }

  resumeAnswer(): void {
    this.onDrain();
  }

  cancel(): void {
    this.#current = undefined;
    this.#pool.forget(this);
    this.onBroken();
  }

  close(): void {
    this.#isClosing = true;
    if (this.#current !== undefined) return;
    this.onEnd();
    this.cancel();
  }

  onInterim(status: number, fields: Fields): void {
    this.#current?.receiver.onInterim(status, fields);
  }

  onHead(head: ResponseHead): void {
    this.#isHeadAlone = true;
    this.#current?.receiver.onHead(head);
  }

  onBody(chunk: Buffer): void {
    this.#isHeadAlone = false;
    if (this.#current?.receiver.onBody(Buffer.from(chunk)) === false) this.#isClientFull = true;
  }

  override abort(): void {
    this.#fail("the connection with the target was reset");
  }

  /** Takes bytes of the target. */
  protected override write(chunk: Buffer): boolean {
    const current = this.#current;
    if (current === undefined) {
      this.cancel();
      return true;
    }
    current.isSilent = this.#isClientFull = this.#isHeadAlone = false;
    try {
      const used = current.reader.push(chunk);
      if (this.#current !== current) return true;
      if (current.reader.state !== "done") return this.#awaitRest(current);
      if (current.reader.status === 101) this.#upgrade(current, chunk.subarray(used));
      else this.#finish(current, used === chunk.length);
    } catch (error) {
      this.#fail(`the target's answer is invalid: ${messageOf(error)}`);
    }
    return true;
  }

  /** The target has closed its side. */
  protected override end(): void {
    if (this.#current === undefined) this.close();
    else if (this.#current.reader.endsWithConnection) this.#finish(this.#current, false);
    else this.#fail("the target closed the connection");
  }

  protected override pause(): void {
    this.#isTargetFull = true;
  }

  protected override resume(): void {
    this.#isTargetFull = false;
    this.#current?.receiver.onTargetDrain();
  }

  #fail(cause: string): void {
    const current = this.#current;
    this.cancel();
    current?.receiver.onFailure(cause, current.isSilent);
  }

  #awaitRest({ receiver }: InFlightRequest): boolean {
    if (this.#isHeadAlone) receiver.onPause();
    return !this.#isClientFull;
  }

  #finish({ receiver, reader, isSent }: InFlightRequest, isClean: boolean): void {
    this.#current = undefined;
    this.idleSinceMs = performance.now();
    if (!isSent) this.cancel();
    else if (isClean && reader.isReusable && !this.#isClosing) {
      // A tunnel passes on what it has read, also while it is paused.
      this.onDrain();
      this.#pool.offer(this);
    } else this.close();
    receiver.onEnd(reader.fields.length > 0 ? reader.fields : undefined);
  }

  #upgrade({ receiver, reader, upgradeTo, isSent }: InFlightRequest, early: Buffer): void {
    if (upgradeTo === undefined) throw new Error("the request did not ask for an upgrade");
    const { protocol = upgradeTo, fields } = reader;
    if (carriesHttp(protocol)) throw new Error("the new protocol would skip the routes");
    if (!isSent) throw new Error("the upgrade came before the end of the request");
    this.#current = undefined;
    this.#pool.forget(this);
    receiver.onUpgrade([["Upgrade", protocol], ...fields], toDuplex(this.#upstream, early));
  }
}
