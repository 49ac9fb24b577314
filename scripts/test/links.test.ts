import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { findFiles } from "../find-files.ts";
import { findDeadLinks } from "./markdown-links.ts";

const root = resolve(import.meta.dirname, "../..");

test("every link in the Markdown files leads to a file and a heading", () => {
  const pages = findFiles(root, /\.md$/).map((page) => join(root, page));
  expect(pages).toContain(join(root, "docs/ARCHITECTURE.md"));
  expect(findDeadLinks(pages, existsSync)).toEqual([]);
});
