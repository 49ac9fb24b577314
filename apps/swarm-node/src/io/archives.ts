import { once } from "node:events";
import { createReadStream, existsSync } from "node:fs";
import { stat, writeFile } from "node:fs/promises";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { writeFileAtomically } from "@waggle/client/internal";
import { codeOf, refusal } from "../errors.ts";

/**
 * Writes to standard output, or to a new file that gets its name only when it is complete and on
 * disk.
 */
export async function saveArchive(archive: AsyncIterable<Uint8Array>, file = "-"): Promise<void> {
  if (file === "-") {
    if (process.stdout.isTTY) {
      throw refusal("the archive would go to a terminal. Name a file. Nothing changed.");
    }
    return pipeline(archive, process.stdout, { end: false });
  }
  if (existsSync(file)) {
    throw refusal(`${file} exists already. Choose another name. Nothing changed.`);
  }
  await writeFileAtomically(file, (partial) =>
    writeFile(partial, archive, { flag: "wx", mode: 0o600 }),
  );
}

/** The bytes of a file, or of standard input. */
export async function openArchive(file = "-"): Promise<Readable> {
  if (file === "-") {
    if (process.stdin.isTTY) {
      throw refusal("name a file, or pass the archive on standard input. Nothing changed.");
    }
    return process.stdin;
  }
  const stream = createReadStream(file);
  const [stats] = await Promise.all([stat(file), once(stream, "ready")]).catch((cause: unknown) => {
    throw refusal(`cannot read ${file} (${codeOf(cause)}). Nothing changed.`);
  });
  if (!stats.isDirectory()) return stream;
  stream.destroy();
  throw refusal(`${file} is a folder. Pack it with \`tar -C FOLDER -cf FILE .\`. Nothing changed.`);
}
