import type { LogLine } from "../../executor.ts";
import { LOG_LINE_BYTES_MAX } from "../../limits.ts";
import { LOG_ATTRIBUTES_BYTES_MAX } from "../limits.ts";
import type { Payload } from "./payloads.ts";

/** A line with the Engine's own timestamp, which includes nanoseconds. */
export interface StampedLine extends LogLine {
  readonly stamp: string;
}

interface PartialLine {
  readonly stamp: string;
  readonly attributes?: string;
  readonly pieces: readonly Buffer[];
  readonly length: number;
}

/** Joins the parts of each line. Lines longer than {@link LOG_LINE_BYTES_MAX} are split. */
export async function* joinLines(
  payloads: AsyncIterable<Payload>,
  hasAttributes: boolean,
): AsyncGenerator<StampedLine> {
  const partials = new Map<Payload["stream"], PartialLine>();
  for await (const { stream, data } of payloads) {
    const blank = data.indexOf(0x20);
    const stamp = data.toString("latin1", 0, blank);
    const lastBlank = hasAttributes ? data.indexOf(0x20, blank + 1) : blank;
    const isShown = lastBlank > blank && lastBlank - blank <= LOG_ATTRIBUTES_BYTES_MAX;
    const text = data.subarray(lastBlank + 1);
    const isWhole = text.at(-1) === 0x0a;
    const before = partials.get(stream) ?? { stamp, pieces: [], length: 0 };
    const joined = {
      stamp: before.stamp,
      attributes: isShown ? data.toString("latin1", blank + 1, lastBlank) : "",
      pieces: [...before.pieces, isWhole ? withoutLineEnd(text) : text],
      length: before.length + text.length,
    };
    if (isWhole || joined.length >= LOG_LINE_BYTES_MAX) {
      partials.delete(stream);
      yield lineOf(stream, joined);
    } else partials.set(stream, joined);
  }
  // The last line may have no line break.
  for (const [stream, partial] of partials) yield lineOf(stream, partial);
}

function lineOf(
  stream: Payload["stream"],
  { stamp, attributes = "", pieces }: PartialLine,
): StampedLine {
  const line = { stream, stamp, timestampMs: Date.parse(stamp), text: Buffer.concat(pieces) };
  return attributes === "" ? line : { ...line, attributes };
}

/** Terminals end lines with CR LF. */
function withoutLineEnd(text: Buffer): Buffer {
  return text.subarray(0, text.at(-2) === 0x0d ? -2 : -1);
}

/**
 * Returns a function that detects duplicate lines. The timestamps of one stream never decrease, and
 * have a fixed length.
 */
export function createRepeatFinder(): (line: StampedLine) => boolean {
  const newest = new Map<StampedLine["stream"], StampedLine>();
  return (line) => {
    const { stamp = "", text = line.text } = newest.get(line.stream) ?? {};
    // The parts of a split line have one stamp, and may be equal.
    const isSame = line.stamp === stamp && Buffer.compare(text, line.text) === 0;
    if (line.stamp < stamp || (isSame && line.text.length < LOG_LINE_BYTES_MAX)) return true;
    newest.set(line.stream, line);
    return false;
  };
}
