/** Lines of raw output, and the number of bytes that they took. */
export interface SplitLines {
  readonly lines: readonly Uint8Array[];
  readonly consumedBytes: number;
}

const LINE_FEED = 0x0a;

/**
 * Splits raw output into complete lines, without copying. Lines longer than `lineBytesMax` are
 * split. An incomplete last line is left for the next call, unless the output is `final`.
 */
export function splitLines(
  chunk: Uint8Array,
  options: {
    readonly lineBytesMax: number;
    /** More lines are left for the next call. Default: no limit. */
    readonly linesMax?: number;
    readonly final: boolean;
  },
): SplitLines {
  const { lineBytesMax, linesMax = Infinity, final } = options;
  const lines: Uint8Array[] = [];
  let start = 0;
  while (start < chunk.length && lines.length < linesMax) {
    const feed = chunk.indexOf(LINE_FEED, start);
    const end = feed < 0 ? chunk.length : feed;
    if (end - start > lineBytesMax) {
      lines.push(chunk.subarray(start, start + lineBytesMax));
      start += lineBytesMax;
    } else if (feed >= 0) {
      lines.push(chunk.subarray(start, end));
      start = feed + 1;
    } else {
      if (!final) break;
      lines.push(chunk.subarray(start));
      start = chunk.length;
    }
  }
  return { lines, consumedBytes: start };
}
