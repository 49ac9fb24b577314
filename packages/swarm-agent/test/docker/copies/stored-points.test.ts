import { join } from "node:path";
import { expect, test } from "vitest";
import { openCopies } from "../../support/copies.ts";
import { run } from "../../support/file-kinds.ts";

/** A store with points of version 1: three instants of the volumes `a` and `b`. */
const ARCHIVE = join(import.meta.dirname, "../../fixtures/points-1.tgz");

test("stored points are listed, and give their files", { tags: ["root"] }, async () => {
  const { root, sh, points, restored } = await openCopies();
  run(root, "tar", "-xzf", ARCHIVE, "--xattrs", "--xattrs-include=*", "--numeric-owner");
  const listed = await points();
  expect(listed.map(({ name }) => name)).toEqual([undefined, "before-revision-2", undefined]);

  await restored(listed[0]!.id);
  expect(sh("cd restored; seq 9000 | cmp - a/db; cat a/latest b/log")).toBe("honey\none\n");
  await restored(listed[1]!.id);
  expect(sh("cd restored; grep -c wax a/db; cat a/latest b/log.1")).toBe("1\nhoney\none\n");
  await restored(listed[2]!.id);
  expect(sh("cd restored; ls a; wc -c <a/db")).toBe("db\n9000\n");
});
