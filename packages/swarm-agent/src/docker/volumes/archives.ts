import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { TaskAccessError } from "@waggle/swarm-state";
import { extract, type Header, pack } from "tar-stream";
import { textAt } from "../../base/json.ts";
import { VOLUME_CHECKSUM_STEP_BYTES, VOLUME_HEAD_BYTES } from "../limits.ts";

const BLOCK_BYTES = 512;

/** An archive whose first entry is known. */
export interface PeekedArchive {
  readonly first: Header;
  /** All bytes, also those of the first entry. */
  readonly whole: AsyncIterable<Uint8Array>;
}

/** Reads the start of an archive. @throws TaskAccessError `invalid-argument` */
export async function peek(archive: AsyncIterable<Uint8Array>): Promise<PeekedArchive> {
  const rest = archive[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < VOLUME_HEAD_BYTES) {
    const next = await rest.next();
    if (next.done === true) break;
    head = Buffer.concat([head, next.value]);
  }
  const first = await firstHeaderOf(head);
  if (first === undefined) {
    throw new TaskAccessError(
      "invalid-argument",
      "the data are not an uncompressed tar archive with at least one entry",
    );
  }
  async function* whole(): AsyncGenerator<Uint8Array> {
    yield head;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { first, whole: whole() };
}

/** `undefined` if the bytes do not begin with an entry. */
function firstHeaderOf(head: Buffer): Promise<Header | undefined> {
  return new Promise((resolve) => {
    const parser = extract();
    parser.on("entry", (header, content) => {
      content.on("error", () => undefined);
      resolve(header);
      parser.destroy();
    });
    parser.on("error", () => undefined).on("close", () => resolve(undefined));
    parser.end(head);
  });
}

/** An archive with only a folder of this name, and the owner and mode of the entry. */
export function folderLike(header: Header, name: string): AsyncIterable<Uint8Array> {
  const packer = pack();
  const { mode, mtime } = header;
  packer.entry({ name, type: "directory", mode, mtime, pax: ownerOf(header) });
  packer.finalize();
  return packer as AsyncIterable<Uint8Array>;
}

/** Large ids are only in the extended header, which the library does not apply. */
function ownerOf({ uid, gid, pax }: Header): { readonly uid: string; readonly gid: string } {
  return { uid: textAt(pax, "uid") || String(uid), gid: textAt(pax, "gid") || String(gid) };
}

/**
 * Yields running checksums of the archive. They leave out times and formats, which differ between
 * Engines.
 */
export async function* checksumsOf(archive: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  const hash = createHash("sha256");
  const parser = extract();
  const source = Readable.from(archive, { objectMode: false });
  source.on("error", (error) => parser.destroy(error)).pipe(parser);
  let bytes = 0;
  function* add(data: Uint8Array | string): Generator<string> {
    hash.update(data);
    bytes += Math.max(data.length, BLOCK_BYTES);
    if (bytes < VOLUME_CHECKSUM_STEP_BYTES) return;
    bytes = 0;
    yield hash.copy().digest("hex");
  }
  try {
    for await (const entry of parser) {
      const { name, type, mode, linkname, size } = entry.header;
      yield* add(
        JSON.stringify([name, type, mode & 0o7777, ownerOf(entry.header), linkname, size]),
      );
      for await (const data of entry) yield* add(data as Uint8Array);
    }
  } finally {
    source.destroy();
  }
  yield hash.digest("hex");
}
