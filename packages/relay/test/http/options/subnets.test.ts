import { expect, test } from "vitest";
import { isInSubnets } from "../../../src/http/routing/subnets.ts";

test.for([
  ["::/0", "2001:db8::1", true],
  ["::/0", "192.0.2.1", false],
  ["::/0", "::ffff:192.0.2.1", false],
  ["::/0", "::FFFF:c000:201", false],
  ["::1/8", "192.0.2.1", false],
  ["::ffff:0:0/96", "192.0.2.1", false],
  ["0.0.0.0/0", "2001:db8::1", false],
  ["0.0.0.0/0", "::1", false],
  ["192.0.2.0/24", "::ffff:192.0.2.1", true],
  ["192.0.2.0/24", "::ffff:c000:201", true],
  ["::ffff:192.0.2.1", "192.0.2.1", true],
  ["::ffff:192.0.2.0/120", "192.0.3.1", false],
] as const)("%s contains %s: %s", ([subnet, address, isContained]) => {
  expect(isInSubnets([subnet], address)).toBe(isContained);
});
