import { ComposeError } from "./errors.ts";

/**
 * Reads UTF-8 or UTF-16. Removes a byte order mark, and turns all ends of lines into `\n`.
 * @param ignored - Matches the lines whose encoding does not matter.
 */
export function decode(bytes: Uint8Array, file: string, ignored?: RegExp): string {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, "\n");
  try {
    // A text may also have U+FFFD as a character of its own.
    if (text.includes("\uFFFD")) new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    const index = text
      .split("\n")
      .findIndex((line) => line.includes("\uFFFD") && ignored?.test(line) !== true);
    const message = "this is not text in UTF-8 or UTF-16. Save the file as UTF-8.";
    if (index >= 0)
      throw new ComposeError("unreadable", message, { file, line: index + 1 }, { cause });
  }
  return text;
}

/** Without a byte order mark, UTF-16 shows in the zero byte of its first character. */
function encodingOf([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : "utf-8";
}
