import type { Entry } from "@waggle/raft-core";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openFileStore } from "../src/file/index.ts";
import { assertEntries } from "../src/testing/case.ts";

/** Runs with a fresh directory, which is gone afterwards. */
export async function withDirectory<T>(run: (directory: string) => Promise<T>): Promise<T> {
  const directory = await mkdtemp(join(tmpdir(), "waggle-raft-storage-"));
  try {
    return await run(directory);
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Asserts that the store in a directory, opened again, holds exactly these entries. */
export async function reopenedHolds(directory: string, expected: readonly Entry[]): Promise<void> {
  const store = await openFileStore({ directory });
  assertEntries(store.initial(), expected);
  await store.close();
}
