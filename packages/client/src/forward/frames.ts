import { FRAME_BYTES_MAX } from "./limits.ts";

/**
 * The first byte of a frame. The id of its connection and the length of its payload follow, in 32
 * bits each.
 */
export const KIND = {
  /** The client asks for a connection with a new id. The manager accepts it with a `credit`. */
  open: 0,
  /** The receiver may send more `data` frames. The payload is their number, in one byte. */
  credit: 1,
  data: 2,
  /** The sender has no more data, but still reads. */
  end: 3,
  /** The connection was refused or has failed. The payload is JSON: `status` and `message`. */
  reset: 4,
} as const;

const HEADER_BYTES = 9;

export interface Frame {
  readonly kind: number;
  readonly id: number;
  readonly payload: Buffer;
}

export function encodeHeader({ kind, id, payload }: Frame): Buffer {
  const header = Buffer.allocUnsafe(HEADER_BYTES);
  header.writeUInt8(kind, 0);
  header.writeUInt32BE(id, 1);
  header.writeUInt32BE(payload.length, 5);
  return header;
}

/**
 * Returns a function that takes the next bytes, and passes on the frames that they complete. It
 * throws if a frame is too long. Each frame has its own memory, so that an unread one does not
 * retain the data of other connections.
 */
export function createFrameDecoder(onFrame: (frame: Frame) => void): (chunk: Buffer) => void {
  const header = Buffer.alloc(HEADER_BYTES);
  let [target, filled] = [header, 0];
  return (chunk) => {
    for (let at = 0; at < chunk.length;) {
      const copied = chunk.copy(target, filled, at);
      at += copied;
      filled += copied;
      if (target === header && filled === HEADER_BYTES) {
        const length = header.readUInt32BE(5);
        if (length > FRAME_BYTES_MAX) throw new RangeError("a frame is too long");
        [target, filled] = [Buffer.allocUnsafe(length), 0];
      }
      if (filled < target.length) continue;
      onFrame({ kind: header.readUInt8(0), id: header.readUInt32BE(1), payload: target });
      [target, filled] = [header, 0];
    }
  };
}
