import { expect, test } from "vitest";
import { Single, entry } from "../paper/single.ts";
import { stored } from "../paper/stored.ts";

test("the stored commit index never decreases to the end of the applied page (etcd-io/raft 8ecce32)", () => {
  const terms = Array.from({ length: 5 }, () => 1);
  const initial = stored(terms, { commit: 5 });
  const single = new Single([], { initial, maxCommittedBytesPerReady: 1 });
  single.from(2, "append", { index: 5, logTerm: 1, entries: [entry(6, 1)], commit: 6 });
  const pages = single.readies.map(({ committedEntries }) =>
    committedEntries.map((one) => one.index),
  );
  expect(pages.filter((page) => page.length > 0)).toEqual([[2], [3], [4], [5], [6]]);
  const written = single.readies.flatMap(({ hardState }) => hardState?.commit ?? []);
  expect(written).toEqual([6]);
});

test("new entries require a sync although term and vote are unchanged (tikv/raft-rs 2f5d963)", () => {
  const single = new Single().from(2, "append", { index: 1, logTerm: 1, entries: [entry(2, 1)] });
  expect(single.readies.at(-1)).toMatchObject({ hardState: undefined, mustSync: true });
});
