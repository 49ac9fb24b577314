import type { RaftLogger } from "@waggle/raft";
import { createTestCluster, type TestCluster, type TestMember } from "@waggle/raft/testing";
import { createObjectStore, type ObjectStore } from "../../src/object-store/index.ts";
import { kinds } from "./stores.ts";

export type Store = ObjectStore<typeof kinds>;
export type Group = TestCluster<Store>;

/** Three stores on real Raft nodes, with simulated disks and a simulated network. */
export async function startGroup(
  seed: number,
  {
    skewMs = new Map<number, number>(),
    isMonotonic = true,
    earlier = new Set<number>(),
    logger = undefined as RaftLogger | undefined,
  } = {},
) {
  const group: Group = await createTestCluster({
    seed,
    logger: logger && (() => logger),
    snapshots: { intervalEntries: 40, trailingEntries: 5 },
    stateMachine: (id) => {
      const store = createObjectStore({
        kinds,
        clock: {
          now: () => group.nowMs + (skewMs.get(id) ?? 0),
          setTimer: (ms, call) => group.member(id).clock.setTimer(ms, call),
          ...(isMonotonic && { monotonicNow: () => group.nowMs }),
        },
      });
      return earlier.has(id) ? Object.assign(store, { formats: undefined }) : store;
    },
  });
  group.members.forEach(connect);
  await group.elected();
  return group;
}

export function connect({ stateMachine, node }: TestMember<Store>) {
  stateMachine.connect(node);
  return stateMachine;
}

export const followerOf = (group: Group) =>
  group.members.find((member) => member.isRunning && member !== group.leader)!;
