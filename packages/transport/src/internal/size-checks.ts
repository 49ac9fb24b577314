import { TransportError } from "../errors.ts";
import { isBytes, invalidValueError } from "./argument-checks.ts";

/**
 * Checks that a frame fits into a send queue. Every frame fits into an empty one.
 * @throws TransportError `queue-full`.
 */
export function requireQueueCapacity(waitingBytes: number, frame: Uint8Array, limit: number): void {
  const actual = waitingBytes + frame.length;
  if (waitingBytes === 0 || actual <= limit) return;
  const message = `more than ${limit} bytes wait to be sent; await each send`;
  throw new TransportError("queue-full", message, { limit, actual });
}

/** @throws TransportError `frame-too-large`, `datagram-too-large`, `invalid-argument`. */
export function requireSize(kind: "frame" | "datagram", data: Uint8Array, limit: number): void {
  if (!isBytes(data)) throw invalidValueError(`a ${kind} must be a Uint8Array`, data);
  if (data.length <= limit) return;
  const message = `the ${kind} exceeds ${limit} bytes`;
  throw new TransportError(`${kind}-too-large`, message, { limit, actual: data.length });
}
