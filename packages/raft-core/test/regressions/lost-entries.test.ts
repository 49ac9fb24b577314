import { expect, test } from "vitest";
import { bootstrapState, isRaftError, nodeId } from "../../src/index.ts";
import type { Message } from "../../src/index.ts";
import { Group, bytes } from "../group/group.ts";
import { change } from "../membership/change-text.ts";

/** What a driver does with a message that no peer may send: it ends the connection. */
function isRefused(group: Group, message: Message): boolean {
  try {
    group.core(message.to).step(message);
  } catch (error) {
    if (isRaftError(error)) return true;
    throw error;
  }
  return false;
}

test("a member that lost acknowledged entries crashes neither itself nor its leader, and can be replaced (etcd-io/raft 372)", () => {
  const group = new Group([1, 2, 3]);
  const leader = group.elect(1);
  for (const text of ["a", "b", "c"]) leader.propose([bytes(text)]);
  group.settle();
  group.add(3, bootstrapState([1, 2, 3].map(nodeId)));
  let toLost = 0;
  let refused = 0;
  group.drop = (message) => {
    if (message.to !== 3) return false;
    toLost += 1;
    if (isRefused(group, message)) refused += 1;
    return true;
  };
  leader.reportUnreachable(nodeId(3));
  for (const text of ["d", "e"]) leader.propose([bytes(text)]);
  group.tick(20);
  expect(refused).toBeGreaterThan(0);
  expect(toLost).toBeLessThan(50);
  expect(group.core(3).status()).toMatchObject({ commit: 1, lastIndex: 1 });
  for (const text of ["r3", "v4"]) {
    if (text === "v4") group.add(4);
    leader.proposeConfChange(change(text));
    group.tick(2);
  }
  expect(group.texts(4)).toEqual(["a", "b", "c", "d", "e"]);
});
