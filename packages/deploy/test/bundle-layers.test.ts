import { expect, test } from "vitest";
import { divideIntoLayers } from "../src/artifacts/bundle-layers.ts";

const fileOf = (name: string, size: number) => ({ header: { name, size } });
const filesOf = (count: number, size: number) =>
  Array.from({ length: count }, (_, at) => fileOf(`uploads/${at}.jpg`, size));

test("a small folder has one layer, and one for its dependencies", () => {
  const [code, dependencies] = [filesOf(1_000, 5_000), [fileOf("node_modules/a", 1e9)]];
  expect(divideIntoLayers([...code, ...dependencies])).toEqual([dependencies, code]);
  expect(divideIntoLayers([])).toEqual([[]]);
});

test.each([
  { count: 50_000, size: 5_000 },
  { count: 200, size: 20e6 },
])("$count files of $size bytes are in at most 32 layers, in their order", ({ count, size }) => {
  const files = filesOf(count, size);
  const layers = divideIntoLayers(files);
  expect(layers.length).toBeGreaterThan(8);
  expect(layers.length).toBeLessThanOrEqual(32);
  expect(layers.flat().every((file, at) => file === files[at])).toBe(true);
  expect(layers.flat()).toHaveLength(count);
});

test("a new, removed or grown file changes at most two layers", () => {
  const files = filesOf(20_000, 5_000);
  const describe = (entries: typeof files): string[] =>
    divideIntoLayers(entries).map((layer) => JSON.stringify(layer));
  const before = new Set(describe(files));
  for (const changed of [
    files.toSpliced(3, 0, fileOf("uploads/new.jpg", 9_000)),
    files.toSpliced(7_000, 1),
    files.with(12_000, fileOf("uploads/12000.jpg", 5e6)),
  ]) {
    expect([1, 2]).toContain(describe(changed).filter((layer) => !before.has(layer)).length);
  }
});
