import { createRandom } from "@waggle/simkit";
import { expect, test } from "vitest";
import { type Coordinate, distance, origin } from "../../../src/serf/core/coordinate.ts";
import { Vivaldi } from "../../../src/serf/core/vivaldi.ts";

const at = (x: number, more: Partial<Coordinate> = {}): Coordinate => {
  return { ...origin, vector: [x, 0, 0, 0, 0, 0, 0, 0], ...more };
};
const fixed = { next: () => 0.75 };

test("the first measurement updates error and position by Vivaldi's formulas", () => {
  const place = new Vivaldi(createRandom(1));
  place.measure("b", 0.1, at(0.05));
  const [x = 0, ...others] = place.own.vector;
  // Both errors are 1.5, so w = 1/2; from 0.05002 s expected to 0.1 s measured the force is 0.25 ·
  // w · 0.04998.
  const force = 0.25 * 0.5 * (0.1 - 0.05002);
  expect(x).toBeCloseTo(-force, 8);
  expect(others.every((value) => value === 0)).toBe(true);
  expect(place.own.height).toBeCloseTo(1e-5 + (2e-5 * force) / 0.05, 9);
  const wrongness = (0.1 - 0.05002) / 0.1;
  expect(place.own.error).toBeCloseTo(0.25 * 0.5 * wrongness + 1.5 * (1 - 0.25 * 0.5), 9);
  // What is left of the round trip, as one of 20 measurements, shared by both ends.
  const left = 0.1 - (0.05 + force + place.own.height + 1e-5);
  expect(place.own.adjustment).toBeCloseTo(left / 40, 7);
});

test("a node at its peer's coordinate moves in a random direction, and keeps its height", () => {
  const place = new Vivaldi(fixed);
  place.measure("b", 0.1, origin);
  const { vector, height } = place.own;
  expect(new Set(vector).size).toBe(1);
  expect(Math.hypot(...vector)).toBeCloseTo(0.25 * 0.5 * (0.1 - 2e-5), 6);
  expect(height).toBeCloseTo(1e-5, 8);
});

test("one slow answer among quick ones does not move the coordinate", () => {
  const [calm, jolted] = [new Vivaldi(fixed), new Vivaldi(fixed)];
  for (const [steady, other] of [
    [0.1, 0.1],
    [0.1, 0.1],
    [0.1, 9],
    [0.1, 0.1],
  ] as const) {
    calm.measure("b", steady, at(0.1));
    jolted.measure("b", other, at(0.1));
  }
  expect(jolted.own).toEqual(calm.own);
  // Until the member is forgotten, and the next answer is all there is.
  jolted.forget("b");
  jolted.measure("b", 9, at(0.1));
  expect(distance(jolted.own, at(0.1))).toBeGreaterThan(0.5);
});

test("invalid round-trip times are ignored, and an invalid coordinate resets to the origin", () => {
  const place = new Vivaldi(fixed);
  for (const seconds of [-1, 11, Number.NaN]) place.measure("b", seconds, at(0.1));
  expect(place.own).toEqual(origin);
  place.measure("b", 0.1, at(0.1));
  expect(place.own).not.toEqual(origin);
  place.measure("b", 0.1, at(1e308, { height: 1e308 }));
  expect(place.own).toEqual(origin);
});

test("members on a grid learn their distances, also those that never exchanged a ping", () => {
  const random = createRandom(7);
  const nodes = Array.from({ length: 25 }, (_, n) => ({
    name: `${n}`,
    x: n % 5,
    y: Math.floor(n / 5),
    place: new Vivaldi(random),
  }));
  type Node = (typeof nodes)[number];
  const truth = (a: Node, b: Node): number => 0.01 * Math.hypot(a.x - b.x, a.y - b.y) + 0.002;
  // Neighbours on one diagonal never measure.
  const meet = (a: Node, b: Node): boolean => a !== b && (a.x + a.y + b.x + b.y) % 5 !== 0;
  for (let round = 0; round < 1000; round += 1) {
    for (const a of nodes) {
      const b = random.pick(nodes);
      if (meet(a, b)) a.place.measure(b.name, truth(a, b), b.place.own);
    }
  }
  const errors = nodes.flatMap((a) =>
    nodes
      .filter((b) => a !== b)
      .map((b) => Math.abs(distance(a.place.own, b.place.own) / truth(a, b) - 1)),
  );
  expect(errors.reduce((sum, error) => sum + error, 0) / errors.length).toBeLessThan(0.05);
});
