import { createHash } from "node:crypto";
import type { ArchiveEntry, FolderEntry } from "./archive.ts";

/**
 * Some file systems have a timestamp granularity of 2 s. A file modified more recently may change
 * again without a new timestamp.
 */
const TIME_STEP_MS = 2_000;

/** An entry of an archive. `local` is absent if it does not come from a file. */
export interface ListedEntry extends ArchiveEntry {
  readonly local?: FolderEntry;
}

/**
 * Returns a text that changes whenever the archive of these entries does, without reading a file.
 * `undefined` if that is not certain.
 * @param listedAtMs - When the listing of the folder began.
 */
export function fingerprintOf(
  entries: readonly ListedEntry[],
  listedAtMs: number,
): string | undefined {
  const hash = createHash("sha256");
  for (const { header, local, content } of entries) {
    const { ino, size, mtimeMs, ctimeMs = 0 } = local?.stats ?? {};
    if (ctimeMs > listedAtMs - TIME_STEP_MS) return undefined;
    const facts = [header.name, header.mode, local?.path, ino, size, mtimeMs, ctimeMs];
    hash.update(JSON.stringify(content === undefined ? facts : [...facts, content]));
  }
  return hash.digest("hex");
}
