import type { Member } from "@waggle/host-network";
import { describe, expect, it } from "vitest";
import { isEmpty, mergeChanges } from "../../../src/task-networks/overlay/change-queue.ts";

function member(id: string, address = "10.0.0.2"): Member {
  return { id, host: undefined, addresses: [{ networkId: "n", address }], names: [], ready: true };
}

describe("merged changes", () => {
  it("contain the latest value of each item", () => {
    const merged = mergeChanges(
      { members: { put: [member("a"), member("b")], remove: ["c"] } },
      { members: { put: [member("c"), member("a", "10.0.0.9")], remove: ["b"] } },
    );
    expect(merged.members).toEqual({
      put: [member("a", "10.0.0.9"), member("c")],
      remove: ["b"],
    });
  });

  it("are empty if both are", () => {
    expect(isEmpty(mergeChanges({}, { networks: {} }))).toBe(true);
    expect(isEmpty(mergeChanges({}, { networks: { remove: ["n"] } }))).toBe(false);
  });
});
