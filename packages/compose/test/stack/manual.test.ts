import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { KEYS, type KeyRules } from "../../src/stack/keys.ts";

/** Each key with its path, without that of `services`, and what the manual must say about it. */
function* rowsOf(table: KeyRules, prefix = ""): Generator<[key: string, text: string]> {
  for (const [key, { result, text, keys, each }] of Object.entries(table)) {
    const path = prefix + key;
    yield [path, result === "done" ? text : `**${result}**: ${text}`];
    const inner = key === "services" ? "" : `${path}.${each === undefined ? "" : "*."}`;
    yield* rowsOf(keys ?? each ?? {}, inner);
  }
}

/** `a.{b,c}` stands for `a.b` and `a.c`. */
function expand(pattern: string): string[] {
  const [group, list] = /\{(.*?)}/.exec(pattern) ?? [];
  return group === undefined
    ? [pattern]
    : list!.split(/, ?/).flatMap((item) => expand(pattern.replace(group, item)));
}

test("the manual says what becomes of each key", async () => {
  const page = await readFile(
    new URL("../../../../docs/reference/COMPOSE.md", import.meta.url),
    "utf8",
  );
  const rows = page.slice(page.indexOf("## Keys")).matchAll(/^\| (`.*?) +\| (.*?) +\|$/gm);
  const written = [...rows].flatMap(([, keys, text]) =>
    [...keys!.matchAll(/`(.*?)`/g)].flatMap(([, pattern]) =>
      expand(pattern!).map((key) => `${key}: ${text}`),
    ),
  );
  expect(written.sort()).toEqual([...rowsOf(KEYS)].map((row) => row.join(": ")).sort());
});
