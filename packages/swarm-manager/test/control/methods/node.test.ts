import type { SwarmStore } from "@waggle/swarm-state";
import { beforeEach, describe, expect, test } from "vitest";
import type { ControlApi } from "../../../src/index.ts";
import { openControl, refused, rejection } from "../../support/control.ts";
import { change, create } from "../../support/open-store.ts";
import { description, idOf, managerNode, node, task } from "../../support/samples.ts";

let store: SwarmStore;
let api: ControlApi;
let removable: boolean;

beforeEach(() => {
  removable = true;
  ({ store, api } = openControl({ membership: { canRemoveManager: () => removable } }));
});

describe("nodes", () => {
  const demote = async (id: string): Promise<string | undefined> => {
    const { node: found } = await api.getNode(idOf(id));
    const spec = { ...found.spec, role: "worker" as const };
    const call = api.updateNode({ id: found.id, version: found.version, spec });
    return call.then(
      () => undefined,
      (error: unknown) => (error as Error).message,
    );
  };

  test("are demoted only if the group keeps its quorum", async () => {
    await create(store, managerNode("m1", 1));
    expect(await demote("m1")).toBe("attempting to demote the last manager of the swarm");
    await create(store, managerNode("m2", 2), { ...managerNode("m3", 3), manager: undefined });
    expect(await demote("m3")).toBe("can't find manager in raft memberlist");
    removable = false;
    expect(await demote("m2")).toBe(
      "can't remove member from the raft: this would result in a loss of quorum",
    );
    removable = true;
    expect(await demote("m2")).toBeUndefined();
    expect((await api.getNode(idOf("m2"))).node.spec.role).toBe("worker");
  });

  test("are not promoted without certificates, but a pending demotion can be undone", async () => {
    await create(store, managerNode("m1", 1), managerNode("m2", 2), node("n1"));
    const promote = async (id: string): Promise<unknown> => {
      const { node: found } = await api.getNode(idOf(id));
      const spec = { ...found.spec, role: "manager" as const };
      return api.updateNode({ id: found.id, version: found.version, spec });
    };
    expect(await refused(promote("n1"))).toMatch(
      /^failed-precondition: Promoting a worker needs certificates/,
    );
    await demote("m2");
    await promote("m2");
    expect((await api.getNode(idOf("m2"))).node.spec.role).toBe("manager");
  });

  test("can be updated with the version of the present spec, even after reports of their agents", async () => {
    await create(store, node("n1"));
    const { node: seen } = await api.getNode(idOf("n1"));
    await change(store, ["node", seen.id], (n) => ({ ...n, description: description("renamed") }));
    const update = (availability: "pause" | "drain") =>
      api.updateNode({
        id: seen.id,
        version: seen.version,
        spec: { ...seen.spec, availability },
      });
    expect((await update("drain")).spec.availability).toBe("drain");
    expect(await refused(update("pause"))).toBe("out-of-sequence: update out of sequence");
  });

  test("are removed only when nothing depends on them", async () => {
    await create(store, managerNode("m1", 1), node("n1"), task("t1", "n1", "running"));
    await create(store, task("t2", "n1", "failed"));
    const remove = (id: string, force: boolean) => api.removeNode({ id: idOf(id), force });
    expect(await refused(remove("m1", true))).toBe(
      `failed-precondition: node ${idOf("m1")} is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal`,
    );
    expect(await refused(remove("n1", false))).toBe(
      `failed-precondition: node ${idOf("n1")} is not down and can't be removed`,
    );
    await remove("n1", true);
    expect((await rejection(api.getNode(idOf("n1")))).code).toBe("not-found");
  });

  test("are removed if their join as a manager was interrupted", async () => {
    const joined = new Set([idOf("m2")]);
    const membership = { canRemoveManager: () => true, isMember: (id: string) => joined.has(id) };
    const { store: state, api: control } = openControl({ membership });
    const joining = (id: string) => ({
      ...node(id),
      spec: { ...node(id).spec, role: "manager" as const },
    });
    await create(state, managerNode("m1", 1), joining("m2"), joining("m3"));
    const remove = (id: string) => control.removeNode({ id: idOf(id), force: true });
    expect((await rejection(remove("m2"))).code).toBe("failed-precondition");
    await remove("m3");
    expect((await rejection(control.getNode(idOf("m3")))).code).toBe("not-found");
  });

  test("are removed however many tasks they have", async () => {
    await create(store, node("n1"));
    const large = "x".repeat(100_000);
    for (let at = 0; at < 20; at++) {
      const small = task(`t${at}x`, "n1", "running");
      await create(store, { ...small, service: { name: "web", labels: { large } } });
    }
    await api.removeNode({ id: idOf("n1"), force: true });
    expect((await rejection(api.getNode(idOf("n1")))).code).toBe("not-found");
  });
});
