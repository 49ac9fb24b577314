import { type Cluster, defaultClusterSpec, type SwarmStore } from "@waggle/swarm-state";
import { beforeEach, describe, expect, it } from "vitest";
import { type RunningReconcilers, startReconcilers } from "../../src/loop/reconcilers.ts";
import { StateVersionReconciler } from "../../src/membership/state-version-reconciler.ts";
import { createFakeRaft, type FakeRaft } from "../support/fake-raft.ts";
import { createManualClock, type ManualClock, settle } from "../support/manual-clock.ts";
import { change, create, openStore } from "../support/open-store.ts";
import { idOf, managerNode } from "../support/samples.ts";

const CLUSTER = idOf("cluster");
const MANAGERS = ["m1", "m2", "m3"] as const;

let store: SwarmStore;
let raft: FakeRaft;
let clock: ManualClock;
let beforeWrite: () => Promise<undefined> | undefined;
let running: RunningReconcilers;
let versions: StateVersionReconciler;
/** Makes the next writes of the reconciler fail. */
let failures: number;

beforeEach(async () => {
  store = openStore();
  clock = createManualClock();
  raft = createFakeRaft();
  raft.voters.push(2, 3);
  failures = 0;
  await store.update((tx) =>
    tx.create<Cluster>({
      kind: "cluster",
      id: CLUSTER,
      spec: defaultClusterSpec(),
      joinSecrets: { worker: "w", manager: "m" },
    }),
  );
  await create(store, ...MANAGERS.map((id, index) => managerNode(id, index + 1)));
  beforeWrite = () => undefined;
  const update: SwarmStore["update"] = async (write) => {
    await beforeWrite();
    return failures-- > 0 ? Promise.reject(new Error("busy")) : store.update(write);
  };
  versions = new StateVersionReconciler({
    store: {
      ...store,
      update,
      view: () => store.view(),
      subscribe: (call) => store.subscribe(call),
    },
    raft,
  });
  running = startReconcilers([versions], { store, clock, logger: { warn: () => undefined } });
  await settle();
});

const swarmVersion = (): number | undefined => store.view().get("cluster", CLUSTER)?.stateVersion;
const versionOf = (id: string): number | undefined =>
  store.view().get("node", idOf(id))?.manager?.stateVersion;

async function announce(stateVersion: number, ...managers: readonly string[]): Promise<void> {
  for (const id of managers) versions.announced(idOf(id), stateVersion);
  await settle();
}

describe("the state version of a swarm", () => {
  it("rises to 20 in old data at once, whatever its managers have announced", async () => {
    expect([versionOf("m1"), swarmVersion()]).toEqual([undefined, 20]);
    await expect(versions.whileJoining(19, () => Promise.resolve())).rejects.toThrow("too old");
  });

  it("rises once every manager understands a newer one", async () => {
    await announce(21, "m1", "m3");
    expect([versionOf("m1"), versionOf("m2"), versionOf("m3")]).toEqual([21, undefined, 21]);
    expect(swarmVersion()).toBe(20);
    await announce(20, "m2");
    expect(swarmVersion()).toBe(20);
    await announce(21, "m2");
    expect(swarmVersion()).toBe(21);
  });

  it("rises to what the oldest manager understands, and never falls", async () => {
    await announce(23, "m1", "m2");
    await announce(22, "m3");
    expect(swarmVersion()).toBe(22);
    await announce(20, "m3");
    expect([versionOf("m3"), swarmVersion()]).toEqual([20, 22]);
  });

  it("rises when the last manager of an earlier release is demoted or removed", async () => {
    await announce(21, "m1", "m2");
    raft.voters.splice(raft.voters.indexOf(3), 1);
    await change(store, ["node", idOf("m3")], (node) => ({ ...node, manager: undefined }));
    await settle();
    expect(swarmVersion()).toBe(21);
  });

  it("waits for a member of the group that the state does not have yet", async () => {
    raft.learners.push(4);
    await announce(21, ...MANAGERS, "m4");
    expect(swarmVersion()).toBe(20);
    await create(store, managerNode("m4", 4));
    await settle();
    expect([versionOf("m4"), swarmVersion()]).toEqual([21, 21]);
  });

  it("is written later if the write fails, and never without leadership", async () => {
    failures = 1;
    await announce(21, ...MANAGERS);
    expect(versionOf("m1")).toBeUndefined();
    await clock.advance(1_000);
    expect(swarmVersion()).toBe(21);
    failures = 1;
    await announce(22, ...MANAGERS);
    running.stop();
    await clock.advance(1_000);
    expect([swarmVersion(), clock.timers]).toEqual([21, 0]);
  });
});

describe("the join of a manager", () => {
  it("keeps the version from rising beyond what the joiner understands", async () => {
    const joined = Promise.withResolvers<string>();
    const joining = versions.whileJoining(20, () => joined.promise);
    await announce(21, ...MANAGERS);
    expect(swarmVersion()).toBe(20);
    joined.resolve("joined");
    expect(await joining).toBe("joined");
    await settle();
    expect(swarmVersion()).toBe(21);
  });

  it("is refused when the swarm's version is newer, also while that is being written", async () => {
    const written = Promise.withResolvers<undefined>();
    beforeWrite = () => (versionOf("m1") === 21 ? written.promise : undefined);
    await announce(21, ...MANAGERS);
    let isAsked = false;
    const joining = versions.whileJoining(20, () => Promise.resolve((isAsked = true)));
    expect(swarmVersion()).toBe(20);
    written.resolve(undefined);
    await expect(joining).rejects.toMatchObject({
      name: "ControlError",
      code: "invalid-argument",
      message: expect.stringContaining("Update it to the release of the managers") as string,
    });
    expect(isAsked).toBe(false);
    expect(await versions.whileJoining(21, () => Promise.resolve("joined"))).toBe("joined");
  });
});
