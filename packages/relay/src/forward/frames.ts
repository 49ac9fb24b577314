/*
 * A tunnel carries one connection or flow at a time, in frames:
 *
 *   byte 0: type   bytes 1 to 3: length, big-endian   then that many bytes
 *
 *   dialer                    listener
 *   open (the target's id) ─►
 *                          ◄─ accept, or refuse
 *   data …, end            ◄► data …, end
 *
 * After `refuse`, or `end` in both directions, the next `open` may follow. To reset a connection, a
 * side closes the tunnel. In a UDP flow, each `data` is one datagram.
 */
export const FRAME = { open: 1, accept: 2, refuse: 3, data: 4, end: 5 } as const;

const HEADER_BYTES = 4;
const NOTHING: Buffer = Buffer.alloc(0);

/** A frame with a copy of `payload`. */
export function encodeFrame(type: number, payload: Buffer = NOTHING): Buffer {
  const frame = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  frame[0] = type;
  frame.writeUIntBE(payload.length, 1, 3);
  payload.copy(frame, HEADER_BYTES);
  return frame;
}

/**
 * Splits bytes into frames. It buffers nothing: a payload is passed on in the pieces in which it
 * arrives.
 */
export class FrameReader {
  readonly #receive: (type: number, piece: Buffer, isLast: boolean) => void;
  #header = 0;
  #headerBytes = 0;
  #missing = 0;

  constructor(receive: (type: number, piece: Buffer, isLast: boolean) => void) {
    this.#receive = receive;
  }

  push(chunk: Buffer): void {
    let at = 0;
    while (at < chunk.length) {
      while (this.#headerBytes < HEADER_BYTES) {
        if (at === chunk.length) return;
        this.#header = (this.#header << 8) | chunk.readUInt8(at++);
        this.#headerBytes++;
        this.#missing = this.#header & 0xff_ff_ff;
      }
      const piece = chunk.subarray(at, at + this.#missing);
      at += piece.length;
      this.#missing -= piece.length;
      const isLast = this.#missing === 0;
      if (isLast) this.#headerBytes = 0;
      if (isLast || piece.length > 0) this.#receive(this.#header >>> 24, piece, isLast);
    }
  }
}
