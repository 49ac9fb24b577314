import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";

const SOURCE = join(import.meta.dirname, "../src");

/**
 * The folders of `src`, lowest first. A folder imports only those before it, and the contract in
 * `src` itself.
 */
const FOLDERS = ["internal", "quorum", "progress", "membership", "codec", "log", "consensus"];

/** The paths that each file imports, relative to `src`. */
const imports = new Map(
  readdirSync(SOURCE, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .map((file) => {
      const specifiers = readFileSync(join(SOURCE, file), "utf8").matchAll(/ from "(\..+)";$/gm);
      return [file, [...specifiers].map(([, path = ""]) => join(dirname(file), path))];
    }),
);

/** The first import cycle that is reached from `file`; undefined when there is none. */
function cycleFrom(
  file: string,
  done: Set<string>,
  path: readonly string[] = [],
): string | undefined {
  if (path.includes(file)) return [...path.slice(path.indexOf(file)), file].join(" → ");
  if (done.has(file)) return undefined;
  for (const imported of imports.get(file) ?? []) {
    const cycle = cycleFrom(imported, done, [...path, file]);
    if (cycle !== undefined) return cycle;
  }
  done.add(file);
  return undefined;
}

test("a folder imports only the folders below it", () => {
  const level = (file: string): number => FOLDERS.indexOf(dirname(file));
  const files = [...imports].filter(([file]) => dirname(file) !== ".");
  expect(new Set(files.map(([file]) => dirname(file)))).toEqual(new Set(FOLDERS));
  const upward = files.flatMap(([file, paths]) =>
    paths.filter((path) => level(path) > level(file)).map((path) => `${file} → ${path}`),
  );
  expect(upward).toEqual([]);
});

test("there are no import cycles", () => {
  const done = new Set<string>();
  expect([...imports.keys()].map((file) => cycleFrom(file, done)).find(Boolean)).toBeUndefined();
  expect(done.size).toBe(imports.size);
});
