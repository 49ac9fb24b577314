import type { StackDataJson, StackPlanJson } from "@waggle/client";
import { expect, test } from "vitest";
import { renderData, renderPlan } from "../../src/deploy/plan.ts";

const rows: StackDataJson = {
  Kind: "volume",
  Name: "rows",
  Services: ["db"],
  Pinned: true,
  Node: { ID: "id1", Hostname: "host1" },
  OtherNodes: [],
  StartsEmpty: true,
};

test.each<[Partial<StackDataJson>, number | undefined, string]>([
  [{}, undefined, "on host1, starts empty"],
  [{ Forecast: true }, undefined, "probably on host1, starts empty"],
  [{ Forecast: true }, 6, "on host1, filled from ./rows, 1 kB"],
  [
    { StartsEmpty: false, Bytes: 5_000, OtherNodes: ["host2"] },
    undefined,
    "on host1, 5 kB, not used: the copy on host2",
  ],
  [{ Pinned: false, Node: undefined }, undefined, "each node has its own, starts empty"],
])("a place with %o and a fill of %s bytes is shown as: %s", (place, bytes, facts) => {
  const folder = { name: "rows", path: "/rows", shown: "./rows", isNew: true, isFilled: true };
  const fills = bytes === undefined ? [] : [{ folder, node: rows.Node!, bytes }];
  const folders = { fills };
  const plan = { Data: [{ ...rows, ...place }] } as unknown as StackPlanJson;
  expect(renderData(plan, folders)).toBe(`Data:\n  volume rows (db): ${facts}\n`);
});

test.each([
  ["db", true],
  ["web", false],
])("a change of %s shows the volume and the cluster of db: %s", (Name, isShown) => {
  const plan: StackPlanJson = {
    Version: 1,
    Warnings: [],
    Changes: [{ Kind: "service", Name, Action: "update", Details: [], Restarts: 0 }],
    Data: [{ ...rows, StartsEmpty: false }],
    Clusters: [{ Services: ["db"], Size: 3 }],
  };
  expect(renderData(plan, { fills: [] }).includes("rows")).toBe(isShown);
  expect(renderPlan("shop", plan).includes("cluster")).toBe(isShown);
});

test("advice for several services stands once, and a terminal merges equal changes", () => {
  const change = (Name: string, detail: string) => ({
    ...{ Action: "update", Kind: "service", Name, Details: [detail], Restarts: 1 },
    Outage: { Cause: "order", HoldMs: 0 },
  });
  const Changes = [change("a", "one"), change("b", "two"), change("c", "one")];
  const plan = { Changes } as unknown as StackPlanJson;
  expect(renderPlan("shop", plan).match(/update service \w \(|start-first/g)).toHaveLength(4);
  expect(renderPlan("shop", plan, undefined, true).split("\n")).toEqual([
    "Plan for the stack shop:",
    "  ~ update service a, c (restarts 2 tasks)",
    "      one",
    "      unavailable while it restarts (its update order is stop-first)",
    "  ~ update service b (restarts 1 task)",
    "      two",
    "      unavailable while it restarts (its update order is stop-first)",
    "  to keep a, b, c available, set `deploy.update_config.order: start-first`",
    "3 changes; 3 tasks restart.",
    "",
  ]);
});
