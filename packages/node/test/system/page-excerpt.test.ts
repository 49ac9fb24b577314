import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { readExcerpt } from "../../src/system/page-excerpt.ts";

test.each([
  ["<!DOCTYPE html><title>A &amp; B</title><style>p{}</style><h1>It&#8217;s</h1>", "A & B | It’s"],
  ['{"error":\n"postgres://ann:p@ss@db/shop"}', '{"error": "postgres://ann:***@db/shop"}'],
  ["a\u001B[2J&#x1b;\u202Eb<script>cut off", "a b"],
  ["x".repeat(500), `${"x".repeat(300)}…`],
])("an excerpt has only short and safe text (%#)", async (body, text) => {
  expect(await readExcerpt(new PassThrough().end(body), {})).toBe(text);
});
