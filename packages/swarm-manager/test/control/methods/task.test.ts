import type { SwarmStore } from "@waggle/swarm-state";
import { FORKS_MAX } from "@waggle/swarm-state/internal";
import { beforeEach, expect, test } from "vitest";
import { TASKS_PER_LIST_SLICE_MAX } from "../../../src/control/limits.ts";
import type { ControlApi, TaskSelection } from "../../../src/index.ts";
import { openControl } from "../../support/control.ts";
import { create } from "../../support/open-store.ts";
import { idOf, node, serviceSpec, task } from "../../support/samples.ts";

let store: SwarmStore;
let api: ControlApi;

beforeEach(async () => {
  ({ store, api } = openControl());
  await create(store, node("n1"));
});

async function listed(selection?: TaskSelection): Promise<string[]> {
  return (await api.listTasks(selection)).map(({ id }) => id).sort();
}

test("tasks are listed by service, and by whether they match the service's spec", async () => {
  const web = await api.createService({ spec: serviceSpec("web") });
  const db = await api.createService({ spec: serviceSpec("db") });
  const old = { ...web.spec.task, forceUpdate: 7 };
  await create(
    store,
    { ...task("w1", "n1", "running"), serviceId: web.id, spec: web.spec.task },
    { ...task("w2", "n1", "running"), serviceId: web.id, spec: old, specVersion: 0 },
    { ...task("d1", "n1", "running"), serviceId: db.id, spec: db.spec.task },
    { ...task("gone", "n1", "running"), serviceId: idOf("removed") },
  );
  const ids = (...names: string[]): string[] => names.map(idOf).sort();
  expect(await listed()).toEqual(ids("w1", "w2", "d1", "gone"));
  expect(await listed({ serviceIds: [web.id, web.id] })).toEqual(ids("w1", "w2"));
  expect(await listed({ serviceIds: [] })).toEqual([]);
  expect(await listed({ serviceIds: [idOf("removed")] })).toEqual(ids("gone"));
  expect(await listed({ upToDate: true })).toEqual(ids("w1", "d1"));
  expect(await listed({ upToDate: false })).toEqual(ids("w2", "gone"));
  expect(await listed({ serviceIds: [web.id], upToDate: true })).toEqual(ids("w1"));
});

test("a task on a node that meets the new placement is up to date", async () => {
  const spec = serviceSpec("web");
  const { placement } = spec.task;
  const onN1 = { ...placement, constraints: [`node.id==${idOf("n1")}`] };
  const elsewhere = { ...placement, constraints: [`node.id==${idOf("n2")}`] };
  for (const [name, wanted] of [["a", onN1] as const, ["b", elsewhere] as const]) {
    const service = await api.createService({
      spec: { ...spec, name, task: { ...spec.task, placement: wanted } },
    });
    await create(store, {
      ...task(`t${name}`, "n1", "running"),
      serviceId: service.id,
      spec: spec.task,
      specVersion: 0,
    });
  }
  expect(await listed({ upToDate: true })).toEqual([idOf("ta")]);
});

test("a long list yields to other work, and still shows one state", async () => {
  const ids = Array.from({ length: TASKS_PER_LIST_SLICE_MAX + 1 }, (_, n) => `t${10_000 + n}`);
  const setTimer = (_delayMs: number, call: () => void): (() => void) => {
    void store.update((tx) => tx.delete("task", idOf(ids.at(-1)!))).then(call);
    return () => undefined;
  };
  ({ store, api } = openControl({ clock: { now: () => 1, setTimer } }));
  for (let at = 0; at < ids.length; at += 500) {
    await create(store, ...ids.slice(at, at + 500).map((id) => task(id, "n1")));
  }
  expect(await listed()).toEqual(ids.map(idOf));
  expect(store.view().count("task")).toBe(ids.length - 1);
});

test("long lists leave forks for explanations, and are also read if no fork is free", async () => {
  const ids = Array.from({ length: TASKS_PER_LIST_SLICE_MAX + 1 }, (_, n) => `t${10_000 + n}`);
  const setTimer = (_delayMs: number, call: () => void): (() => void) => {
    const timer = setImmediate(call);
    return () => clearImmediate(timer);
  };
  ({ store, api } = openControl({ clock: { now: () => 1, setTimer } }));
  await create(store, node("n2"));
  for (let at = 0; at < ids.length; at += 500) {
    await create(store, ...ids.slice(at, at + 500).map((id) => task(id, "n1")));
  }
  const lists = Array.from({ length: FORKS_MAX }, () => api.listTasks());
  // The lists have begun by then, and wait for their next time slice.
  await new Promise((resolve) => setImmediate(resolve));
  await expect(api.explain({ kind: "node", id: idOf("n2") })).resolves.toBeDefined();
  for (const list of await Promise.all(lists)) expect(list).toHaveLength(ids.length);

  for (let at = 0; at < FORKS_MAX; at++) store.fork({ now: () => 1 });
  expect(await api.listTasks()).toHaveLength(ids.length);
});
