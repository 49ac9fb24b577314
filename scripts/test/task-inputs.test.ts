// A cached result is wrong if a test has read a file that turbo does not know of.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { isCopied } from "../copy-repository.ts";
import { findFiles } from "../find-files.ts";

const root = resolve(import.meta.dirname, "../..");

interface Task {
  readonly taskId: string;
  readonly task: string;
  readonly directory: string;
  readonly dependencies: readonly string[];
  /** The hash of each file, by its path from the folder of the package. */
  readonly inputs: Readonly<Record<string, string>>;
}

/** A path that begins with `../`, or that is written from the root of the repository. */
const PATH_IN_TEXT = /"((?:\.\.\/|(?:api|apps|docs|examples|packages|scripts)\/)[^"\s]*)"/g;

/** The lock file and the sources decide what these folders have. */
const GENERATED = /(^|\/)(node_modules|dist)(\/|$)/;

function planTasks(): Map<string, Task> {
  const turbo = join(root, "node_modules/.bin/turbo");
  const env = { ...process.env, DO_NOT_TRACK: "1" };
  const options = { cwd: root, env, encoding: "utf8", maxBuffer: 1e9 } as const;
  const names = ["files", "format", "lint", "test:install", "test:release"];
  const plan = execFileSync(turbo, ["run", ...names, "--dry=json"], options);
  const { tasks } = JSON.parse(plan) as { tasks: Task[] };
  return new Map(tasks.map((task) => [task.taskId, task]));
}

/** The files that a task knows, also through the tasks that it depends on. */
function inputsOf(task: Task, tasks: ReadonlyMap<string, Task>): Set<string> {
  const reached = new Set([task]);
  for (const { dependencies } of reached) {
    for (const id of dependencies) reached.add(tasks.get(id)!);
  }
  return new Set(
    [...reached].flatMap(({ directory, inputs }) =>
      Object.keys(inputs).map((path) => join(directory, path)),
    ),
  );
}

/** The files of the repository that a program names. A folder stands for all its files. */
function filesNamedIn(program: string): string[] {
  const text = readFileSync(join(root, program), "utf8");
  return [...text.matchAll(PATH_IN_TEXT)].flatMap(([, written = ""]) => {
    const path = written.startsWith("../") ? join(dirname(program), written) : written;
    if (path.startsWith("..") || GENERATED.test(path) || !existsSync(join(root, path))) return [];
    if (statSync(join(root, path)).isFile()) return [path];
    // These folders only serve to build longer paths.
    if (program.startsWith(join(path, "/"))) return [];
    if (existsSync(join(root, path, "package.json")) && !path.startsWith("examples/")) return [];
    return findFiles(join(root, path), /./).map((file) => join(path, file));
  });
}

let tasks: Map<string, Task>;
beforeAll(() => {
  tasks = planTasks();
});

test("turbo knows each file that the tests of a package name", () => {
  const packages = [...tasks.values()].filter(({ task }) => task === "files");
  const unknown = packages.flatMap((task) => {
    const inputs = inputsOf(task, tasks);
    const programs = Object.keys(task.inputs)
      .map((path) => join(task.directory, path))
      .filter((path) => /\.(ts|mjs)$/.test(path) && !path.includes("/src/"))
      .filter((path) => path.startsWith(`${task.directory}/`));
    return programs.flatMap((program) =>
      filesNamedIn(program)
        .filter((file) => !inputs.has(file))
        .map((file) => `${program} names ${file}`),
    );
  });
  expect(packages.length).toBeGreaterThan(20);
  expect(unknown, "add them to the task `files` in the turbo.json of the package").toEqual([]);
});

test("the app's own list of sources has those of all packages", () => {
  const known = inputsOf(tasks.get("@waggle/swarm-node#sources")!, tasks);
  const sources = [...tasks.values()]
    .filter(({ task, directory }) => task === "sources" && /^(apps|packages)\//.test(directory))
    .flatMap((task) => [...inputsOf(task, tasks)]);
  expect(sources.length).toBeGreaterThan(1_000);
  expect(sources.filter((file) => !known.has(file))).toEqual([]);
});

test("each file of code is an input of the lint", () => {
  const known = inputsOf(tasks.get("//#lint")!, tasks);
  const code = findFiles(root, /^(?!.*\/bundle\/).*\.(ts|tsx|js|mjs|cjs)$/);
  expect(code.filter((file) => !known.has(file))).toEqual([]);
});

test.each(["@waggle/swarm-node#test:install", "//#test:release"])(
  "%s depends on each file of its copy of the repository, and not on the manual",
  (id) => {
    const known = inputsOf(tasks.get(id)!, tasks);
    // The format check reads every file that git does not ignore.
    const copied = [...inputsOf(tasks.get("//#format")!, tasks)].filter(isCopied);
    expect(copied.length).toBeGreaterThan(1_000);
    expect(copied.filter((file) => !known.has(file))).toEqual([]);
    expect([...known].filter((file) => file.startsWith("docs/"))).toEqual([]);
  },
);

test("turbo knows each file that the tests of the installation name", () => {
  const known = inputsOf(tasks.get("@waggle/swarm-node#test:install")!, tasks);
  const programs = findFiles(root, /^apps\/swarm-node\/test\/install\/.*\.ts$/);
  expect(programs.flatMap(filesNamedIn).filter((file) => !known.has(file))).toEqual([]);
});
