import type { Member, NetworkChange } from "@waggle/host-network";
import { describe, expect, it } from "vitest";
import { MergedChange } from "../../../src/task-networks/overlay/change-queue.ts";

function member(id: string, address = "10.0.0.2"): Member {
  return { id, host: undefined, addresses: [{ networkId: "n", address }], names: [], ready: true };
}

function mergeChanges(...changes: NetworkChange[]): MergedChange {
  const merged = new MergedChange();
  for (const change of changes) merged.add(change);
  return merged;
}

describe("merged changes", () => {
  it("contain the latest value of each item", () => {
    const merged = mergeChanges(
      { members: { put: [member("a"), member("b")], remove: ["c"] } },
      { members: { put: [member("c"), member("a", "10.0.0.9")], remove: ["b"] } },
    );
    expect(merged.toChange().members).toEqual({
      put: [member("a", "10.0.0.9"), member("c")],
      remove: ["b"],
    });
  });

  it("are empty if both are", () => {
    expect(mergeChanges({}, { networks: {} }).isEmpty).toBe(true);
    expect(mergeChanges({}, { networks: { remove: ["n"] } }).isEmpty).toBe(false);
  });
});
