import { Readable } from "node:stream";
import { extract, type Header, pack } from "tar-stream";

/** The two empty blocks that end an archive. */
export const END_OF_ARCHIVE: Uint8Array = new Uint8Array(1024);

/** An entry of a tar archive. Call one of its methods before you read the next entry. */
export interface TarEntry {
  readonly header: Readonly<Header>;
  /** Encodes the entry again, with changes and without extended attributes. */
  encode(changes: Partial<Header>): AsyncIterable<Uint8Array>;
  skip(): void;
}

/**
 * Parses an archive as fast as its entries are used.
 * @throws the errors of `archive`, or Error if it is damaged or has an invalid name.
 */
export async function* tarEntries(archive: AsyncIterable<Uint8Array>): AsyncGenerator<TarEntry> {
  const parser = extract();
  const source = Readable.from(archive, { objectMode: false });
  let failure: Error | undefined;
  parser.on("error", (error) => (failure = error));
  source.on("error", (error) => parser.destroy(error));
  source.pipe(parser);
  try {
    for await (const entry of parser) {
      assertUtf8(entry.header);
      const encode = (changes: Partial<Header>): AsyncIterable<Uint8Array> => {
        // Piping an entry that has already failed would wait forever.
        if (entry.destroying) throw failure ?? new Error("the archive is incomplete");
        const header = { ...entry.header, ...changes, pax: null };
        const hasContent = header.type === "file" || header.type === "contiguous-file";
        const packer = pack();
        // `finalize` would add the end of the archive.
        const sink = packer.entry({ ...header, size: hasContent ? header.size : 0 }, (error) => {
          if (error === null || error === undefined) packer.push(null);
        });
        // The reader of the packer gets the error.
        sink.on("error", () => undefined);
        if (hasContent) entry.pipe(sink);
        else entry.resume();
        return packer as AsyncIterable<Uint8Array>;
      };
      yield { header: entry.header, encode, skip: () => void entry.resume() };
    }
  } finally {
    source.destroy();
  }
}

/**
 * Rejects names that are not UTF-8. The parser replaces each invalid byte with the same character.
 * Files with such names would overwrite each other.
 */
function assertUtf8({ name, linkname }: Header): void {
  if (!`${name}${linkname}`.includes("\ufffd")) return;
  throw new Error(
    `the name or link target of "${name}" is not UTF-8: rename it, or run tar with docker exec`,
  );
}
