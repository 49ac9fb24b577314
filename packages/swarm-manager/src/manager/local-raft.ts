import { ControlError } from "../errors.ts";
import type { RaftPort } from "../ports/raft.ts";

/**
 * A Raft group with one member and no log, which is always the leader. For tests and examples, with
 * a store on `createLocalProposer`. Members cannot be added.
 */
export function createLocalRaft(raftId = 1): RaftPort {
  const refuse = (): Promise<never> =>
    Promise.reject(
      new ControlError("unimplemented", "a local Raft group cannot have other members"),
    );
  return {
    status: () => ({
      id: raftId,
      leader: raftId,
      core: { role: "leader", confState: { voters: [raftId], learners: [] }, peers: [] },
    }),
    read: () => Promise.resolve(),
    addLearner: refuse,
    promoteMember: refuse,
    removeMember: refuse,
    transferLeadership: refuse,
    subscribe: (listener) => {
      let isSubscribed = true;
      queueMicrotask(() => {
        if (isSubscribed) listener({ type: "leading" });
      });
      return () => {
        isSubscribed = false;
      };
    },
    stop: () => Promise.resolve(),
  };
}
