import { nodeId } from "@waggle/raft-core";
import { expect, it } from "vitest";
import { EMPTY_RECORD, mergeMembers } from "../../src/identity/record.ts";
import { encodeJson } from "../../src/internal/json.ts";
import { FORMER_MEMBERS_MAX } from "../../src/limits.ts";
import { decodeHello, encodeHello } from "../../src/network/frames.ts";
import { decodeReport, unwrapReport, wrapReport } from "../../src/network/report.ts";

const ends = { from: nodeId(2), to: nodeId(1) };
const mark = { term: 2, index: 7, hasGroupId: true };
const record = { groupId: "a", founders: [1, 2], marks: { 2: mark }, removed: { 3: 5 } };
const report = {
  term: 2,
  isLeader: true,
  isPersistent: true,
  record,
  membersAt: { index: 5, term: 2 },
};

it("travels in a message", () => {
  const message = wrapReport(ends, encodeJson(report));
  expect(unwrapReport(message)).toEqual(report);
});

it.each([
  { term: "2" },
  { membersAt: { index: -1, term: 2 } },
  { record: null },
  { record: { ...record, marks: { 2: null } } },
  { record: { ...record, proposal: {} } },
])("is refused with %j", (change) => {
  expect(() => decodeReport(encodeJson({ ...report, ...change }))).toThrow("invalid report");
});

it("forgets the oldest removed members, also if a peer still has them", () => {
  const oldest = { marks: { 1: mark }, removed: { 1: 1 } };
  const ids = Array.from({ length: FORMER_MEMBERS_MAX }, (_, at) => at + 2);
  const full = { ...EMPTY_RECORD, removed: Object.fromEntries(ids.map((id) => [id, id])) };
  expect(mergeMembers(full, oldest)).toEqual(full);
});

it("is replaced by the group id in the hello frame of other protocols", () => {
  const hello = { ...ends, groupId: "a" };
  expect(decodeHello(encodeHello(hello))).toEqual(hello);
});
