import type { NodeDescription, NodeStatus } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { createConditions } from "../../src/base/conditions.ts";
import { NodeError } from "../../src/base/errors.ts";
import { ReleaseGuard } from "../../src/manager/release-guard.ts";
import { serveRpc } from "../../src/peer/rpc/server.ts";
import { systemClock } from "../../src/system/clock.ts";
import { descriptionWith } from "../support/descriptions.ts";
import { createLocalStore, nodeDraft, nodeId } from "../support/local-store.ts";
import { createMemoryPair } from "../support/memory-pair.ts";
import { createSilentLogger } from "../support/silent-logger.ts";

const ID = nodeId(2);

/** A guard whose state has one other node. */
async function setup(
  description: NodeDescription | undefined,
  state: NodeStatus["state"] = "ready",
) {
  const store = createLocalStore();
  const status = { state, message: "", address: "" };
  await store.update((tx) => tx.create({ ...nodeDraft(2, undefined), description, status }));
  const logger = createSilentLogger();
  const conditions = createConditions(logger);
  const peers = { all: () => [{ nodeId: ID, raftId: 2, address: "10.0.0.2:2377" }] };
  const guard = new ReleaseGuard({ store, peers, conditions, logger, clock: systemClock });
  const hello = (version: string) =>
    guard.checkSession({ type: "hello", nodeId: ID, description: descriptionWith(version) });
  return { store, guard, logger, conditions, hello };
}

/** Connects to a manager that knows only these calls. */
function managerWith(answers: Readonly<Record<string, number>>) {
  return async () => {
    const { near, far } = await createMemoryPair();
    void serveRpc(far, (method) =>
      method in answers
        ? Promise.resolve(answers[method])
        : Promise.reject(new NodeError("unimplemented", "unknown call")),
    );
    return near;
  };
}

describe("a session", () => {
  test("of an old node is refused each time, and logged and stored once", async () => {
    const { store, logger, hello } = await setup(descriptionWith("0.29.0"), "down");
    expect(hello("0.29.0")).toContain("to 0.30.0 first");
    await expect
      .poll(() => store.view().get("node", ID)?.status.message)
      .toContain("to 0.30.0 first");
    const { index } = store.view();
    expect(hello("0.29.0")).toContain("to 0.30.0 first");
    await store.update(() => undefined);
    expect(store.view().index).toBe(index);
    expect(logger.texts).toHaveLength(1);
    expect(hello("0.30.0")).toBeUndefined();
  });

  test("does not change the status of a node that is not down yet", async () => {
    const { store, hello } = await setup(descriptionWith("0.29.0"));
    hello("0.29.0");
    await store.update(() => undefined);
    expect(store.view().get("node", ID)?.status.message).toBe("");
  });

  test("that is refused fails the join of a manager", async () => {
    const { guard, hello } = await setup(undefined);
    const checked = guard.checkJoiner(ID);
    hello("0.29.0");
    await expect(checked).rejects.toThrow("to 0.30.0 first");
  });

  test("of 0.30.0 lets a manager join", async () => {
    const { guard } = await setup(descriptionWith("0.30.0"));
    await expect(guard.checkJoiner(ID)).resolves.toBeUndefined();
  });
});

describe("another manager", () => {
  test.each([
    ["0.29.0", descriptionWith("0.29.0"), { getStateVersion: 20 }],
    ["0.30.0 that holds state version 19", descriptionWith("0.30.0"), { getStateVersion: 19 }],
    ["0.22.2, which is not in the state yet", undefined, { getStateVersion: 19 }],
    ["0.0.0", undefined, {}],
  ])("with %s is avoided until it runs this release", async (_, description, answers) => {
    const { guard, conditions, logger } = await setup(description);
    await expect(guard.checkManager(ID, managerWith(answers))).rejects.toThrow("to 0.30.0 first");
    await expect(guard.checkManager(ID, managerWith(answers))).rejects.toThrow("to 0.30.0 first");
    expect(guard.avoids(ID)).toBe(true);
    expect(conditions.all()).toMatchObject([{ kind: "release" }]);
    expect(logger.texts).toHaveLength(1);
    await guard.checkManager(ID, managerWith({ getPeerVersion: 1 }));
    expect(conditions.all()).toEqual([]);
  });

  test("with 0.30.0 is accepted by a manager without a state", async () => {
    const { store, guard } = await setup(undefined);
    expect(clusterOf(store.view())).toBeUndefined();
    await guard.checkManager(ID, managerWith({ getStateVersion: 20 }));
  });

  test("that does not answer is neither accepted nor reported", async () => {
    const { guard, conditions } = await setup(descriptionWith("0.29.0"));
    const dial = () => Promise.reject(new Error("down"));
    await expect(guard.checkManager(ID, dial)).rejects.toThrow("down");
    expect(conditions.all()).toEqual([]);
  });
});
