import { expect, test } from "vitest";
import { unmapHost } from "../../src/node/address-family.ts";

test.each([
  ["::ffff:192.0.2.1", "192.0.2.1"],
  ["::ffff:c000:201", "::ffff:c000:201"],
  ["192.0.2.1", "192.0.2.1"],
  ["2001:db8::1", "2001:db8::1"],
  ["", ""],
])("the host %s is %s", (host, expected) => {
  expect(unmapHost(host)).toBe(expected);
});
