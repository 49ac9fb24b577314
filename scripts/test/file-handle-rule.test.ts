import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Linter } from "eslint";
import ts from "typescript";
import tseslint from "typescript-eslint";
import { expect, it, onTestFinished } from "vitest";
import { fileHandleRule } from "../file-handle-rule.ts";

const CODE = `
import { opendirSync } from "node:fs";
import { type FileHandle, open, open as renamed, opendir } from "node:fs/promises";
declare const path: string, paths: string[], stack: AsyncDisposableStack;
declare function openBoth(): Promise<{ current?: FileHandle } & AsyncDisposable>;
declare function openAll(): Promise<readonly FileHandle[] & AsyncDisposable>;
declare const log: { files?: typeof openAll };
declare const session: { open(): Promise<{ Dir: string }> };
const a = await open(path); // unbound
const b = await renamed(path).catch(() => undefined); // unbound
const c = { file: await open(path) }; // unbound
const d = await openBoth(); // unbound
const e = await log.files?.(); // unbound
const f = paths.map((each) => open(each)); // unbound
const g = opendirSync(path); // unbound
(await open(path)).createReadStream(); // unbound
open(path).then((file) => file.stat()); // unbound
for await (const entry of await opendir(path)); // unbound
await using h = await Promise.race([open(path)]); // unbound
await using i = (await open(path)) && undefined; // unbound
async function* read() { await using file = await open(path); } // generator
async function* readAll() { await using files = await openAll(); }
async function* list() { await using folder = await opendir(path); }
await using j = await open(path).catch(() => undefined);
await using k = path ? await open(path) : undefined;
await using l = await log.files?.();
const m = stack.use(await (path ? open(path) : open("-")));
async function openLog() { return await open(path); }
await openLog(); // unbound
const n = await session.open();
const o = [m].filter((file) => file.fd > 0);
`;

it("refuses a handle that has no owner", () => {
  const cwd = mkdtempSync(join(tmpdir(), "waggle-lint-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const file = join(cwd, "code.mts");
  writeFileSync(file, CODE);
  const program = ts.createProgram([file], {
    strict: true,
    lib: ["lib.esnext.d.ts"],
    types: ["node"],
    typeRoots: [resolve(import.meta.dirname, "../../node_modules/@types")],
  });
  const parserOptions = { programs: [program], tsconfigRootDir: cwd };
  const config: Linter.Config = {
    files: ["*.mts"],
    languageOptions: { parser: tseslint.parser, parserOptions },
    plugins: { waggle: { rules: { handles: fileHandleRule } } },
    rules: { "waggle/handles": "error" },
  };
  const lines = CODE.split("\n");
  const problems = new Linter({ cwd }).verify(CODE, config, file);
  expect(problems.map(({ line, messageId }) => [lines[line - 1], messageId])).toEqual(
    lines.filter((line) => line.includes(" // ")).map((line) => [line, line.split(" // ")[1]]),
  );
});
