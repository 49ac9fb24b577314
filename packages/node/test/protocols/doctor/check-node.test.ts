import { expect, it } from "vitest";
import { checkNode } from "../../../src/protocols/doctor/check-node.ts";
import type { CheckedNode } from "../../../src/protocols/doctor/checked-node.ts";

it("only warns of a missing conntrack, because the networks work without it", async () => {
  const facts = { hasConntrack: false, portProblems: [], unreadable: [] };
  const node = { name: "a", facts, networks: [], node: { status: {} } } as unknown as CheckedNode;
  expect(await checkNode(node, { networks: [], encryptsAll: false }, undefined)).toMatchObject([
    { check: "conntrack", level: "warning" },
  ]);
});

it.each([undefined, { reason: "Off.", isExpected: true }])(
  "warns of what a node could not read (no overlay: %j)",
  async (noOverlay) => {
    const unreadable = [{ what: "the firewall", cause: "nft: broken" }];
    const facts = { noOverlay, hasConntrack: true, portProblems: [], unreadable };
    const node = { name: "a", facts, networks: [], node: { status: {} } } as unknown as CheckedNode;
    const findings = await checkNode(node, { networks: [], encryptsAll: false }, undefined);
    expect(findings.at(-1)).toMatchObject({ check: "unreadable", level: "warning", subject: "a" });
    expect(findings.at(-1)?.message).toContain("the firewall could not be read (nft: broken)");
  },
);
