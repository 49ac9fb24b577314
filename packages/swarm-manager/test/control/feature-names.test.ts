import type { View } from "@waggle/swarm-state";
import { list, record, text } from "@waggle/swarm-state/schema";
import { expect, test } from "vitest";
import { managersTooOld, type NewContent } from "../../src/control/managers-too-old.ts";
import { checkParameters } from "../../src/requests.ts";

test.each([
  ["cluster", "spec.expectBackupMs", "checks for overdue backups (--expect-backup)"],
  ["cluster", "spec.nodeDownMs", "custom node failure timeouts (--down-after)"],
  ["network", "spec.encrypted", "encrypted networks"],
  ["stack", "withData", "rollbacks with data (--with-data)"],
  ["revision", "services.spec.task.container.hostPid", "services with host PID mode (pid: host)"],
  ["acmeauthority", "", "ACME certificates"],
  ["oneoff", "", "one-off commands"],
  ["volume", "someLaterField", "some of the requested settings"],
])("an upgrade error names the feature behind %s %j", (kind, path, name) => {
  const view = { list: () => [] } as unknown as View;
  const { message } = managersTooOld(view, { kind, path, stateVersion: 2 } as NewContent);
  expect(message.split(" need a newer release")[0]).toBe(name);
  expect(message).toContain("Nothing was changed. Try again");
});

test("a schema error names the setting and its limit", () => {
  const schema = record({ env: list(text(9), 1) });
  expect(() => checkParameters(schema, "request", { env: ["A=1", "B=2"] })).toThrow(
    "invalid environment variables: expected a list of at most 1 items (field env). Nothing was changed",
  );
});
