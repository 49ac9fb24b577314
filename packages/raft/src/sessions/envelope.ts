/**
 * The header of an entry. All numbers are little-endian.
 *
 * ```
 * plain      u8 0, data                                              applied each time it is proposed
 * open       u8 1                                                    a new session; its id is the entry's index
 * command    u8 2, u64 session, u64 sequence, u64 answered, data     applied once per session and sequence
 * end        u8 3, u64 session                                       ends the session
 * ```
 *
 * `answered`: the client has the results of all commands up to this sequence; the group forgets
 * them.
 */
export type Envelope =
  | { readonly type: "plain"; readonly data: Uint8Array }
  | { readonly type: "open" }
  | {
      readonly type: "command";
      readonly session: number;
      readonly sequence: number;
      readonly answered: number;
      readonly data: Uint8Array;
    }
  | { readonly type: "end"; readonly session: number };

const COMMAND_BYTES = 25;
const END_BYTES = 9;

export function encodeEnvelope(envelope: Envelope): Uint8Array {
  switch (envelope.type) {
    case "plain":
      return tagged(0, envelope.data, 1);
    case "open":
      return new Uint8Array([1]);
    case "command": {
      const bytes = tagged(2, envelope.data, COMMAND_BYTES);
      const view = new DataView(bytes.buffer);
      view.setBigUint64(1, BigInt(envelope.session), true);
      view.setBigUint64(9, BigInt(envelope.sequence), true);
      view.setBigUint64(17, BigInt(envelope.answered), true);
      return bytes;
    }
    case "end": {
      const bytes = new Uint8Array(END_BYTES);
      bytes[0] = 3;
      new DataView(bytes.buffer).setBigUint64(1, BigInt(envelope.session), true);
      return bytes;
    }
  }
}

/** Returns undefined for invalid bytes. */
export function decodeEnvelope(bytes: Uint8Array): Envelope | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  switch (bytes[0]) {
    case 0:
      return { type: "plain", data: bytes.subarray(1) };
    case 1:
      return bytes.byteLength === 1 ? { type: "open" } : undefined;
    case 2: {
      if (bytes.byteLength < COMMAND_BYTES) return undefined;
      const session = safeAt(view, 1);
      const sequence = safeAt(view, 9);
      const answered = safeAt(view, 17);
      if (session === undefined || sequence === undefined || answered === undefined) {
        return undefined;
      }
      if (sequence === 0 || answered >= sequence) return undefined;
      return { type: "command", session, sequence, answered, data: bytes.subarray(COMMAND_BYTES) };
    }
    case 3: {
      const session = bytes.byteLength === END_BYTES ? safeAt(view, 1) : undefined;
      return session === undefined ? undefined : { type: "end", session };
    }
    default:
      return undefined;
  }
}

function tagged(tag: number, data: Uint8Array, headBytes: number): Uint8Array {
  const bytes = new Uint8Array(headBytes + data.byteLength);
  bytes[0] = tag;
  bytes.set(data, headBytes);
  return bytes;
}

function safeAt(view: DataView, offset: number): number | undefined {
  const value = Number(view.getBigUint64(offset, true));
  return Number.isSafeInteger(value) ? value : undefined;
}
