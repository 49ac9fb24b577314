import { crc32 as native } from "@node-rs/crc32";
import { expect, it } from "vitest";
import { crc32, crc32OfU32 } from "../../src/internal/crc32.ts";
import { randomOf } from "../../src/testing/seeded.ts";

it("equals the platform's CRC-32, also in parts", () => {
  const random = randomOf(1);
  for (let length = 0; length < 600; length += 1) {
    const bytes = Uint8Array.from({ length }, () => Math.floor(random() * 256));
    const cut = Math.floor(random() * length);
    expect(crc32(bytes)).toBe(native(bytes));
    expect(crc32(bytes.subarray(cut), crc32(bytes.subarray(0, cut)))).toBe(native(bytes));
  }
});

it("gives a 32-bit number the checksum of its four bytes", () => {
  const random = randomOf(2);
  const bytes = new Uint8Array(4);
  for (const number of [0, 1, 2 ** 31, 2 ** 32 - 1, Math.floor(random() * 2 ** 32)]) {
    new DataView(bytes.buffer).setUint32(0, number, true);
    const before = Math.floor(random() * 2 ** 32);
    expect(crc32OfU32(number, before)).toBe(native(bytes, before));
  }
});
