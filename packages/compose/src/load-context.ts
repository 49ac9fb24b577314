import { ComposeError, formatNotice, type Notice, type SourceLocation } from "./errors.ts";
import type { FileSystem } from "./file-system.ts";
import {
  CHARACTERS_PER_VALUE,
  DEPTH_MAX,
  FILE_BYTES_MAX,
  FILES_MAX,
  NOTICES_MAX,
  VALUES_MAX,
} from "./limits.ts";
import type { BlankVariable } from "./model/project.ts";
import { isScalar, type Node } from "./tree.ts";

/**
 * The state of one `loadProject` call: reads files, collects notices, and enforces the limits
 * across all files.
 */
export class LoadContext {
  /** Whether a file refers to a variable that is not set and has no default. */
  lacksVariable = false;
  readonly blanks: BlankVariable[] = [];
  readonly #fileSystem: FileSystem;
  readonly #contents = new Map<string, Uint8Array>();
  readonly #notices = new Map<string, Notice>();
  #files = 0;
  #values = 0;

  constructor(fileSystem: FileSystem) {
    this.#fileSystem = fileSystem;
  }

  get notices(): readonly Notice[] {
    return [...this.#notices.values()];
  }

  get files(): readonly string[] {
    return [...this.#contents.keys()];
  }

  /** Records a notice, unless one with the same `key` is already recorded. */
  notice(
    message: string,
    place?: SourceLocation,
    key: string = formatNotice({ message, place }),
  ): void {
    if (this.#notices.size < NOTICES_MAX && !this.#notices.has(key)) {
      this.#notices.set(key, { message, place });
    }
  }

  /** Records that a part of the value at `path` is dropped, however many notices there are. */
  noticeDropped(message: string, place: SourceLocation, path = ""): void {
    this.#notices.set(formatNotice({ message, place }), { message, place, droppedFrom: path });
  }

  /**
   * The text of a file that must exist. `place` is where it is named. Lines that match `ignored`
   * may have any encoding. `advice` ends the error about a missing file.
   */
  async read(
    file: string,
    place?: SourceLocation,
    { ignored, advice = "" }: { ignored?: RegExp; advice?: string | undefined } = {},
  ): Promise<string> {
    const bytes = await this.#read(file, place);
    if (typeof bytes === "object") return decode(bytes, file, ignored);
    const reason = bytes === undefined ? "does not exist" : "is a folder, not a file";
    throw new ComposeError("not-found", `${file} ${reason}. ${advice}`.trimEnd(), place);
  }

  /**
   * Whether the file exists. A folder does not count: `.env` is often a Python virtual environment.
   */
  async has(file: string, place?: SourceLocation): Promise<boolean> {
    return typeof (await this.#read(file, place)) === "object";
  }

  /** Counts the use of a file. */
  countFile(place: SourceLocation | undefined): void {
    this.#files += 1;
    if (this.#files > FILES_MAX) {
      throw new ComposeError("limit", `the project uses more than ${FILES_MAX} files.`, place);
    }
  }

  /** Counts values that are about to be created. */
  count(values: number, place: SourceLocation): void {
    this.#values += values;
    if (this.#values <= VALUES_MAX) return;
    const message = `the project is too large: with its aliases, variables, extends and include expanded, it has more than ${VALUES_MAX} values.`;
    throw new ComposeError("limit", message, place);
  }

  /** Counts a text as one value, or as more if it is long. */
  countText(text: string, place: SourceLocation): void {
    this.count(1 + Math.floor(text.length / CHARACTERS_PER_VALUE), place);
  }

  /** Counts every value of a tree that is reused at `depth`. */
  countTree(node: Node, place: SourceLocation, depth = 0): void {
    checkDepth(depth, place);
    this.countText(isScalar(node) ? node.text : "", place);
    if (node.kind === "list") for (const item of node.items) this.countTree(item, place, depth + 1);
    if (node.kind !== "mapping") return;
    node.entries.forEach((child, key) => {
      this.count(Math.floor(key.length / CHARACTERS_PER_VALUE), place);
      this.countTree(child, place, depth + 1);
    });
  }

  async #read(
    file: string,
    place: SourceLocation | undefined,
  ): Promise<Uint8Array | "folder" | undefined> {
    const known = this.#contents.get(file);
    if (known !== undefined) return known;
    let bytes: Uint8Array | undefined;
    try {
      bytes = await this.#fileSystem.read(file, FILE_BYTES_MAX);
    } catch (cause) {
      const { code, message } = cause as NodeJS.ErrnoException;
      if (code === "EISDIR") return "folder";
      throw new ComposeError("unreadable", `cannot read ${file}: ${message}.`, place, { cause });
    }
    if (bytes === undefined) return undefined;
    if (bytes.length > FILE_BYTES_MAX) {
      throw new ComposeError(
        "limit",
        `${file} has more than ${FILE_BYTES_MAX / 2 ** 20} MiB.`,
        place,
      );
    }
    this.countFile(place);
    this.#contents.set(file, bytes);
    return bytes;
  }
}

/** Refuses nesting that could overflow the stack. */
export function checkDepth(depth: number, place: SourceLocation): void {
  if (depth > DEPTH_MAX) {
    throw new ComposeError("limit", `this is nested more than ${DEPTH_MAX} levels deep.`, place);
  }
}

/**
 * Reads UTF-8 or UTF-16. Removes a byte order mark, and turns all ends of lines into `\n`.
 * @param ignored - Matches the lines whose encoding does not matter.
 */
function decode(bytes: Uint8Array, file: string, ignored?: RegExp): string {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
  try {
    // U+FFFD may be a real character of the text, so confirm with a strict decoder.
    if (text.includes("\uFFFD")) new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    const index = text
      .split("\n")
      .findIndex((line) => line.includes("\uFFFD") && ignored?.test(line) !== true);
    const message = "this is not text in UTF-8 or UTF-16. Save the file as UTF-8.";
    if (index >= 0) {
      throw new ComposeError("unreadable", message, { file, line: index + 1 }, { cause });
    }
  }
  return text;
}

/**
 * Detects the encoding. Without a byte order mark, UTF-16 is recognized by the zero byte in its
 * first character.
 */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : "utf-8";
}
