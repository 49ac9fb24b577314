import { expect, it } from "vitest";
import {
  deserializeError,
  type SerializedError,
  serializeError,
} from "../src/swarm/ports/serialized-error.ts";
import { TaskAccessError } from "../src/swarm/ports/task-access.ts";

function overTheWire(error: unknown): TaskAccessError {
  const sent = JSON.parse(JSON.stringify(serializeError(error))) as SerializedError;
  return deserializeError(sent, { id: "id-of-b", hostname: "b" });
}

it("keeps the reason, whatever the message says, and names the node", () => {
  const error = new TaskAccessError("failed", "other words", { reason: "disk-full" });
  expect(overTheWire(error)).toMatchObject({
    code: "failed",
    reason: "disk-full",
    nodeId: "id-of-b",
    message: "node b: other words",
  });
});

it("gives a reason to the system's error of a full disk", () => {
  const error = Object.assign(new Error("other words"), { code: "ENOSPC" });
  expect(overTheWire(error)).toMatchObject({ code: "failed", reason: "disk-full" });
});

it.each([
  ["ENOSPC: no space left on device, write", "disk-full"],
  ["extraction point /a is not a directory", "not-a-directory"],
  ["the copy is incomplete", undefined],
])("finds the reason in the message of the system or the Engine: %s", (message, reason) => {
  expect(deserializeError({ code: "failed", message }).reason).toBe(reason);
});

it("ignores a reason of a later release, and does not read its message", () => {
  const sent = { code: "failed", message: "its disk is full", reason: "quota" } as const;
  expect(deserializeError(sent).reason).toBeUndefined();
});
