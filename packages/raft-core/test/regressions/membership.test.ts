import { expect, test } from "vitest";
import { Group, bytes } from "../group/group.ts";
import { change } from "../membership/change-text.ts";

test("a membership change that the next leader overwrites never takes effect (hashicorp/raft)", () => {
  const group = new Group([1, 2, 3], { preVote: false, checkQuorum: false });
  group.elect(1);
  group.cut(1).core(1).proposeConfChange(change("r3"));
  group.settle();
  expect(group.terms(1)).toEqual([1, 2, 2]);
  const next = group.elect(2);
  next.propose([bytes("x")]);
  group.settle();
  group.cut().tick(2);
  expect(group.terms(1)).toEqual(group.terms(2));
  for (const core of [group.core(1), group.restart(1).core]) {
    expect(core.status().confState.voters).toEqual([1, 2, 3]);
  }
  next.proposeConfChange(change("v4"));
  group.settle();
  expect(group.core(1).status().confState.voters).toEqual([1, 2, 3, 4]);
});
