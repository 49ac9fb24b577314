import { execFileSync } from "node:child_process";
import { mkdir, mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { checkImportable } from "../../../src/handlers/volumes/through-engine.ts";

async function exportWithLink(target: string): Promise<Buffer> {
  const folder = await mkdtemp(join(tmpdir(), "waggle-export-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, "public"));
  await symlink(target, join(folder, "public/storage"));
  return buffer(checkImportable(Readable.from([execFileSync("tar", ["-cf-", "-C", folder, "."])])));
}

test("an export through the Engine fails at a link that the Engine would not import", async () => {
  for (const target of ["../files", "/etc/localtime"]) {
    expect((await exportWithLink(target)).includes(target)).toBe(true);
  }
  await expect(exportWithLink("../../files")).rejects.toThrow(
    "the link ./public/storage -> ../../files leads out of the volume",
  );
});
