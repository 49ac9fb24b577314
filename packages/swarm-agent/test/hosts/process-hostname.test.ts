import { hostname } from "node:os";
import { expect, test } from "vitest";
import { runScript } from "../support/processes.ts";

test("a process has its own host name", { tags: ["hosts", "mount"] }, async () => {
  const before = hostname();
  const container = { hostname: "db-{{.Task.Slot}}", user: "1234:2345", dir: "/" };
  expect(await runScript("uname -n; printenv HOSTNAME", container)).toEqual(["db-3", "db-3"]);
  expect(hostname()).toBe(before);
});
