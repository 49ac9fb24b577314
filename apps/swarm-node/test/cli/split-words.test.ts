import { expect, it } from "vitest";
import { splitWords } from "../../src/cli/arguments.ts";

// The results of docker 28.2.2 for the same texts.
it.each([
  ["", []],
  [" sleep  99\n", ["sleep", "99"]],
  ['sh -c "sleep 99"', ["sh", "-c", "sleep 99"]],
  [`a'b "c'"d"`, ['ab "cd']],
  [`"" ''`, ["", ""]],
  [String.raw`a\ b "\"\n" '\n'`, ["a b", '"n', String.raw`\n`]],
  ["a#b #c d", ["a#b"]],
  ["a #b\nc", ["a", "c"]],
])("splits %j as docker does", (text, words) => {
  expect(splitWords(text)).toEqual(words);
});

it.each([`sh -c "sleep`, "it's", "end\\"])("refuses %j", (text) => {
  expect(() => splitWords(text)).toThrow(/not closed|backslash/);
});
