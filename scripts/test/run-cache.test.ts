import { execFileSync } from "node:child_process";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, test } from "vitest";
import { openRunCache, type RunCache } from "../run-cache.ts";

const PASS = "1234.tar.zst";
let root: string;
let shared: string;
const at = (path: string): string => join(root, path);

beforeEach(async () => {
  const parent = fs.mkdtempSync(join(tmpdir(), "waggle-cache-"));
  [root, shared] = [join(parent, "clone"), join(parent, "shared")];
  for (const folder of [at("src"), shared]) fs.mkdirSync(folder, { recursive: true });
  for (const file of ["package.json", "src/a.ts"]) fs.writeFileSync(at(file), "wrong");
  // File times are coarse, and an edit needs a later one.
  const now = (): number => (fs.utimesSync(parent, 0, 0), fs.statSync(parent).ctimeMs);
  const writtenAtMs = now();
  while (now() === writtenAtMs) await new Promise(setImmediate);
  return () => fs.rmSync(parent, { recursive: true });
});

function pass(env: NodeJS.ProcessEnv = {}): RunCache {
  const cache = openRunCache({ root, shared, env });
  fs.writeFileSync(join(cache.folder, PASS), "");
  return cache;
}

async function isRemembered(): Promise<boolean> {
  const cache = openRunCache({ root, shared, env: {} });
  const isThere = fs.existsSync(join(cache.folder, PASS));
  await cache.close();
  return isThere;
}

function addAndRemove(path: string): void {
  fs.writeFileSync(at(path), "");
  fs.rmSync(at(path));
}

function editAndPutBack(path: string): void {
  const { atimeMs, mtimeMs } = fs.statSync(at(path));
  for (const text of ["right", "wrong"]) fs.writeFileSync(at(path), text);
  fs.utimesSync(at(path), atimeMs / 1000, mtimeMs / 1000);
}

test("a working folder keeps its results to itself, and outputs are not edits", async () => {
  const cache = pass({ CHECKS_SNAPSHOT: "/another/folder" });
  fs.mkdirSync(at("dist"));
  expect(await cache.close()).toEqual([]);
  expect(await isRemembered()).toBe(true);
  expect(fs.readdirSync(shared)).toEqual([]);
});

test("a snapshot shares its results with working folders", async () => {
  await pass({ CHECKS_SNAPSHOT: root }).close();
  expect(await isRemembered()).toBe(true);
  expect(fs.readdirSync(shared)).toEqual([PASS]);
});

test.each(
  Object.entries({
    edited: () => fs.writeFileSync(at("src/a.ts"), "right"),
    removed: () => fs.rmSync(at("src/a.ts")),
    "edited and put back": () => editAndPutBack("src/a.ts"),
    "added and removed": () => addAndRemove("src/b.ts"),
    "added and removed beside package.json": () => addAndRemove("b.ts"),
  }),
)("a pass is forgotten if a file is %s during the run", async (_, edit) => {
  const cache = pass();
  edit();
  expect(await cache.close()).not.toEqual([]);
  expect(await isRemembered()).toBe(false);
});

test("the results of a run that has not ended are invisible", async () => {
  const cache = pass();
  expect(await isRemembered()).toBe(false);
  await cache.close();
});

test("old results are deleted", async () => {
  await pass().close();
  fs.utimesSync(at(`.turbo/results/${PASS}`), 0, 0);
  expect(await isRemembered()).toBe(false);
});

test("turbo reads a shared result, and does not write through its link", async () => {
  const manifest = { name: "a", packageManager: "npm@10.0.0", scripts: { a: "echo $WORD" } };
  fs.writeFileSync(at("package.json"), JSON.stringify(manifest));
  fs.writeFileSync(at("turbo.json"), '{ "tasks": { "a": { "inputs": ["src/*"] } } }');
  const turbo = join(import.meta.dirname, "../../node_modules/.bin/turbo");
  const run = async (variables: NodeJS.ProcessEnv): Promise<string> => {
    const env = { PATH: process.env["PATH"], DO_NOT_TRACK: "1", ...variables };
    const cache = openRunCache({ root, shared, env });
    const args = [
      "run",
      "a",
      "--env-mode=loose",
      "--no-update-notifier",
      `--cache-dir=${cache.folder}`,
    ];
    const output = execFileSync(turbo, args, { cwd: root, env, encoding: "utf8", stdio: "pipe" });
    await cache.close();
    return output;
  };
  await run({ WORD: "honey", CHECKS_SNAPSHOT: root });
  expect(await run({ WORD: "wax", TURBO_FORCE: "true" })).toContain("wax");
  expect(await run({})).toContain("honey");
});
