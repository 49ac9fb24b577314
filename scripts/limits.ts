// Checks that each limit in a `limits.ts` has a comment, and writes the pages docs/limits.md from
// these.
//   node scripts/limits.ts           writes the pages
//   node scripts/limits.ts --check   fails if a page differs from the code
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { findFiles } from "./find-files.ts";

const root = resolve(import.meta.dirname, "..");

interface Limit {
  readonly name: string;
  readonly value: string;
  readonly text: string;
}

/**
 * Returns every exported constant with the comment before it. If several constants directly follow
 * each other, they share the comment.
 */
function limitsOf(source: string): Limit[] {
  const groups = /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*((?:export const [^;]+;\n?)+)/g;
  const constants = /export const (\w+)(?::[^=]+)?\s*=\s*([^;]+);/g;
  return [...source.matchAll(groups)].flatMap(([, comment = "", group = ""]) =>
    [...group.matchAll(constants)].map(([, name = "", value = ""], index) => ({
      name,
      value: value.replace(/\s+/g, " ").trim(),
      text:
        index === 0
          ? comment
              .replace(/^\s*\*/gm, "")
              .replace(/\s+/g, " ")
              .trim()
          : "(with the one above)",
    })),
  );
}

function exportsOf(source: string): number {
  return [...source.matchAll(/^export const /gm)].length;
}

/** Renders the page of one package from all of its `limits.ts`. */
function render(files: readonly string[]): string {
  const sections = files.map((file) => {
    const source = readFileSync(join(root, file), "utf8");
    const limits = limitsOf(source);
    if (limits.length !== exportsOf(source)) {
      throw new Error(`${file}: every exported limit needs a comment that says why and what then`);
    }
    const folder = /src\/(.+)\/limits\.ts$/.exec(file)?.[1];
    return [
      ...(folder === undefined ? [] : [`## ${folder}`, ""]),
      "| limit | value | what it bounds, and what happens there |",
      "| --- | --- | --- |",
      ...limits.map(
        ({ name, value, text }) =>
          `| \`${name}\` | \`${value}\` | ${text.replaceAll("|", "\\|")} |`,
      ),
    ].join("\n");
  });
  return [
    "# Limits",
    "",
    "Everything that grows has a limit. Limits that are options have these values as their defaults.",
    "",
    `${sections.join("\n\n")}\n`,
  ].join("\n");
}

const byPackage = new Map<string, string[]>();
for (const file of findFiles(root, /^(packages|apps)\/[^/]+\/src\/(.*\/)?limits\.ts$/)) {
  const folder = file.split("/", 2).join("/");
  byPackage.set(folder, [...(byPackage.get(folder) ?? []), file]);
}
for (const [folder, files] of byPackage) {
  const page = join(folder, "docs", "limits.md");
  const path = join(root, page);
  const text = render(files);
  // Only the general libraries have a page. To give a package one, create an empty file.
  if (!existsSync(path)) continue;
  if (!process.argv.includes("--check")) {
    writeFileSync(path, text);
  } else if (readFileSync(path, "utf8") !== text) {
    console.error(`${page} is out of date: run \`node scripts/limits.ts\``);
    process.exitCode = 1;
  }
}
