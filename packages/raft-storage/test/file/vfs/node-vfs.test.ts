import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createNodeVfs } from "../../../src/file/index.ts";
import { pageAligned } from "../../../src/file/vfs/page-aligned.ts";
import { readFully } from "../../../src/file/vfs/vfs.ts";
import { SystemError } from "../../../src/testing/system-error.ts";
import { withDirectory } from "../../directory.ts";

it("writes whole and partial blocks durably, blocking and in the background", () =>
  withDirectory(async (directory) => {
    const file = await createNodeVfs().open(join(directory, "file"), "create");
    const blocks = pageAligned(8_192).fill(1, 0, 8_192);
    const expected = new Uint8Array(8_192).fill(1);
    expect(await file.writeDurably(blocks.subarray(0, 8_192), 0)).toBe(8_192);
    for (const [at, byte] of [2, 3, 4, 5].entries()) {
      const data = new Uint8Array(10).fill(byte);
      const position = 4_090 + 10 * at;
      const written =
        at % 2 === 0
          ? await file.writeDurably(data, position)
          : file.writeDurablyNow?.(data, position);
      expect(written).toBe(10);
      expected.set(data, position);
    }
    expect(file.writeDurablyNow?.(blocks.subarray(0, 4_096), 0)).toBe(4_096);
    expected.fill(1, 0, 4_096);
    expect(await readFully(file, 0, 10_000)).toEqual(expected);
    await file.close();
  }));

it("writes through the cache when no file descriptor is left", () =>
  withDirectory(async (directory) => {
    const file = await createNodeVfs().open(join(directory, "file"), "create");
    const { openSync } = fs;
    const noneLeft = () => {
      throw new SystemError("EMFILE", "injected", "");
    };
    fs.openSync = noneLeft;
    syncBuiltinESMExports();
    try {
      expect(file.writeDurablyNow?.(Uint8Array.of(1, 2), 0)).toBe(2);
      expect(await file.writeDurably(Uint8Array.of(3), 2)).toBe(1);
    } finally {
      fs.openSync = openSync;
      syncBuiltinESMExports();
    }
    expect(await readFully(file, 0, 3)).toEqual(Uint8Array.of(1, 2, 3));
    await file.close();
  }));
