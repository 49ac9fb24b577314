import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { expect, it } from "vitest";
import { openFileStore } from "../../../src/file/index.ts";
import { SystemError } from "../../../src/testing/system-error.ts";
import { withDirectory } from "../../directory.ts";

it.each([
  ["EROFS", /the file system is read-only/],
  ["EACCES", /permission denied/],
])("reports %s for a lock file that a crash left and that cannot be deleted", (code, message) =>
  withDirectory(async (directory) => {
    await fs.writeFile(join(directory, "LOCK"), "");
    const { unlink } = fs;
    fs.unlink = (path) => Promise.reject(new SystemError(code, "injected", String(path)));
    syncBuiltinESMExports();
    try {
      await expect(openFileStore({ directory })).rejects.toMatchObject({
        code: "failed",
        message: expect.stringMatching(message) as unknown,
      });
    } finally {
      fs.unlink = unlink;
      syncBuiltinESMExports();
    }
    await (await openFileStore({ directory })).close();
  }),
);
