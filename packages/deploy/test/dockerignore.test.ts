import { join } from "node:path";
import { expect, test } from "vitest";
import { listFolder } from "../src/artifacts/archive.ts";
import { readIgnoreFile } from "../src/artifacts/dockerignore.ts";
import { folderWith } from "./shipping.ts";

async function listWith(patterns: string): Promise<string> {
  const root = await folderWith({ "(shop)/a.env": "", "app.py": "", "prod.env": "" });
  const rules = await readIgnoreFile(join(await folderWith({ patterns }), "patterns"));
  return (await listFolder(root, rules)).map(({ name }) => name).join(" ");
}

test.each([
  ["**.env", "(shop) app.py"],
  ["*.env", "(shop) (shop)/a.env app.py"],
  ["*\n!**.py", "app.py"],
  ["*\n!(shop)", "(shop) (shop)/a.env"],
  ["**\n! /*/[a-c].env", "(shop) (shop)/a.env"],
])("%j leaves %s", async (patterns, names) => {
  expect(await listWith(patterns)).toBe(names);
});

test.each(["[a", "[]", "bin\\", "obj\\Release", "[[:alpha:]]"])(
  "%s is refused with its line",
  async (pattern) => {
    await expect(listWith(`# a\n${pattern}`)).rejects.toThrow("patterns:2: the pattern is invalid");
  },
);
