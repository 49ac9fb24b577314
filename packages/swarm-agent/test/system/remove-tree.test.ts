import { mkdir, readdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { removeTree } from "../../src/system/remove-tree.ts";
import { testFolder } from "../support/folder.ts";

test("a tree is deleted, but not what its links lead to", async () => {
  const root = await testFolder();
  const [tree, kept] = [join(root, "a tree"), join(root, "kept")];
  for (const folder of [join(tree, "deep"), kept]) {
    await mkdir(folder, { recursive: true });
    await writeFile(join(folder, "file"), "");
  }
  await symlink(kept, join(tree, "deep/link"));
  await removeTree(tree);
  await removeTree(tree);
  expect((await readdir(root, { recursive: true })).sort()).toEqual(["kept", "kept/file"]);
});
