import type { RaftNode, StateMachine } from "@waggle/raft";
import { createSwarmStore, type SwarmStore } from "@waggle/swarm-state";
import { createStoreStateMachine } from "../../src/roles/raft/state-machine.ts";
import { systemClock } from "../../src/system/clock.ts";

/** The store of one process of a manager, as the state machine of its Raft member. */
export interface StoreMachine extends StateMachine {
  readonly store: SwarmStore;
  /** Connects the store to the member, once that has started. */
  connect(raft: Pick<RaftNode, "propose">): void;
}

export function createStoreMachine(now: () => number): StoreMachine {
  let raft: Pick<RaftNode, "propose"> | undefined;
  const store = createSwarmStore({
    proposer: { propose: async (data) => (await raft!.propose(data)).index },
    now,
  });
  return {
    ...createStoreStateMachine(store, systemClock),
    store,
    connect: (node) => {
      raft = node;
    },
  };
}
