import { expect, test } from "vitest";
import { crc32, crc32Fallback } from "../../src/internal/crc32.ts";

test("the checksum in plain JavaScript is that of zlib, also in parts", () => {
  const bytes = new TextEncoder().encode("123456789");
  expect(crc32Fallback(bytes)).toBe(0xcbf4_3926);
  expect(crc32(bytes)).toBe(0xcbf4_3926);
  expect(crc32Fallback(bytes.subarray(4), crc32(bytes.subarray(0, 4)))).toBe(0xcbf4_3926);
});
