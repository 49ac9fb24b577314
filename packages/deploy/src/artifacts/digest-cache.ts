import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Environment } from "@waggle/client/internal";
import { DIGEST_CACHE_ENTRIES_MAX } from "../limits.ts";
import { type BlobReference, isDigest } from "./names.ts";

/**
 * Caches blob digests between runs. Unless an entry is only a hint, its key must identify immutable
 * content.
 */
export interface DigestCache {
  get(key: string): BlobReference | undefined;
  set(key: string, blob: BlobReference): void;
  /** Writes the cache file. Never rejects: without the file, the next run only takes longer. */
  save(): Promise<void>;
}

/** Reads the cache of this user. A missing or damaged file gives an empty one. */
export async function openDigestCache(env: Environment): Promise<DigestCache> {
  const { HOME: home = "", XDG_CACHE_HOME: named = "" } = env;
  const folder = named || (home && join(home, ".cache"));
  const file = folder && join(folder, "waggle", "digests.json");
  const entries = await read(file).catch(() => new Map<string, BlobReference>());
  const set = (key: string, { digest, size }: BlobReference): void => {
    // Re-insert the key, so that the map stays in least-recently-used order.
    entries.delete(key);
    entries.set(key, { digest, size });
  };
  return {
    set,
    get: (key) => {
      const blob = entries.get(key);
      if (blob !== undefined) set(key, blob);
      return blob;
    },
    save: async () => (file === "" ? undefined : write(file, entries).catch(() => undefined)),
  };
}

async function read(file: string): Promise<Map<string, BlobReference>> {
  const stored = JSON.parse(await readFile(file, "utf8")) as [string, BlobReference][];
  return new Map(stored.filter(([, { digest, size }]) => isDigest(digest) && size >= 0));
}

async function write(file: string, entries: ReadonlyMap<string, BlobReference>): Promise<void> {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const draft = `${file}.${process.pid}`;
  await writeFile(draft, JSON.stringify([...entries].slice(-DIGEST_CACHE_ENTRIES_MAX)));
  await rename(draft, file);
}
