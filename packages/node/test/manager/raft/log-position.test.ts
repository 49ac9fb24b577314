import { expect, it } from "vitest";
import { findLaterLog } from "../../../src/manager/raft/log-position.ts";
import { systemClock } from "../../../src/system/clock.ts";

const own = { term: 5, index: 40, unconfirmed: 0 };
const managers = [2, 3, 4].map((raftId) => ({
  nodeId: `node${raftId}`,
  raftId,
  address: `10.0.0.${raftId}:2377`,
}));

/** Returns the manager with the latest log if managers 2, 3, … give these answers. */
async function latest(...answers: unknown[]): Promise<number | undefined> {
  const call = (raftId: number): Promise<unknown> => {
    const answer = answers[raftId - 2];
    return answer === undefined ? Promise.reject(new Error("down")) : Promise.resolve(answer);
  };
  return (await findLaterLog(own, managers, { call }, systemClock))?.raftId;
}

it("finds the latest log of the managers that answer: the last term counts before the index", async () => {
  expect(await latest()).toBeUndefined();
  expect(await latest({ term: 5, index: 40 }, { term: 4, index: 90 })).toBeUndefined();
  expect(await latest({ term: 5, index: 41 })).toBe(2);
  expect(await latest({ term: 5, index: 99 }, { term: 6, index: 8 }, { term: 6, index: 9 })).toBe(
    4,
  );
  expect(await latest("no position", undefined, { term: 5, index: 41 })).toBe(4);
});
