import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { ESLint } from "eslint";
import tseslint from "typescript-eslint";
import { expect, test } from "vitest";
import { labPathImports } from "../lab-imports.ts";

const root = resolve(import.meta.dirname, "../..");
const eslint = new ESLint({
  cwd: root,
  overrideConfig: [
    tseslint.configs.disableTypeChecked,
    { rules: { "waggle/file-handles": "off" } },
  ],
});

test.each([
  ["bench/new.ts", "@waggle/client", true],
  ["bench/new.ts", "../support/processes.ts", true],
  ["bench/new.ts", "../../packages/client/src/index.ts", false],
  ["new.ts", "../apps/swarm-node/src/errors.ts", false],
  ["bench-raft.ts", "../packages/raft/benchmarks/report.ts", true],
  ["bench-raft.ts", "../packages/raft/src/index.ts", false],
])("lab/%s may import %s: %s", async (file, from, isAllowed) => {
  const source = `export { x } from "${from}"; await import("${from}");`;
  const [result] = await eslint.lintText(source, { filePath: join(root, "lab", file) });
  const rules = result!.messages.map(({ ruleId }) => ruleId);
  expect(rules).toEqual(isAllowed ? [] : ["no-restricted-imports", "no-restricted-syntax"]);
});

test("each file with an exception exists", () => {
  const files = Object.keys(labPathImports);
  expect(files.filter((file) => !existsSync(join(root, "lab", file)))).toEqual([]);
});
