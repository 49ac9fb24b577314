import { viewOf } from "./view.ts";

/**
 * How clients talk to a member, over TCP, pipelined: answers come in any order, each with the id of
 * its request.
 *
 * ```
 * request   length u32 | id u32 | operation u8 | body      length counts what follows it; integers are big endian
 *   put       key length u16 | key | value
 *   swap      key length u16 | key | expected length u32, plus one, 0 for "no such key" | expected | value
 *   get       key
 *   status    nothing
 * answer    length u32 | id u32 | status u8 | body
 *   done      the value for a get, JSON for a status, nothing otherwise
 *   absent    a get: there is no such key
 *   mismatch  a swap: 0 when there is no such key, else 1 and the present value
 *   refused   JSON with code, message, leader: nothing has changed and nothing will
 *   unknown   the same: the change may have been made, or not
 * ```
 *
 * Operation and body of a put and of a swap are what the group replicates, byte for byte.
 */
export const Operation = { put: 1, get: 2, swap: 3, status: 4 } as const;
export type Operation = (typeof Operation)[keyof typeof Operation];

export const Status = { done: 0, absent: 1, mismatch: 2, refused: 3, unknown: 4 } as const;
export type Status = (typeof Status)[keyof typeof Status];

/** Bytes of length, id, and operation or status. */
export const HEADER_BYTES = 9;

/** Most bytes of one request or answer, its header included; a longer one closes the connection. */
export const MESSAGE_BYTES_MAX = 4_194_304;

/** Why a request was not done. */
export interface Refusal {
  readonly code: string;
  readonly message: string;
  /** Who leads, where that is known. */
  readonly leader?: number | undefined;
}

/** A change as it stands in the log. */
export type Change =
  | { readonly type: "put"; readonly key: Uint8Array; readonly value: Uint8Array }
  | {
      readonly type: "swap";
      readonly key: Uint8Array;
      /** What the key must hold; undefined for "no such key". */
      readonly expected: Uint8Array | undefined;
      readonly value: Uint8Array;
    };

export function putBytes(key: Uint8Array, value: Uint8Array): number {
  return 3 + key.byteLength + value.byteLength;
}

/** Writes operation and body of a put; returns where they end. */
export function writePut(into: Buffer, at: number, key: Uint8Array, value: Uint8Array): number {
  into[at] = Operation.put;
  into.writeUInt16BE(key.byteLength, at + 1);
  into.set(key, at + 3);
  into.set(value, at + 3 + key.byteLength);
  return at + putBytes(key, value);
}

export function encodeSwap(
  key: Uint8Array,
  expected: Uint8Array | undefined,
  value: Uint8Array,
): Uint8Array {
  const bytes = Buffer.allocUnsafe(
    7 + key.byteLength + (expected?.byteLength ?? 0) + value.byteLength,
  );
  bytes[0] = Operation.swap;
  bytes.writeUInt16BE(key.byteLength, 1);
  bytes.set(key, 3);
  let at = 3 + key.byteLength;
  bytes.writeUInt32BE(expected === undefined ? 0 : expected.byteLength + 1, at);
  at += 4;
  if (expected !== undefined) bytes.set(expected, at);
  bytes.set(value, at + (expected?.byteLength ?? 0));
  return bytes;
}

/**
 * Reads operation and body of a put or a swap. Undefined for anything else, which must never reach
 * the log.
 */
export function decodeChange(bytes: Uint8Array): Change | undefined {
  const operation = bytes[0];
  if (bytes.byteLength < 3) return undefined;
  const view = viewOf(bytes);
  const keyEnd = 3 + view.getUint16(1);
  if (keyEnd > bytes.byteLength) return undefined;
  const key = bytes.subarray(3, keyEnd);
  if (operation === Operation.put) return { type: "put", key, value: bytes.subarray(keyEnd) };
  if (operation !== Operation.swap || keyEnd + 4 > bytes.byteLength) return undefined;
  const lengthPlusOne = view.getUint32(keyEnd);
  const valueAt = keyEnd + 4 + Math.max(0, lengthPlusOne - 1);
  if (valueAt > bytes.byteLength) return undefined;
  const expected = lengthPlusOne === 0 ? undefined : bytes.subarray(keyEnd + 4, valueAt);
  return { type: "swap", key, expected, value: bytes.subarray(valueAt) };
}
