import type { NodeJson } from "@waggle/client";
import { describe, expect, it } from "vitest";
import { managerColumn } from "../../../src/cli/commands/node.ts";
import { raftLine } from "../../../src/cli/commands/swarm.ts";

describe("the Raft state of a manager", () => {
  it("is one line in `info`", () => {
    const raft = {
      Role: "leader",
      Term: 7,
      Voters: 3,
      Learners: 0,
      ElectionTimeoutMs: 500,
      HeartbeatMs: 50,
      PreVote: true,
      CheckQuorum: true,
    };
    expect(raftLine(raft)).toBe("leader, term 7; 3 voters; pre-vote on, quorum check on");
    expect(raftLine({ ...raft, Role: "follower", Learners: 1, PreVote: false })).toBe(
      "follower, term 7; 3 voters, 1 learner; pre-vote off, quorum check on",
    );
  });

  it("is shown in the list of nodes", () => {
    const node = { ID: "n" } as NodeJson;
    expect(managerColumn(node)).toBe("");
    const shown = (status: { Leader?: boolean; Learner?: boolean }): string =>
      managerColumn({ ...node, ManagerStatus: { Reachability: "reachable", Addr: "", ...status } });
    expect(shown({})).toBe("reachable");
    expect(shown({ Leader: true })).toBe("leader");
    expect(shown({ Learner: true })).toBe("reachable, learner");
  });
});
