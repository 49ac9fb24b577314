import { describe, expect, it } from "vitest";
import type { JoinRequest, RaftPort } from "../../src/index.ts";
import { createPeerDirectory } from "../../src/membership/peer-directory.ts";
import { createJoinService } from "../../src/membership/join-service.ts";
import { createFakeRaft } from "../support/fake-raft.ts";
import { createManualClock } from "../support/manual-clock.ts";
import { openStore } from "../support/open-store.ts";
import { createIds, idOf } from "../support/samples.ts";

const RAFT_ID = 77;

interface Setup {
  readonly leader?: number;
  readonly raft?: Partial<RaftPort>;
  readonly reachable?: boolean;
}

function setup({ leader = 1, raft: change = {}, reachable = true }: Setup = {}) {
  const store = openStore();
  const raft = createFakeRaft(change);
  raft.leader = leader;
  const known = [1, 2].map((raftId) => ({
    nodeId: idOf(`m${raftId}`),
    raftId,
    address: `h:${raftId}`,
  }));
  /** The state versions of managers that joined. */
  const joined: number[] = [];
  const joins = createJoinService({
    raft,
    store,
    peers: createPeerDirectory({ store, known }),
    versions: {
      whileJoining: (stateVersion, join) => {
        joined.push(stateVersion);
        return join();
      },
    },
    channels: {
      probe: () =>
        reachable ? Promise.resolve() : Promise.reject(new TypeError("connection refused")),
    },
    newId: createIds(),
    newRaftId: () => RAFT_ID,
    clock: createManualClock(),
    logger: { warn: () => undefined },
  });
  return { store, raft, joins, joined };
}

const request = (role: JoinRequest["role"]): JoinRequest => ({
  role,
  availability: "active",
  hostname: "machine",
  address: "10.0.0.9:2377",
});

const failure = (fields: object) => () =>
  Promise.reject(Object.assign(new Error("no quorum"), fields));

describe("the service for machines that join", () => {
  it("works on the leader, and knows its address elsewhere", () => {
    expect(setup().joins.leaderElsewhere()).toBeUndefined();
    expect(setup({ leader: 2 }).joins.leaderElsewhere()).toBe("h:2");
    expect(() => setup({ leader: 9 }).joins.leaderElsewhere()).toThrow(
      expect.objectContaining({ code: "unavailable" }) as Error,
    );
  });

  it("registers a worker, which cannot become a member of the group", async () => {
    const { joins, store, raft } = setup();
    const joiner = await joins.register(request("worker"));
    expect(joiner.raftId).toBeUndefined();
    expect(store.view().get("node", joiner.nodeId)?.spec.role).toBe("worker");
    await expect(joins.activate(joiner)).rejects.toMatchObject({ code: "invalid-argument" });
    expect(raft.calls).toEqual([]);
  });

  it("removes a manager from the group if its node was removed meanwhile", async () => {
    const { joins, store, raft } = setup();
    const joiner = await joins.register(request("manager"));
    await store.update((tx) => tx.delete("node", joiner.nodeId));
    await expect(joins.activate(joiner)).rejects.toMatchObject({ code: "not-found" });
    expect(raft.calls).toEqual([`add ${RAFT_ID}`, `remove ${RAFT_ID}`]);
  });

  it("makes a manager a voter, and writes that to the state with its state version", async () => {
    const { joins, store, raft, joined } = setup();
    const joiner = await joins.register({ ...request("manager"), stateVersion: 2 });
    expect(await joins.activate(joiner)).toBe("member");
    expect(raft.voters).toEqual([1, RAFT_ID]);
    expect(store.view().get("node", joiner.nodeId)?.manager).toEqual({
      raftId: RAFT_ID,
      address: "10.0.0.9:2377",
      stateVersion: 2,
    });
    expect(joined).toEqual([2, 2]);
  });

  it("treats a manager without a state version as one of the first release", async () => {
    const { joins, joined } = setup();
    await joins.activate(await joins.register(request("manager")));
    await joins.register(request("worker"));
    expect(joined).toEqual([1, 1]);
  });

  it("admits a manager that has not caught up; the leader promotes it later", async () => {
    const { joins, store, raft } = setup({
      raft: { promoteMember: failure({ code: "not-caught-up" }) },
    });
    const joiner = await joins.register(request("manager"));
    expect(await joins.activate(joiner)).toBe("member");
    expect(raft.learners).toEqual([RAFT_ID]);
    expect(store.view().get("node", joiner.nodeId)?.manager).toBeDefined();
  });

  it("adds no manager that the others cannot reach", async () => {
    const { joins, raft } = setup({ reachable: false });
    const joiner = await joins.register(request("manager"));
    await expect(joins.activate(joiner)).rejects.toMatchObject({
      code: "invalid-argument",
      message: expect.stringContaining("--advertise-addr") as string,
    });
    expect(raft.calls).toEqual([]);
  });

  it("does not refuse a member if its membership could not be written to the state", async () => {
    const { joins, store } = setup();
    const joiner = await joins.register(request("manager"));
    store.stopLeading();
    expect(await joins.activate(joiner)).toBe("member");
  });

  it("distinguishes a refusal of the group from an unknown outcome", async () => {
    const lost = setup({ raft: { addLearner: failure({ outcome: "unknown" }) } });
    const joiner = await lost.joins.register(request("manager"));
    expect(await lost.joins.activate(joiner)).toBe("unknown");
    const refusing = setup({ raft: { addLearner: failure({ outcome: "refused" }) } });
    const other = await refusing.joins.register(request("manager"));
    await expect(refusing.joins.activate(other)).rejects.toThrow("no quorum");
  });

  it("withdraws a registration, but not that of a member", async () => {
    const { joins, store } = setup();
    const worker = await joins.register(request("worker"));
    await joins.withdraw(worker);
    expect(store.view().get("node", worker.nodeId)).toBeUndefined();
    const manager = await joins.register(request("manager"));
    await joins.activate(manager);
    await joins.withdraw(manager);
    expect(store.view().get("node", manager.nodeId)).toBeDefined();
  });
});
