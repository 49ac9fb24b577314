import type { Caller, View } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import type { RevisionDetails } from "../../../src/manager/dashboard/protocol.ts";
import { visibleDetails } from "../../../src/manager/dashboard/visible-rows.ts";

const details = [
  "replicas 1 → 2",
  "variable marker",
  "variable B",
  "label marker",
  "secret key: target a → marker",
];
const revision: RevisionDetails = {
  number: 2,
  createdAtMs: 0,
  author: "ci",
  state: "failed",
  failure: { service: "shop_web", message: "task 1 failed: marker" },
  changes: [{ kind: "service", name: "shop_web", action: "update", details }],
};
const view = { get: () => ({ name: "shop" }) } as unknown as View;
const seenBy = (caller: Caller) => visibleDetails(revision, "id", { caller, view });

test("only users of a stack see the variables, labels and errors of its revisions", () => {
  expect(seenBy({ name: "ci", role: "deploy", stacks: ["shop"] })).toEqual(revision);
  for (const role of ["read", "deploy"] as const) {
    const seen = seenBy({ name: "other", role, stacks: [] });
    expect(JSON.stringify(seen)).not.toContain("marker");
    expect(seen.changes?.[0]?.details).toEqual([details[0], "variables", "labels", "secret key"]);
  }
});
