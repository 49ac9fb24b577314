import { CLIENT_FRAME_BYTES_MAX } from "../limits.ts";
import { EngineClientError } from "./engine-client.ts";

const HEADER_BYTES = 8;
export const STREAM_STDERR = 2;
export const STREAM_FAILED = 3;

interface Frame {
  readonly stream: number;
  readonly data: Buffer;
}

/** Parses Docker's stream format: a header of 8 bytes (stream, three zeros, length), then the data. */
export async function* readFrames(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Frame> {
  let pieces: Uint8Array[] = [];
  let length = 0;
  let neededBytes = HEADER_BYTES;
  for await (const chunk of chunks) {
    pieces.push(chunk);
    length += chunk.length;
    if (length < neededBytes) continue;
    const data = Buffer.concat(pieces);
    let at = 0;
    for (;;) {
      neededBytes = HEADER_BYTES;
      if (data.length - at < neededBytes) break;
      neededBytes += data.readUInt32BE(at + 4);
      if (neededBytes > CLIENT_FRAME_BYTES_MAX)
        throw new EngineClientError("refused", "damaged log stream", {});
      if (data.length - at < neededBytes) break;
      yield { stream: data[at] ?? 0, data: data.subarray(at + HEADER_BYTES, at + neededBytes) };
      at += neededBytes;
    }
    pieces = [data.subarray(at)];
    length = data.length - at;
  }
}
