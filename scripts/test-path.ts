// vitest loads this before each test file. It hides all programs from a test, and from the
// processes that it starts, except for the basic ones and those that its tags name. So a missing
// tag fails on every machine, not only on one that lacks the program.
//
// The PATH has a folder of links in place of the machine's folders. The links change between tests.
// The PATH itself does not, because modules and running nodes keep copies of it.
import { mkdirSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { delimiter, join } from "node:path";
import { beforeAll, beforeEach, type RunnerTask } from "vitest";
import { findProgram } from "../packages/test-hosts/src/find-program.ts";
import { allowedPrograms } from "./allowed-programs.ts";

const { TEST_LINKS: parent, TEST_FULL_PATH: fullPath } = process.env;
if (parent === undefined || fullPath === undefined) {
  throw new Error("test-path.ts needs test-path-setup.ts as a global setup");
}
const links = join(parent, String(process.pid));

/** Whether npm or pnpm has added the folder. Every machine has these programs. */
const isOfDependencies = (folder: string): boolean => folder.includes("/node_modules/");
const folders = fullPath.split(delimiter);
const machinePath = folders.filter((folder) => !isOfDependencies(folder)).join(delimiter);

/** Adds and removes links, so that exactly the programs for these tags are found. */
function linkPrograms(tags: readonly string[]): void {
  const allowed = allowedPrograms(tags);
  const linked = new Set(readdirSync(links));
  for (const name of linked) {
    if (!allowed.has(name)) rmSync(join(links, name));
  }
  for (const name of allowed) {
    const program = linked.has(name) ? undefined : findProgram(name, machinePath);
    if (program !== undefined) symlinkSync(program, join(links, name));
  }
}

function tagsWithin(task: RunnerTask): string[] {
  return task.type === "test" ? (task.tags ?? []) : task.tasks.flatMap(tagsWithin);
}

mkdirSync(links, { recursive: true });
linkPrograms([]);
process.env["PATH"] = [...folders.filter(isOfDependencies), links].join(delimiter);

// `beforeAll`, `afterAll` and concurrent tests get the programs of all tests of their file.
let tagsOfFile: readonly string[] = [];

// vitest requires a pattern as the first parameter.
beforeAll(({}, file) => {
  tagsOfFile = [...new Set(tagsWithin(file))];
  linkPrograms(tagsOfFile);
});

beforeEach(({ task }) => {
  const tags = task.tags ?? [];
  if (task.concurrent === true || tagsOfFile.every((tag) => tags.includes(tag))) return undefined;
  linkPrograms(tags);
  return () => linkPrograms(tagsOfFile);
});
