import type { DataRow, NodeRow, Risks } from "@waggle/node/dashboard";
import { expect, test } from "vitest";
import { managerRiskOf, survivorOf } from "../../../dashboard/src/data/loss.ts";

const risks: Risks = { data: [], isPartial: false, lastBackup: { atMs: 90, withVolumesAtMs: 50 } };
const copied = (copy: object) => ({ standby: { copy } }) as Partial<DataRow>;

test.each<[string, Partial<DataRow>, number | undefined]>([
  ["a volume", {}, 50],
  ["a volume with a copy", copied({ atMs: 70 }), 70],
  ["a volume with an old copy", copied({ atMs: 20 }), 50],
  ["a volume with a damaged copy", copied({ atMs: 70, isDamaged: true }), 50],
  ["a volume that is newer than the backup", { createdAtMs: 60 }, undefined],
  ["a host path", { kind: "path" }, undefined],
])("what survives of %s", (_, more, atMs) => {
  const row: DataRow = { name: "data", nodeId: "a", kind: "volume", createdAtMs: 10, ...more };
  expect(survivorOf(row, risks)?.atMs).toBe(atMs);
});

test("a checked off-site backup counts before a newer file, unless it excludes the volume", () => {
  const row: DataRow = { name: "data", nodeId: "a", kind: "volume", createdAtMs: 10 };
  const withOffsite = { ...risks, offsite: { checkedAtMs: 40 } };
  expect(survivorOf(row, withOffsite)?.atMs).toBe(40);
  expect(survivorOf({ ...row, kind: "excluded" }, withOffsite)).toBeUndefined();
});

test("a manager is a risk if the others have no quorum", () => {
  const riskOfFirst = (...states: string[]) => {
    const managers = states.map(
      (state, at) => ({ id: `${at}`, state, isManager: true }) as NodeRow,
    );
    return managerRiskOf(managers[0]!, managers);
  };
  expect(riskOfFirst("ready")).toContain("only manager");
  expect(riskOfFirst("ready", "ready", "ready")).toBeUndefined();
  expect(riskOfFirst("ready", "ready", "down")).toContain("no quorum");
});
