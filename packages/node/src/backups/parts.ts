import { SectionReader } from "../membership/backup/backup-blobs.ts";
import { damaged } from "../membership/backup/frames.ts";

/**
 * The decrypted parts of a backup, in the order of the file. Several readers consume it in
 * sequence, so none may close it.
 */
export type BackupParts = AsyncGenerator<Buffer, void>;

/**
 * Lets `use` read `source` without closing it. If `source` fails, rejects with that error rather
 * than with the resulting upload error.
 */
export async function withBorrowedParts<T>(
  source: BackupParts,
  use: (data: AsyncIterable<Buffer>) => Promise<T>,
): Promise<T> {
  let sourceError: unknown;
  const next = () =>
    source.next().catch((error: unknown) => {
      sourceError = error;
      throw error;
    });
  try {
    return await use({ [Symbol.asyncIterator]: () => ({ next }) });
  } catch (error) {
    throw sourceError ?? error;
  }
}

/** Reads the remaining parts, and drops them. */
export async function drainParts(parts: BackupParts): Promise<void> {
  for (;;) {
    const { done } = await parts.next();
    if (done === true) return;
  }
}

/**
 * Yields each volume of a backup. It skips what the caller has not read of an archive, and so
 * checks the whole file.
 */
export async function* readVolumeArchives(
  parts: BackupParts,
): AsyncGenerator<{ name: string; archive: BackupParts }> {
  const sections = new SectionReader(parts);
  async function* readArchive(): BackupParts {
    yield* sections.next();
    if (!sections.hasNext) throw damaged("it ends too early");
  }
  for (;;) {
    const { value: title } = await parts.next();
    if (title === undefined) throw damaged("it ends too early");
    if (title.length === 0) break;
    const archive = readArchive();
    yield { name: title.toString(), archive };
    await drainParts(archive);
  }
  await drainParts(parts);
}
