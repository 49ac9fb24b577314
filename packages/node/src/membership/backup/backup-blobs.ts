import type { BlobReference, View } from "@waggle/swarm-state";
import { holdersOf } from "@waggle/swarm-state/internal";
import type { BlobFiles } from "../../manager/artifacts/blob-files.ts";
import { damaged } from "./frames.ts";

/*
 * In a backup with layers, the snapshot is followed by the blobs. Each one is an empty part, a part
 * with its digest, and parts with its bytes.
 */

/** The blobs of all artifacts that a manager still has, each one once. */
export function blobsToSave(view: View): ReadonlySet<string> {
  const kept = [...view.list("artifact")].filter((each) => holdersOf(view, each).length > 0);
  return new Set(kept.flatMap(({ blobs }) => blobs.map(({ digest }) => digest)));
}

export async function* blobParts(
  digests: Iterable<string>,
  read: (digest: string) => AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  for (const digest of digests) {
    yield new Uint8Array();
    yield Buffer.from(digest);
    for await (const chunk of read(digest)) if (chunk.length > 0) yield chunk;
  }
}

/** Splits a stream of parts into sections, which empty parts delimit. */
export class SectionReader {
  /** Whether there is another section, once the one before was read to its end. */
  hasNext = false;
  readonly #parts: AsyncIterator<Buffer, void>;

  constructor(parts: AsyncIterator<Buffer, void>) {
    this.#parts = parts;
  }

  async *next(): AsyncGenerator<Buffer, void> {
    for (;;) {
      const { done, value } = await this.#parts.next();
      this.hasNext = done !== true;
      if (done === true || value.length === 0) return;
      yield value;
    }
  }
}

/**
 * Reads the blobs after the snapshot, whose state is `view`. Without `files`, it only reads them.
 * @returns the number of artifacts that are complete.
 * @throws NodeError; the files that it has added are removed then.
 */
export async function restoreBlobs(
  sections: SectionReader,
  view: View,
  files: BlobFiles | undefined,
): Promise<number> {
  const found = new Set<string>();
  const added: string[] = [];
  try {
    while (sections.hasNext) {
      const section = sections.next();
      const blob = blobOf(view, String((await section.next()).value));
      found.add(blob.digest);
      if (files === undefined || (await files.has(blob))) {
        while ((await section.next()).done !== true);
        continue;
      }
      added.push(blob.digest);
      await files.write(blob, section);
    }
  } catch (error) {
    for (const digest of added) await files?.remove(digest);
    throw error;
  }
  const all = [...view.list("artifact")];
  return all.filter(({ blobs }) => blobs.every(({ digest }) => found.has(digest))).length;
}

/** @throws NodeError */
function blobOf(view: View, digest: string): BlobReference {
  const [artifact] = view.listBy("artifact", "blob", digest);
  const blob = artifact?.blobs.find((each) => each.digest === digest);
  if (blob === undefined) throw damaged("it has a layer that its state does not name");
  return blob;
}
