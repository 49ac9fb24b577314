import { expect, test } from "vitest";
import { matchesAny, matchesLabels, parseFilters, withKnownWords } from "../src/filters.ts";

const parse = (text: string) =>
  parseFilters(new URLSearchParams({ filters: text }), ["name", "label"]);

test("filters can be lists, maps or missing", () => {
  expect([...parse('{"name":{"a":true,"b":true}}')]).toEqual([["name", ["a", "b"]]]);
  expect([...parse('{"name":["a","b"]}')]).toEqual([["name", ["a", "b"]]]);
  expect([...parseFilters(new URLSearchParams(), [])]).toEqual([]);
});

test("null means no filters, as in Go", () => {
  expect([...parse("null")]).toEqual([]);
  expect([...parse('{"name":null}')]).toEqual([["name", []]]);
});

test.each(["nope", "[]", "7"])("%s is not a valid filter", (text) => {
  expect(() => parse(text)).toThrow(
    expect.objectContaining({ status: 400, message: "invalid filter" }),
  );
});

test.each([
  '{"name":7}',
  '{"name":[7]}',
  '{"name":{"web":1}}',
  '{"name":{"web":false}}',
  '{"name":{"a":true,"web":"true"}}',
  '{"name":"web"}',
  '{"name":false}',
])("%s has no valid values", (text) => {
  expect(() => parse(text)).toThrow(
    expect.objectContaining({
      status: 400,
      message: `invalid filter 'name': expected {"VALUE":true} or ["VALUE"]`,
    }),
  );
});

test.each(["foo", "__proto__"])("the key %s is unknown", (key) => {
  expect(() => parse(`{"${key}":{"a":true}}`)).toThrow(`invalid filter '${key}'`);
});

test("one value of a key must match, and a key without values matches everything", () => {
  const isB = (value: string): boolean => value === "b";
  expect(matchesAny(parse('{"name":["a","b"]}'), "name", isB)).toBe(true);
  expect(matchesAny(parse('{"name":["a"]}'), "name", isB)).toBe(false);
  expect(matchesAny(parse('{"name":{}}'), "name", isB)).toBe(true);
  expect(matchesAny(parse("{}"), "name", isB)).toBe(true);
});

test("all label filters must match", () => {
  const labels = { a: "1", b: "", c: "x=y" };
  const holds = (...wanted: string[]): boolean =>
    matchesLabels(parse(JSON.stringify({ label: wanted })), "label", labels);
  expect(holds()).toBe(true);
  expect(holds("a", "b")).toBe(true);
  expect(holds("a=1", "c=x=y")).toBe(true);
  expect(holds("a=")).toBe(true);
  expect(holds("a=2")).toBe(false);
  expect(holds("a", "z")).toBe(false);
  expect(holds("toString")).toBe(false);
});

test("reads the values of an enumeration", () => {
  const read = (values: string) => withKnownWords(parse(values), "name", ["running"]);
  expect(read('{"name":["Running"]}').get("name")).toEqual(["running"]);
  expect(read("{}").get("name")).toBeUndefined();
  expect(() => read('{"name":["Gone"]}')).toThrow(
    expect.objectContaining({ status: 500, message: "Invalid name filter: 'Gone'" }),
  );
});
