import { expect, test } from "vitest";
import {
  flag,
  integer,
  list,
  oneOf,
  optional,
  record,
  ShapeError,
  text,
  textMap,
  variants,
} from "../../src/schema.ts";
import type { Schema } from "../../src/schema.ts";

interface Circle {
  readonly shape: "circle";
  readonly radius: number;
}
interface Square {
  readonly shape: "square";
  readonly side: number;
}
interface Drawing {
  readonly title: string;
  readonly shapes: readonly (Circle | Square)[];
  readonly notes?: readonly string[] | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly framed?: boolean | undefined;
}

const drawing: Schema<Drawing> = record<Drawing>({
  title: text(10),
  shapes: list(
    variants<Circle | Square, "shape">("shape", {
      circle: { schema: record<Circle>({ shape: oneOf(["circle"]), radius: integer(1) }) },
      square: { schema: record<Square>({ shape: oneOf(["square"]), side: integer(1) }), since: 3 },
    }),
    2,
  ),
  notes: optional(list(text(10), 5), { since: 2 }),
  labels: optional(textMap(5, 10)),
  framed: optional(flag),
});

const circle = { shape: "circle", radius: 1 } as const;
const square = { shape: "square", side: 1 } as const;

test("read returns the normal form, without unknown or empty fields", () => {
  const value = { title: "a", shapes: [circle], notes: [], labels: {}, framed: null, extra: 1 };
  expect(drawing.read(value, "")).toStrictEqual({ title: "a", shapes: [circle] });
  expect(drawing.read({ title: "a", shapes: [], framed: false }, "")).toStrictEqual({
    title: "a",
    shapes: [],
    framed: false,
  });
});

test("check accepts the fields of later releases", () => {
  expect(() => drawing.check({ title: "a", shapes: [], extra: 1 }, "")).not.toThrow();
});

test.each([
  [
    { title: "a", shapes: [{ shape: "line" }] },
    "x.shapes[0].shape: expected one of circle, square",
  ],
  [{ title: "a", shapes: [{ shape: "circle", radius: 0 }] }, "x.shapes[0].radius: expected an int"],
  [
    { title: "a", shapes: [circle, circle, circle] },
    "x.shapes: expected a list of at most 2 items",
  ],
  [{ title: "a", shapes: [], labels: { a: 1 } }, "x.labels.a: expected text of at most 10"],
  [{ shapes: [] }, "x.title: expected text"],
  ["a", "x: expected an object"],
])("an error names the field: %j", (value, message) => {
  expect(() => drawing.check(value, "x")).toThrow(message);
  expect(() => drawing.read(value, "x")).toThrow(ShapeError);
});

test("the newest part of a value says which state version it needs, and where it is", () => {
  const newest = (value: Drawing): unknown => drawing.newest?.(value);
  expect(newest({ title: "", shapes: [circle], framed: true })).toBeUndefined();
  const notes = ["a"];
  expect(newest({ title: "", shapes: [circle], notes })).toEqual({
    stateVersion: 2,
    path: "notes",
  });
  const square3 = { stateVersion: 3, path: "shapes.square" };
  expect(newest({ title: "", shapes: [circle, square] })).toEqual(square3);
  expect(newest({ title: "", shapes: [square], notes })).toEqual(square3);
});

test("optional and unknown fields do not make up for a required one", () => {
  const value = { shapes: [], framed: true, notes: undefined, later: 1 };
  expect(() => drawing.check(value, "")).toThrow("title: expected text");
  expect(() => drawing.check({ ...value, title: undefined }, "")).toThrow("title: expected text");
  expect(() => drawing.check({ ...value, title: "" }, "")).not.toThrow();
});
