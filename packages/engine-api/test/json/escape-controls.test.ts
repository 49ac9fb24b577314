import { expect, test } from "vitest";
import { escapeControlsInLines, escapeControls } from "../../src/json/escape-controls.ts";

test.each([
  ["\u001b[31mred\u0007", String.raw`\x1b[31mred\x07`],
  ["two\nlines\r\n", String.raw`two\nlines\x0d\n`],
  ["a\tb\u0085\u2028\u202ec", String.raw`a\tb\x85\u2028\u202ec`],
  ["Zürich “蜂” 🐝", "Zürich “蜂” 🐝"],
])("%j is shown as %s", (text, shown) => {
  expect(escapeControls(text)).toBe(shown);
});

test("a text of several lines keeps its lines", () => {
  expect(escapeControlsInLines("a\u001b\nb")).toBe("a\\x1b\nb");
});
