// `npm run check`: the quick checks of the current change. It does not look for what the change
// breaks in the tests and the lint of other packages.
import { existsSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join, resolve } from "node:path";
import { findChangedFiles } from "./changed-files.ts";
import { runStages } from "./run-stages.ts";
import { TYPES_AND_FORMAT } from "./test-stages.ts";

const PACKAGE_FOLDER = /^(lab|(apps|packages)\/[^/]+)(?=\/)/;
const CODE_FILE = /\.(ts|tsx|js|mjs|cjs)$/;

const root = resolve(import.meta.dirname, "..");

/**
 * The task with the unit tests of the package that has this file. For other files, that with the
 * tests of the repository.
 */
function testTaskOf(file: string): string {
  const [folder] = PACKAGE_FOLDER.exec(file) ?? [];
  if (folder === undefined || !existsSync(join(root, folder, "package.json"))) return "test:root";
  const manifest = readFileSync(join(root, folder, "package.json"), "utf8");
  const { name } = JSON.parse(manifest) as { name: string };
  return `${name}#test`;
}

const changed = findChangedFiles(root);
const code = changed.filter((file) => CODE_FILE.test(file) && existsSync(join(root, file)));
const tests = [...new Set(changed.map(testTaskOf))];
console.log(`Changed files of code: ${code.length}. Unit tests: ${tests.join(", ") || "none"}.`);

// The script `lint:changed` takes its files from here.
process.env["CHANGED_CODE"] = code.join(" ");
// Few tasks run at once, so the tests may use all cores.
process.env["VITEST_MAX_WORKERS"] ??= String(availableParallelism());
await runStages([
  TYPES_AND_FORMAT,
  { name: "lint", tasks: code.length > 0 ? ["lint:changed"] : [] },
  { name: "unit", tasks: tests },
]);
