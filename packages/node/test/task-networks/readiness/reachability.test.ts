import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkMember } from "@waggle/swarm-state";
import { createRandom } from "@waggle/simkit";
import { expect, test } from "vitest";
import { MemberIndex } from "../../../src/task-networks/member-index.ts";
import { Reachability } from "../../../src/task-networks/readiness/reachability.ts";

/** A node's view of gossip and of the members of its networks, and what it derives from them. */
function setup() {
  const dead = new Set<string>();
  const members = new Map<string, NetworkMember>();
  const lost = new Set<string>();
  const mark = (key: string, isLost: boolean): void => {
    expect(lost.has(key)).toBe(!isLost);
    if (isLost) lost.add(key);
    else lost.delete(key);
  };
  const index = new MemberIndex();
  const reachability = new Reachability({
    members: index,
    isLost: (id) => dead.has(id),
    onNode: mark,
    onHost: mark,
  });
  const update = (fields: NetworkUpdate): void => reachability.update(index.apply(fields));
  return {
    lost: () => [...lost].sort(),
    gossip: (nodeId: string, state: "alive" | "dead") => {
      if (state === "dead") dead.add(nodeId);
      else dead.delete(nodeId);
      reachability.nodeChanged(nodeId);
    },
    put: (id: string, nodeId: string, host: string) => {
      const rest = { addresses: [], serviceId: "", names: [], ready: true };
      const member: NetworkMember = { kind: "member", id, nodeId, host, ...rest };
      members.set(id, member);
      update({ complete: false, changed: [member], removed: [] });
    },
    remove: (id: string, by: "change" | "complete set") => {
      members.delete(id);
      if (by === "change") {
        update({ complete: false, changed: [], removed: [`member/${id}`] });
      } else update({ complete: true, changed: [...members.values()], removed: [] });
    },
  };
}

type View = ReturnType<typeof setup>;

/** The events of each list keep their order. The lists are mixed in any order. */
const HISTORIES: Record<string, { events: (view: View) => (() => void)[][]; lost: string[] }> = {
  "a node leaves, and joins again with its address": {
    events: ({ gossip, put, remove }) => [
      [() => put("old", "old", "A"), () => put("t", "old", "A"), () => remove("t", "change")],
      [() => gossip("old", "alive"), () => gossip("old", "dead")],
      [() => put("new", "new", "A")],
      [() => gossip("new", "alive")],
    ],
    lost: ["old"],
  },
  "a dead node is removed": {
    events: ({ gossip, put, remove }) => [
      [() => put("n", "n", "A"), () => remove("n", "complete set")],
      [() => put("m", "m", "B"), () => remove("m", "change")],
      [() => gossip("n", "dead")],
      [() => gossip("m", "dead")],
    ],
    lost: [],
  },
  "a node fails, and returns at another address": {
    events: ({ gossip, put }) => [
      [() => put("n", "n", "A"), () => put("n", "n", "B")],
      [() => put("t", "n", "A"), () => put("t", "n", "B")],
      [() => gossip("n", "dead"), () => gossip("n", "alive")],
    ],
    lost: [],
  },
  "two nodes exchange their addresses, and one fails": {
    events: ({ gossip, put, remove }) => [
      [() => put("n", "n", "A"), () => put("n", "n", "B")],
      [() => put("m", "m", "B"), () => put("m", "m", "A")],
      [() => gossip("n", "dead")],
      [() => gossip("m", "dead"), () => gossip("m", "alive")],
      [() => remove("other", "complete set")],
    ],
    lost: ["B", "n"],
  },
};

test.each(Object.entries(HISTORIES))("in any order of events: %s", (_, { events, lost }) => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = createRandom(seed);
    const view = setup();
    for (let lists = events(view); lists.length > 0;) {
      lists[Math.floor(random.next() * lists.length)]?.shift()?.();
      lists = lists.filter((list) => list.length > 0);
    }
    expect({ seed, lost: view.lost() }).toEqual({ seed, lost });
  }
});
