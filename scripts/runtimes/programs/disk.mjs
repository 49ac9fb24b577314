// The contract of stores, on a real disk.
import assert from "node:assert/strict";
import { mkdtempSync } from "node:fs";
import { test } from "node:test";
import { openFileStore } from "@waggle/raft-storage/file";
import { complianceCases } from "@waggle/raft-storage/testing";

for (const { name, run } of complianceCases) {
  let directory;
  const open = () => {
    directory = mkdtempSync("store-");
    return openFileStore({ directory });
  };
  const reopen = async (store) => {
    await store.close();
    return openFileStore({ directory });
  };
  test(name, () => run({ open, reopen }));
}

test("a folder that is in use is locked", async () => {
  const store = await openFileStore({ directory: "used" });
  await assert.rejects(openFileStore({ directory: "used" }), { code: "locked" });
  await store.close();
});
