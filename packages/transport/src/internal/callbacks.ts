import { isTransportError, TransportError, type TransportErrorCode } from "../errors.ts";
import type { BindOptions, Connection, Datagram } from "../transport.ts";
import { isThenable } from "./argument-checks.ts";

/**
 * Error codes that indicate a bug in the caller. Other codes come from the network or the peer, and
 * a callback may let them propagate.
 */
const CALLER_CODES: readonly TransportErrorCode[] = [
  "invalid-argument",
  "frame-too-large",
  "datagram-too-large",
  "queue-full",
];

const warned = new WeakSet<object>();

/**
 * Warns about an application error that cannot be thrown to any caller. It warns once per `source`,
 * so that peers cannot flood the log.
 */
export function warn(source: object, what: string, error: unknown): void {
  if (warned.has(source) || (isTransportError(error) && !CALLER_CODES.includes(error.code))) return;
  warned.add(source);
  const { message, stack } = error instanceof Error ? error : new Error(String(error));
  // The memory network also runs where there is no process.
  if (typeof process === "object") {
    process.emitWarning(`${what}: ${message}`, { type: "TransportWarning", detail: stack });
  }
}

/**
 * Passes an accepted connection to the user's callback. If that throws or rejects, the connection
 * is destroyed.
 */
export function deliverConnection<C extends Connection>(
  connection: C,
  onConnection: (connection: C) => void,
): void {
  attempt(
    () => onConnection(connection),
    (cause) => {
      connection.destroy(new TransportError("aborted", "onConnection threw", { cause }));
      warn(onConnection, "onConnection", cause);
    },
  );
}

/**
 * Passes a datagram to the user's callback. If that throws or rejects, the datagram counts as
 * dropped.
 */
export function deliver(
  datagram: Datagram,
  options: BindOptions,
  counters: { datagramsDropped: number },
): void {
  attempt(
    () => options.onDatagram(datagram),
    (error) => {
      counters.datagramsDropped += 1;
      warn(options, "onDatagram", error);
    },
  );
}

function attempt(call: () => unknown, onError: (error: unknown) => void): void {
  try {
    const result = call();
    if (isThenable(result)) result.then(undefined, onError);
  } catch (error) {
    onError(error);
  }
}
