import { createReadStream } from "node:fs";
import { createInterface } from "node:readline";
import { addAbortSignal } from "node:stream";
import { InvalidArgumentError } from "commander";
import { messageOf } from "../errors.ts";
import { INPUT_FILE_BYTES_MAX } from "../limits.ts";
import type { CliIo } from "./cli-io.ts";

type Io = Pick<CliIo, "signal">;

/** Reads a file that the user names. `-` is standard input. @throws InvalidArgumentError */
export async function readBytes(path: string, { signal }: Io): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  try {
    const input = addAbortSignal(signal, path === "-" ? process.stdin : createReadStream(path));
    for await (const chunk of input as AsyncIterable<Buffer>) {
      length += chunk.length;
      if (length > INPUT_FILE_BYTES_MAX) {
        throw new Error(`it has more than ${INPUT_FILE_BYTES_MAX / 2 ** 20} MiB`);
      }
      chunks.push(chunk);
    }
  } catch (error) {
    throw unreadable(path, messageOf(error));
  }
  return Buffer.concat(chunks);
}

/**
 * Reads UTF-8, or UTF-16 as PowerShell writes it. Removes the byte order mark.
 * @throws InvalidArgumentError
 */
export async function readText(path: string, io: Io): Promise<string> {
  const bytes = await readBytes(path, io);
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw unreadable(path, "it is not in UTF-8 or UTF-16. Save it as UTF-8");
  }
}

/**
 * Reads and parses a JSON file.
 *
 * @throws InvalidArgumentError
 */
export async function readJson(path: string, io: Io): Promise<unknown> {
  const text = await readText(path, io);
  try {
    return JSON.parse(text);
  } catch (error) {
    throw unreadable(path, `it is not JSON (${messageOf(error)})`);
  }
}

/**
 * Detects the encoding. Without a byte order mark, a zero byte in the first character indicates
 * UTF-16.
 */
function encodingOf([first, second]: Buffer): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : "utf-8";
}

function unreadable(path: string, reason: string): InvalidArgumentError {
  const name = path === "-" ? "standard input" : path;
  return new InvalidArgumentError(`cannot read ${name}: ${reason}. Nothing changed.`);
}

/** Reads one line, without echoing it in a terminal. */
export async function readKey({ err, signal }: CliIo, prompt = "Unlock key"): Promise<string> {
  const { stdin: input } = process;
  if (input.isTTY) err(`${prompt}: `);
  const lines = createInterface({ input, terminal: input.isTTY, signal });
  try {
    for await (const line of lines) return line;
    return "";
  } finally {
    lines.close();
    if (input.isTTY) err("\n");
  }
}
