import { ClientError, invalidResponse } from "./errors.ts";

const HEADER_BYTES = 8;
const STREAM_STDERR = 2;
const STREAM_FAILED = 3;
/** More than the longest line of a log. */
const FRAME_BYTES_MAX = 2 * 1024 * 1024;

/** A piece of the output of a process. */
export interface Output {
  readonly stream: "stdout" | "stderr";
  readonly data: Buffer;
}

/**
 * Parses Docker's stream format: a header of 8 bytes (stream, three zeros, length), then the data.
 */
export async function* readFrames(chunks: AsyncIterable<Buffer>): AsyncGenerator<Output> {
  let pieces: Buffer[] = [];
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
      if (neededBytes > FRAME_BYTES_MAX) throw invalidResponse("a frame of the output is too long");
      if (data.length - at < neededBytes) break;
      yield outputOf(data[at], data.subarray(at + HEADER_BYTES, at + neededBytes));
      at += neededBytes;
    }
    pieces = [data.subarray(at)];
    length = data.length - at;
  }
}

function outputOf(stream: number | undefined, data: Buffer): Output {
  if (stream === STREAM_FAILED) throw new ClientError("refused", data.toString().trim());
  return { stream: stream === STREAM_STDERR ? "stderr" : "stdout", data };
}

/** Splits text into lines without their ends. */
export async function* readLines(
  chunks: AsyncIterable<Buffer>,
  lengthMax: number = FRAME_BYTES_MAX,
): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of chunks) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    if (rest.length > lengthMax) throw invalidResponse("a line is too long");
    yield* lines;
  }
  if (rest !== "") yield rest;
}
