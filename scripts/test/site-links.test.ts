import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { findBrokenLinks } from "../site/broken-links.ts";

test("a link of the site is broken if its file or its anchor is missing", () => {
  const site = mkdtempSync(join(tmpdir(), "waggle-site-"));
  onTestFinished(() => rmSync(site, { recursive: true }));
  const good = ["#", "#own", "../", "../#start", "../index.html#start", "https://example.com/"];
  const broken = ["#start", "../index.html#own", "index.html", "./", "/page.html", "task:1"];
  const links = [...good, ...broken].map((link) => `<a class="x" href="${link}">text</a>`);
  mkdirSync(join(site, "guide"));
  writeFileSync(join(site, "index.html"), '<h1 id="start">Start</h1><img src="gone.png">');
  writeFileSync(join(site, "guide/page.html"), `<h1 id="own">Page</h1>${links.join("")}`);
  expect(findBrokenLinks(site)).toEqual([
    ...broken.map((link) => `guide/page.html: ${link}`),
    "index.html: gone.png",
  ]);
});
