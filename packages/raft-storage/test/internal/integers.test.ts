import { expect, it } from "vitest";
import {
  readU16,
  readU32,
  readU64,
  writeU16,
  writeU32,
  writeU64,
} from "../../src/internal/integers.ts";
import { randomOf } from "../../src/testing/seeded.ts";

const bytes = new Uint8Array(24);
const view = new DataView(bytes.buffer);

it("reads and writes as a DataView does, at any offset", () => {
  const random = randomOf(1);
  for (let bits = 0; bits <= 53; bits += 1) {
    for (const value of [2 ** bits - 1, Math.floor(random() * 2 ** bits)]) {
      const at = bits % 9;
      writeU64(bytes, at, value);
      expect(view.getBigUint64(at, true)).toBe(BigInt(value));
      expect(readU64(bytes, at)).toBe(value);
      writeU32(bytes, at, value % 2 ** 32);
      expect(view.getUint32(at, true)).toBe(value % 2 ** 32);
      expect(readU32(bytes, at)).toBe(value % 2 ** 32);
      writeU16(bytes, at, value % 2 ** 16);
      expect(view.getUint16(at, true)).toBe(value % 2 ** 16);
      expect(readU16(bytes, at)).toBe(value % 2 ** 16);
    }
  }
});

it("refuses numbers that it cannot represent exactly", () => {
  view.setBigUint64(0, BigInt(Number.MAX_SAFE_INTEGER) + 1n, true);
  expect(readU64(bytes, 0)).toBeUndefined();
  view.setBigUint64(0, 2n ** 64n - 1n, true);
  expect(readU64(bytes, 0)).toBeUndefined();
});
