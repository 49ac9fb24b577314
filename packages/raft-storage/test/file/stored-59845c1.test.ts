import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createKeyProvider, openFileStore } from "../../src/file/index.ts";

/** Two stores with the same content, as that release wrote them. */
const ARCHIVE = join(import.meta.dirname, "../fixtures/stores-59845c1.tgz");
const keys = { k1: new Uint8Array(32).fill(7) };

test.each([
  ["plain", {}],
  ["encrypted", { keyProvider: createKeyProvider(() => ({ current: "k1", keys })) }],
])("the %s store of 59845c1 has its entries and its snapshot", async (name, options) => {
  const folder = await mkdtempDisposable(join(tmpdir(), "raft-storage-"));
  onTestFinished(() => folder.remove());
  execFileSync("tar", ["-xzf", ARCHIVE, "-C", folder.path]);
  const store = await openFileStore({ directory: join(folder.path, name), ...options });
  onTestFinished(() => store.close());

  const { hardState, snapshot, entries } = store.initial();
  expect(hardState).toEqual({ term: 3, vote: 2, commit: 900 });
  expect(snapshot).toMatchObject({ index: 600, term: 2 });
  const log = createHash("sha256");
  for (const { index, term, data } of entries) log.update(`${index}:${term}:`).update(data);
  expect([entries.length, log.digest("hex").slice(0, 16)]).toEqual([950, "6c614dfe1021f66f"]);

  const reader = (await store.openSnapshot())!;
  onTestFinished(() => reader.close());
  const content = Buffer.concat(await Array.fromAsync(reader.chunks()));
  expect(createHash("sha256").update(content).digest("hex")).toMatch(/^6648aa9934019f0a/);
});
