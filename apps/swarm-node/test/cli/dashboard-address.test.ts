import { expect, test } from "vitest";
import { readDashboardAddress } from "../../src/cli/commands/dashboard.ts";

test.each([
  ["none", "none"],
  ["8080", "8080"],
  ["127.0.0.1:0", "0"],
  ["localhost:65535", "65535"],
])("reads %s", (given, port) => {
  expect(readDashboardAddress(given)).toBe(port);
});

test.each(["", "0.0.0.0:7377", "[::]:7377", ":7377", "10.0.0.1:7377", "127.0.0.1", "65536", "-1"])(
  "refuses %j and names the alternative",
  (given) => {
    expect(() => readDashboardAddress(given)).toThrow(/only on loopback.*ssh -L/);
  },
);
