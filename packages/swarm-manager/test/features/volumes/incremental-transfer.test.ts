import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { IncrementalTransfer } from "../../../src/features/volumes/move/incremental-transfer.ts";

test("a move whose target was just removed fails, and leaves no rejection that would end the leader", async () => {
  const unhandled = vi.fn();
  process.on("unhandledRejection", unhandled);
  onTestFinished(() => void process.off("unhandledRejection", unhandled));
  const open = (nodeId: string) => {
    if (nodeId === "b") throw new Error("node b was removed");
    return { copies: {}, files: { obstacle: () => Promise.reject(new Error("aborted")) } };
  };
  const move = { source: { name: "data", nodeId: "a" }, toNodeId: "b" };
  const volumes = [{ name: "data", nodeId: "a", move }];
  const opening = IncrementalTransfer.open({ open, volumes } as never);
  await expect(opening).rejects.toThrow("node b was removed");
  await setImmediate();
  expect(unhandled).not.toHaveBeenCalled();
});
