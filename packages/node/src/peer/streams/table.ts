import type { SerializedError } from "@waggle/swarm-state/internal";
import type * as z from "zod";

/*
 * A streaming protocol opens one connection for each call:
 *
 *   caller → server   the request, with the name of the call as `type`; then the upload, if the call has one
 *   server → caller   the download or the signs of progress; the end of the data; then the answer or an error
 *
 * The caller closes the connection after the answer, or to cancel the call.
 */

/** One row of the table of a streaming protocol. */
export interface StreamCall {
  /** The fields of the request, without `type`. */
  readonly request: z.ZodType<object>;
  /** Whether the caller uploads data after the request. */
  readonly sends?: "bytes";
  /**
   * What the caller gets before the response.
   *
   * - `bytes`: a download.
   * - `progress`: signs that the work advances.
   * - `conversation`: messages and data that the call defines itself. Both sides use the channel
   *   directly.
   */
  readonly receives?: "bytes" | "progress" | "conversation";
  /** The fields of the response. Default: it has none. */
  readonly answer?: z.ZodType<object>;
}

/** The calls of a protocol, by the names that are sent. */
export type StreamTable = Readonly<Record<string, StreamCall>>;

/**
 * How a call's last message distinguishes a response from an error. Each released protocol must
 * keep its format.
 */
export interface ResponseFormat {
  readonly encodeAnswer: (answer: object) => object;
  readonly encodeError: (error: SerializedError) => object;
  /** Gives the error in a message, or `undefined` if the message is not an error. */
  readonly errorSchema: z.ZodType<SerializedError | undefined>;
}

export interface StreamProtocol<T extends StreamTable> {
  readonly calls: T;
  readonly format: ResponseFormat;
}

/** The request of the call `Name`, or else of any call of the table. */
export type RequestOf<T extends StreamTable, Name extends keyof T = keyof T> = {
  [Each in Name]: { readonly type: Each } & z.output<T[Each]["request"]>;
}[Name];

/** The response type of a call, or `Otherwise` if the response has no fields. */
export type ResponseOf<Call, Otherwise = undefined> = Call extends {
  readonly answer: z.ZodType<infer Answer>;
}
  ? Answer
  : Otherwise;

/** The names of the calls that receive `What`. */
export type NamesThatReceive<T extends StreamTable, What extends StreamCall["receives"]> = {
  [Name in keyof T]: T[Name] extends { readonly receives: What } ? Name : never;
}[keyof T];

/** The `upload` and `progress` arguments of a call, if its table entry declares them. */
export type StreamsOf<Call> = (Call extends { readonly sends: "bytes" }
  ? { readonly upload: AsyncIterable<Uint8Array> }
  : unknown) &
  (Call extends { readonly receives: "progress" } ? { readonly progress: () => void } : unknown);
