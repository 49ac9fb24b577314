import { mkdir, mkdtemp, rm, symlink, utimes, writeFile, lutimes } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findLastChange } from "../../src/docker/data/last-change.ts";

test("the last change of a folder is that of its newest entry, without the targets of links", async () => {
  const folder = await mkdtemp(join(tmpdir(), "last-change-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [inner, rows, link] = [
    join(folder, "db"),
    join(folder, "db", "rows"),
    join(folder, "link"),
  ];
  await mkdir(inner);
  await writeFile(rows, "1");
  await symlink(tmpdir(), link);
  for (const path of [folder, inner, link]) await lutimes(path, 100, 100);
  await utimes(rows, 200, 200);
  expect(await findLastChange(folder, () => false)).toBe(200_000);
  expect(await findLastChange(folder, () => true)).toBeUndefined();
  expect(await findLastChange(join(folder, "none"), () => false)).toBeUndefined();
});
