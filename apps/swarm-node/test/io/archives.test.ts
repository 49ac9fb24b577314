import { readFile } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { expect, it } from "vitest";
import { openArchive } from "../../src/io/archives.ts";

const { filename, dirname } = import.meta;

it("reads a file", async () => {
  expect(await text(await openArchive(filename))).toBe(await readFile(filename, "utf8"));
});

it("refuses a missing file and a folder before anything is read", async () => {
  await expect(openArchive(`${filename}.none`)).rejects.toThrow("(ENOENT). Nothing changed.");
  await expect(openArchive(dirname)).rejects.toThrow("is a folder");
});
