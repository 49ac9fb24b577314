// Writes a volume of a held copy as a tar archive, straight from the data files of its store.
import { statSync } from "node:fs";
import { TaskAccessError } from "@waggle/swarm-state";
import { type Progress, TAR_BLOCK_BYTES } from "@waggle/swarm-state/internal";
import { DigestBuilder, withoutZeros } from "./blocks.ts";
import { CopyStore } from "./copy-store.ts";
import type { HeldCopy } from "./held-copy.ts";
import { COPY_STEP_BYTES } from "./limits.ts";
import { type FileRecord, Manifest } from "./manifest.ts";
import type { BlocksRecord, CopyEntry } from "./records.ts";
import { headerOf } from "./tar-headers.ts";

/** Finding the holes of a file takes a second read, which pays if they are this share of it. */
const HOLES_SHARE_MIN = 0.1;
/** The most holes of one file in an archive. The Docker Engine refuses a much longer list. */
const HOLES_MAX = 20_000;

/** A part of a file that has data. */
interface Extent {
  readonly from: number;
  to: number;
}

/**
 * Yields the archive, and checks the digest of each file. After an error, it lacks its end mark.
 * @throws TaskAccessError
 */
export async function* packHeldCopy(
  hold: HeldCopy,
  volume: string,
  progress: Progress,
): AsyncGenerator<Buffer> {
  requireHeld(hold);
  const manifest = await Manifest.read(hold.manifestPath);
  if (!manifest.entries.has(volume)) {
    throw new TaskAccessError("not-found", `its copy has no volume ${volume}`);
  }
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of new Packer(hold, manifest, progress).pack(volume)) {
    parts.push(part);
    bytes += part.length;
    if (bytes < COPY_STEP_BYTES) continue;
    yield Buffer.concat(parts.splice(0));
    bytes = 0;
  }
  yield Buffer.concat([...parts, Buffer.alloc(2 * TAR_BLOCK_BYTES)]);
}

class Packer {
  readonly #hold: HeldCopy;
  readonly #manifest: Manifest;
  readonly #progress: Progress;

  constructor(hold: HeldCopy, manifest: Manifest, progress: Progress) {
    this.#hold = hold;
    this.#manifest = manifest;
    this.#progress = progress;
  }

  async *pack(volume: string): AsyncGenerator<Buffer> {
    const firstPaths = new Map<number, string>();
    for (const [path, entry] of entriesOf(this.#manifest, volume)) {
      this.#progress();
      if (entry.file === undefined) {
        yield headerOf(entry.kind === "d" ? `${path}/` : path, entry);
        continue;
      }
      const target = firstPaths.get(entry.file);
      if (target === undefined) {
        firstPaths.set(entry.file, path);
        yield* this.#packFile(path, entry, entry.file);
      } else yield headerOf(path, { ...entry, kind: "hard", target, attributes: [] });
    }
  }

  async *#packFile(path: string, entry: CopyEntry, file: number): AsyncGenerator<Buffer> {
    const content = this.#manifest.files.get(file);
    if (content === undefined) throw await this.#damaged(file);
    const { size } = content;
    const isSparse = this.#hasManyHoles(content);
    const extents = isSparse ? this.#findExtents(content) : [{ from: 0, to: size }];
    const dataBytes = extents.reduce((sum, { from, to }) => sum + to - from, 0);
    if (isSparse) {
      const map = sparseMapOf(extents, size);
      yield headerOf(path, entry, { bytes: map.length + dataBytes, sparseSize: size });
      yield map;
    } else yield headerOf(path, entry, { bytes: size });
    const digest = new DigestBuilder(size);
    for (const extent of extents) {
      for (const blocks of this.#read(file, extent)) {
        digest.add(blocks);
        yield blocks.data;
      }
    }
    if (digest.digest() !== content.digest) throw await this.#damaged(file);
    yield paddingOf(dataBytes);
  }

  #hasManyHoles({ file, size }: FileRecord): boolean {
    const stats = statSync(this.#hold.pathOf(file), { throwIfNoEntry: false });
    return stats !== undefined && stats.blocks * 512 < size * (1 - HOLES_SHARE_MIN);
  }

  #findExtents({ file, size }: FileRecord): Extent[] {
    const extents: Extent[] = [];
    for (const blocks of this.#read(file, { from: 0, to: size })) {
      for (const { at, data } of withoutZeros(blocks)) {
        const last = extents.at(-1);
        if (last !== undefined && at - last.to <= size / HOLES_MAX) last.to = at + data.length;
        else extents.push({ from: at, to: at + data.length });
      }
    }
    return extents;
  }

  *#read(file: number, { from, to }: Extent): Generator<BlocksRecord> {
    for (let at = from; at < to; at += COPY_STEP_BYTES) {
      const data = this.#hold.read(file, at, Math.min(COPY_STEP_BYTES, to - at));
      requireHeld(this.#hold);
      this.#progress();
      yield { type: "blocks", file, at, data };
    }
  }

  /** Records the damage if the store still has it, so that its next copy repairs it. */
  async #damaged(file: number): Promise<TaskAccessError> {
    await CopyStore.recordDamage(this.#hold.storeFolder, file, this.#progress);
    const message = `the standby copy is damaged: ${this.#manifest.nameOf(file)} differs from the original`;
    return new TaskAccessError("unavailable", message, { reason: "damaged" });
  }
}

function requireHeld({ isHeld }: HeldCopy): void {
  if (isHeld) return;
  throw new TaskAccessError(
    "unavailable",
    "the standby copy is no longer kept for this export, because it was needed or removed, or because the changes since do not fit on its disk",
  );
}

/** The entries of a volume by their paths in the archive. Each folder precedes what it contains. */
function entriesOf({ entries }: Manifest, volume: string): [string, CopyEntry][] {
  return [...entries]
    .filter(([path]) => path === volume || path.startsWith(`${volume}/`))
    .map(([path, entry]) => ({ order: path.replaceAll("/", "\0"), path, entry }))
    .sort((a, b) => (a.order < b.order ? -1 : 1))
    .map(({ path, entry }) => [`.${path.slice(volume.length)}`, entry]);
}

/** The list that precedes the data of a sparse file, in version 1.0 of GNU's format. */
function sparseMapOf(extents: readonly Extent[], size: number): Buffer {
  // A hole at the end counts only if an extent follows it.
  const all = [...extents, { from: size, to: size }];
  const numbers = [all.length, ...all.flatMap(({ from, to }) => [from, to - from])];
  const text = Buffer.from(`${numbers.join("\n")}\n`);
  return Buffer.concat([text, paddingOf(text.length)]);
}

function paddingOf(bytes: number): Buffer {
  return Buffer.alloc((TAR_BLOCK_BYTES - (bytes % TAR_BLOCK_BYTES)) % TAR_BLOCK_BYTES);
}
