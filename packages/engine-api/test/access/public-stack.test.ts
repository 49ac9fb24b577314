import type { StackView } from "@waggle/swarm-manager";
import { expect, test } from "vitest";
import { redactStack } from "../../src/access/redact-messages.ts";

test("users of other stacks see neither the error of a crash nor the variables of a rollback", () => {
  const stack = {
    deployment: { keptImages: [{ message: "stays on db:16. These stay too: variable marker" }] },
    services: [{ message: "", failedTask: { id: "1", error: "marker" } }],
  } as unknown as StackView;
  const seen = JSON.stringify(redactStack(stack));
  expect(seen).toContain("stays on db:16");
  expect(seen).not.toContain("marker");
});
