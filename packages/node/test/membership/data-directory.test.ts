import { expect, test } from "vitest";
import type { Identity } from "../../src/base/identity/identity.ts";
import { hadLog } from "../../src/member-files.ts";
import { credentialsOf } from "../support/test-authority.ts";

const self = { nodeId: "n".repeat(25), raftId: 2, address: "10.0.0.2:2377" };
const other = { nodeId: "m".repeat(25), raftId: 1, address: "10.0.0.1:2377" };
const MEMBER: Identity = {
  version: 2,
  nodeId: self.nodeId,
  manager: { raftId: self.raftId },
  credentials: credentialsOf("manager"),
  listenAddress: self.address,
  advertiseAddress: self.address,
  managers: [other, self],
};

test.each<[string, Partial<Identity>, boolean]>([
  ["a member", {}, true],
  ["a member with the shared key", { credentials: undefined, nodeKey: new Uint8Array(32) }, true],
  ["a crash during init", { credentials: undefined, managers: [self] }, false],
  ["a crash during a join or promotion", { managers: [other] }, false],
  ["a crash during a rejoin", { manager: { raftId: 3 } }, false],
])("the identity shows whether a log must exist: %s", (_what, change, expected) => {
  expect(hadLog({ ...MEMBER, ...change })).toBe(expected);
});
