import { EngineError } from "../engine/errors.ts";
import { LOG_FRAME_BYTES_MAX } from "../limits.ts";

/**
 * A part of the output: timestamp, space, text. If attributes were requested, they and a space come
 * before the text. Only the last part of a line ends with a line break.
 */
export interface Payload {
  readonly stream: "stdout" | "stderr";
  readonly data: Buffer;
}

const HEADER_BYTES = 8;
const STDERR = 2;

/** The Engine splits longer lines into parts of this size. */
const PIECE_BYTES = 16 * 1024;

/** For containers without a terminal: each part has a header with its stream and length. */
export async function* framedPayloads(body: AsyncIterable<unknown>): AsyncGenerator<Payload> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of body as AsyncIterable<Buffer>) {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    let start = 0;
    while (rest.length - start >= HEADER_BYTES) {
      const length = rest.readUInt32BE(start + 4);
      if (length > LOG_FRAME_BYTES_MAX) {
        throw new EngineError(500, "the Docker Engine sent a log without frames");
      }
      const end = start + HEADER_BYTES + length;
      if (rest.length < end) break;
      const stream = rest[start] === STDERR ? "stderr" : "stdout";
      yield { stream, data: rest.subarray(start + HEADER_BYTES, end) };
      start = end;
    }
    rest = rest.subarray(start);
  }
}

/** For containers with a terminal: one stream without headers. */
export async function* terminalPayloads(
  body: AsyncIterable<unknown>,
  hasAttributes: boolean,
): AsyncGenerator<Payload> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of body as AsyncIterable<Buffer>) {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    let start = 0;
    for (;;) {
      const end = endOfPiece(rest, start, hasAttributes);
      if (end === undefined) break;
      yield { stream: "stdout", data: rest.subarray(start, end) };
      start = end;
    }
    rest = rest.subarray(start);
  }
  if (rest.length > 0) yield { stream: "stdout", data: rest };
}

function endOfPiece(data: Buffer, start: number, hasAttributes: boolean): number | undefined {
  const afterStamp = data.indexOf(0x20, start) + 1;
  const text = hasAttributes && afterStamp > 0 ? data.indexOf(0x20, afterStamp) + 1 : afterStamp;
  if (text === 0) return undefined;
  const lineEnd = data.indexOf(0x0a, text) + 1;
  const pieceEnd = text + PIECE_BYTES;
  if (lineEnd > 0 && lineEnd <= pieceEnd) return lineEnd;
  return data.length >= pieceEnd ? pieceEnd : undefined;
}
