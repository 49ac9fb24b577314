import { expect, test } from "vitest";
import { createSecurity } from "../../src/security/security.ts";

test("a label is limited to 255 bytes, not characters", () => {
  expect(createSecurity({ label: "é".repeat(127) }).labelHeader).toHaveLength(256);
  expect(() => createSecurity({ label: "é".repeat(128) })).toThrow(
    expect.objectContaining({ code: "invalid-argument" }),
  );
});

test("an empty label means no label", () => {
  expect(createSecurity({ label: "" }).labelHeader).toHaveLength(0);
});
