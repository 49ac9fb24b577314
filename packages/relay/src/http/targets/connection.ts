import type { Duplex } from "node:stream";
import type { ResponseHead } from "../clients/exchange.ts";
import type { Request } from "../clients/request.ts";
import type { Fields } from "../fields.ts";

/** Gets the response to a request. Nothing follows `onEnd`, `onUpgrade` or `onFailure`. */
export interface ResponseReceiver {
  /** A response with status 1xx, other than 100 and 101. */
  onInterim(status: number, fields: Fields): void;
  onHead(head: ResponseHead): void;
  /** Returns false if the rest should wait for {@link RequestSender.resumeAnswer}. */
  onBody(chunk: Buffer): boolean;
  /** The head has arrived without any of the body. */
  onPause(): void;
  onEnd(trailers?: Fields): void;
  onUpgrade(fields: Fields, connection: Duplex): void;
  /** `cause` is for the log. `isSilent` indicates that the target has sent nothing. */
  onFailure(cause: string, isSilent: boolean): void;
  /** The target takes more of the request's body. */
  onTargetDrain(): void;
}

/** A request on its way to a target. */
export interface RequestSender {
  /** Returns false if the rest should wait for {@link ResponseReceiver.onTargetDrain}. */
  sendBody(chunk: Buffer): boolean;
  sendEnd(): void;
  resumeAnswer(): void;
  /** Cancels the request. The receiver gets no further calls. */
  cancel(): void;
}

/** A connection with a target, in either version of HTTP. */
export interface Connection {
  /** When its last request ended, as of `performance.now()`. `undefined` while it has one. */
  readonly idleSinceMs: number | undefined;
  /** Whether it can take another request now. */
  readonly hasCapacity: boolean;
  send(request: Request, receiver: ResponseReceiver, upgradeTo: string | undefined): RequestSender;
  /** Closes the connection after the requests that are in flight. */
  close(): void;
}

/** A pool of keep-alive connections. */
export interface KeepAlivePool {
  /** Offers a connection that can take another request. */
  offer(connection: Connection): void;
  forget(connection: Connection): void;
}
