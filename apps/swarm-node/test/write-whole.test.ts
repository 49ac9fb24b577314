import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { writeFileAtomically } from "@waggle/client/internal";
import { folderWith } from "../../../packages/deploy/test/shipping.ts";

test("a full disk leaves the old file, and no part of the new one", async () => {
  const folder = await folderWith({ file: "old" });
  const file = join(folder, "file");
  const written = writeFileAtomically(file, async (partial) => {
    await writeFile(partial, "ne");
    throw Object.assign(new Error("no space"), { code: "ENOSPC", syscall: "write" });
  });
  await expect(written).rejects.toThrow(`cannot write ${file} (ENOSPC). It was not changed.`);
  expect([await readdir(folder), await readFile(file, "utf8")]).toEqual([["file"], "old"]);
});
