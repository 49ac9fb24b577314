// Looks for a text in records without decoding them.
import { LOG_SEARCH_TEXT_BYTES_MAX } from "@waggle/swarm-state/internal";
import { NEWLINE } from "./records.ts";

/** Docker splits longer lines into records of this size. */
const PIECE_BYTES = 16 * 1024;
const PROCESS_START = '{"s"';
const DOCKER_START = '{"lo';
const BASE64_FIELD = Buffer.from('b":"');
/** Characters that the writers of records escape in different ways. */
const AMBIGUOUS = /[\p{Cc}<>&\u2028\u2029\ufffd]/u;
/** Node.js finds up to 7 bytes with `memchr`. Fewer than 4 would match too often. */
const ANCHOR_BYTES = { min: 4, max: 7 };
/**
 * A byte is rare if it occurs at most `rareCount` times in this many bytes. Less data than
 * `dataBytesMin` is searched faster than it is sampled.
 */
const SAMPLE = { bytes: 4_096, rareCount: 100, dataBytesMin: 32_768 };

/**
 * The byte sequence that every record containing this text includes, unless the record is split or
 * base64-encoded.
 */
export function needleOf(text: string): Buffer {
  const [longest = ""] = text.split(AMBIGUOUS).sort((a, b) => b.length - a.length);
  return Buffer.from(JSON.stringify(longest).slice(1, -1)).subarray(0, LOG_SEARCH_TEXT_BYTES_MAX);
}

/**
 * Returns a function that finds the start of the next record which may belong to a line with the
 * needle, or else the end of the data. So a search decodes few records.
 */
export function createRecordFinder(data: Buffer, needle: Buffer): (from: number) => number {
  const last = data.lastIndexOf(NEWLINE, -2) + 1;
  const starts = [0, last].map((at) => data.toString("latin1", at, at + PROCESS_START.length));
  const isOfProcess = starts.every((start) => start === PROCESS_START);
  const isOfDocker = starts.every((start) => start === DOCKER_START);
  if (needle.length === 0 || !(isOfProcess || isOfDocker)) return (from) => from;
  const orEnd = (index: number): number => (index < 0 ? data.length : index);
  let match = orEnd(data.indexOf(needle, skipByRareByte(data, needle)));
  let opaque = -1;
  return (from) => {
    if (match < from) match = orEnd(data.indexOf(needle, from));
    if (opaque < from) {
      opaque = orEnd(isOfProcess ? data.indexOf(BASE64_FIELD, from) : findPiece(data, from));
    }
    const next = Math.min(match, opaque);
    return next === data.length ? next : data.lastIndexOf(NEWLINE, next) + 1;
  };
}

/** The start of the next record that is long enough to be a piece of a line, or -1. */
function findPiece(data: Buffer, from: number): number {
  for (let start = from; start + PIECE_BYTES < data.length;) {
    const next = data.lastIndexOf(NEWLINE, start + PIECE_BYTES) + 1;
    if (next <= start) return start;
    start = next;
  }
  return -1;
}

/**
 * Returns an offset before which the needle does not occur. Looking for its rarest byte is several
 * times faster.
 */
function skipByRareByte(data: Buffer, needle: Buffer): number {
  if (data.length <= SAMPLE.dataBytesMin) return 0;
  const counts = new Uint16Array(256);
  for (const byte of data.subarray(0, SAMPLE.bytes)) counts[byte] = (counts[byte] ?? 0) + 1;
  const found = Array.from(needle.subarray(0, 1 - ANCHOR_BYTES.min), (byte) => counts[byte] ?? 0);
  const least = Math.min(...found);
  if (least > SAMPLE.rareCount) return 0;
  const offset = found.indexOf(least);
  const at = data.indexOf(needle.subarray(offset, offset + ANCHOR_BYTES.max), offset);
  return at < 0 ? data.length : at - offset;
}
