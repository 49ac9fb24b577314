import type { CodecErrorCode } from "../errors.ts";
import { compressLzw } from "./lzw/compress.ts";
import { decompressLzw } from "./lzw/decompress.ts";
import { messageTypes } from "./message-types.ts";
import type { Packer } from "./msgpack/packer.ts";
import { shapeOf } from "./msgpack/shape.ts";
import { StructReader } from "./msgpack/struct-reader.ts";

const envelope = shapeOf("Algo", "Buf");
/** The ID of LZW, the only compression algorithm. */
const lzw = 0;

/**
 * Writes a message as a compressed message. Writes nothing and returns false if the compressed
 * bytes alone exceed `bytesMax`.
 */
export function writeCompressed(packer: Packer, message: Uint8Array, bytesMax: number): boolean {
  const compressed = compressLzw(message, bytesMax);
  if (compressed === undefined) return false;
  packer.byte(messageTypes.compress);
  packer.map(2);
  packer.raw(envelope.keys.Algo);
  packer.uint(lzw);
  packer.raw(envelope.keys.Buf);
  packer.bytes(compressed);
  return true;
}

/**
 * Decompresses a message of at most `bytesMax` bytes; the type byte is already read. Returns an
 * error code if it is invalid.
 */
export function readCompressed(
  bytes: Uint8Array,
  start: number,
  end: number,
  bytesMax: number,
): Uint8Array | CodecErrorCode {
  const reader = new StructReader(envelope, bytes, start, end);
  let algorithm = lzw;
  let compressed: Uint8Array | undefined;
  for (let field = reader.field(); field !== undefined; field = reader.field()) {
    switch (field) {
      case "Algo":
        algorithm = reader.uint(0xff);
        break;
      case "Buf":
        compressed = reader.view();
        break;
    }
  }
  if (reader.fault !== undefined) return reader.fault;
  if (algorithm !== lzw) return "unsupported";
  if (compressed === undefined) return "malformed";
  const message = decompressLzw(compressed, bytesMax);
  return message.length === 0 ? "malformed" : message;
}
