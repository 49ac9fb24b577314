import { expect, test } from "vitest";
import { decodeTags, encodeTags, hasTags } from "../../../src/serf/core/tags.ts";
import { hex } from "../../codec/captures.ts";

test("tags are written and read in Serf's format", () => {
  expect(encodeTags({ dc: "east" })).toEqual(hex("ff81a26463a465617374"));
  expect(encodeTags({})).toEqual(hex("ff80"));
  const many = Object.fromEntries(Array.from({ length: 20 }, (_, n) => [`tag${n}`, `é${n}`]));
  expect(decodeTags(encodeTags(many))).toEqual(many);
  expect(decodeTags(encodeTags(JSON.parse('{"__proto__":"x"}') as Record<string, string>))).toEqual(
    JSON.parse('{"__proto__":"x"}'),
  );
});

test("other meta is read as the role of an old Serf; damaged tags are empty", () => {
  expect(decodeTags(new TextEncoder().encode("web"))).toEqual({ role: "web" });
  expect(decodeTags(new Uint8Array(0))).toEqual({});
  for (const bad of ["ff", "ff81a26463", "ff01", "ff8101a161"]) {
    expect(decodeTags(hex(bad))).toEqual({});
    expect(hasTags(hex(bad))).toBe(true);
  }
});

test("tags that no announcement can carry are refused", () => {
  expect(encodeTags({ x: "y".repeat(505) })).toHaveLength(512);
  expect(() => encodeTags({ x: "y".repeat(506) })).toThrow(
    expect.objectContaining({ name: "SwimError", code: "invalid-argument" }) as Error,
  );
});
