// Decides which results of a run are kept. turbo hashes all inputs at the start, but a task may
// read them much later, so it could store a pass for files that it has not tested.
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { watchEdits } from "./watch-edits.ts";

/** For the results of a working folder, and for what its interrupted runs have left. */
const AGE_MAX_MS = 7 * 24 * 3_600_000;
/** The two files of a result. turbo also writes a manifest, but can do without it. */
const RESULT = /(\.tar\.zst|-meta\.json)$/;

export interface CacheOptions {
  readonly root: string;
  /** The results that all clones share. */
  readonly shared: string;
  readonly env: NodeJS.ProcessEnv;
}

export interface RunCache {
  /** For turbo's `--cache-dir`. */
  readonly folder: string;
  /** Keeps the new results, unless files were edited. Resolves to the edited paths. */
  close(): Promise<string[]>;
}

/**
 * A snapshot uses the shared cache. A run in a working folder gets a temporary cache, with links to
 * the shared results and to those of that folder. No other run sees its results before `close`.
 */
export function openRunCache({ root, shared, env }: CacheOptions): RunCache {
  if (env["CHECKS_SNAPSHOT"] === root) return { folder: shared, close: () => Promise.resolve([]) };

  const own = join(root, ".turbo", "results");
  mkdirSync(own, { recursive: true });
  removeOldEntries(own);
  const folder = mkdtempSync(join(own, "run-"));
  const known = new Map([...listResults(own), ...listResults(shared)]);
  for (const [name, file] of known) symlinkSync(file, join(folder, name));
  const endWatch = watchEdits(root);
  return {
    folder,
    async close() {
      const edited = await endWatch();
      if (edited.length === 0) {
        for (const [name, file] of listResults(folder)) renameSync(file, join(own, name));
      }
      rmSync(folder, { recursive: true });
      return edited;
    },
  };
}

/** Leaves out links. */
function listResults(folder: string): [name: string, file: string][] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && RESULT.test(entry.name))
    .map(({ name }) => [name, resolve(folder, name)]);
}

function removeOldEntries(folder: string): void {
  for (const name of readdirSync(folder)) {
    const path = join(folder, name);
    const writtenAtMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    if (Date.now() - writtenAtMs > AGE_MAX_MS) rmSync(path, { recursive: true, force: true });
  }
}
