import { TaskAccessError } from "../ports/task-access.ts";

/** A tar archive consists of blocks of this size. */
export const TAR_BLOCK_BYTES = 512;

/** The error message for data that does not begin with a tar header. */
export const NO_ARCHIVE = "the data are not an uncompressed tar archive with at least one entry";

/**
 * An entry of a tar archive. Its texts have one character per byte, because names need not be
 * UTF-8.
 */
export interface TarEntry {
  readonly name: string;
  /** As in the header: `0` is a file, `1` a hard link, `2` a symbolic link, `5` a folder. */
  readonly type: string;
  readonly linkName: string;
  /** Bytes that follow the header, without padding. */
  readonly size: number;
  /** The extended header, which has extended attributes and describes sparse files. */
  readonly records: ReadonlyMap<string, string>;
}

export function refusal(reason: string): TaskAccessError {
  return new TaskAccessError("invalid-argument", reason);
}

/** One character per byte. */
export function textOf(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += TAR_BLOCK_BYTES)
  // Spreading the bytes takes ten times as long.
  {
    text += Reflect.apply(
      String.fromCharCode,
      null,
      bytes.subarray(at, at + TAR_BLOCK_BYTES),
    ) as string;
  }
  return text;
}

export function untilZero(text: string): string {
  return text.split("\0", 1)[0] ?? "";
}

/** Computes a header's checksum, counting the checksum field itself as spaces. */
export function tarChecksumOf(block: Uint8Array): number {
  let sum = 0;
  for (let at = 0; at < TAR_BLOCK_BYTES; at++) sum += at >= 148 && at < 156 ? 32 : (block[at] ?? 0);
  return sum;
}

/**
 * Parses a header block, or returns `undefined` if it is not one. `records` come from the preceding
 * extended headers.
 */
export function readHeader(
  block: Uint8Array,
  records: ReadonlyMap<string, string>,
): TarEntry | undefined {
  const field = (at: number, length: number) => untilZero(textOf(block.subarray(at, at + length)));
  if (Number.parseInt(field(148, 8), 8) !== tarChecksumOf(block)) return undefined;
  const type = field(156, 1) || "0";
  const prefix = field(257, 6) === "ustar" ? field(345, 155) : "";
  const name = prefix === "" ? field(0, 100) : `${prefix}/${field(0, 100)}`;
  const stored =
    block[124] === 0x80
      ? block.subarray(125, 136).reduce((total, byte) => total * 256 + byte, 0)
      : Number.parseInt(field(124, 12) || "0", 8);
  const size = "xgLK".includes(type) ? stored : Number(records.get("size") ?? stored);
  if (!Number.isSafeInteger(size) || size < 0) return undefined;
  return {
    name: records.get("GNU.sparse.name") ?? records.get("path") ?? name,
    type,
    linkName: records.get("linkpath") ?? field(157, 100),
    size: "123456".includes(type) ? 0 : size,
    records,
  };
}

/** The records of an extended header, each `LENGTH KEY=VALUE\n`. */
export function* recordsIn(text: string): Generator<[string, string]> {
  for (let at = 0; at < text.length;) {
    const end = at + Number.parseInt(text.slice(at, at + 12));
    const [start, equals] = [text.indexOf(" ", at) + 1, text.indexOf("=", at)];
    if (!(equals > at && end > equals)) throw refusal("the archive has a damaged extended header");
    yield [text.slice(start, equals), text.slice(equals + 1, end - 1)];
    at = end;
  }
}
