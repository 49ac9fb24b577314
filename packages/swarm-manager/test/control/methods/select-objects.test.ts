import type { Config, Labels, Network, Node, Task } from "@waggle/swarm-state";
import { shownDesiredState, STACK_LABEL, taskName } from "@waggle/swarm-state/internal";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { Table } from "../../../../swarm-state/src/core/table.ts";
import type { Page } from "../../../src/index.ts";
import { makeNetwork, makeNode } from "../../planner/fixtures.ts";
import { openControl } from "../../support/control.ts";
import { idOf, node, task } from "../../support/samples.ts";

const word = fc.string({ unit: fc.constantFrom("a", "b"), maxLength: 3 });
const name = fc.string({ unit: fc.constantFrom("a", "b", "B"), maxLength: 3 });
const labels = fc.dictionary(fc.constantFrom("a", "b", "a=b"), fc.constantFrom("", "b", "b=b"));
const some = (text: fc.Arbitrary<string>) =>
  fc.option(fc.array(text, { maxLength: 3 }), { nil: undefined, freq: 2 });
const selection = fc.record({
  idPrefixes: some(fc.oneof(word, word.map(idOf))),
  namePrefixes: some(name),
  labels: some(fc.constantFrom("a", "b", "a=", "a=b", "a=b=b", "toString")),
});

test("a selection returns what filtering the whole list returns", async () => {
  const writes = fc.array(fc.record({ id: word.map(idOf), name, labels }), { maxLength: 20 });
  await fc.assert(
    fc.property(writes, fc.array(selection), async (written, selections) => {
      const { store, api } = openControl();
      for (const [at, { id, ...fields }] of written.entries()) {
        await store.update((tx) => {
          const spec = { name: `${fields.name}${at}`, labels: { ...fields.labels }, data: "" };
          const before = tx.get("config", id);
          if (before === undefined) tx.create<Config>({ kind: "config", id, spec });
          else tx.update({ ...before, spec });
        });
      }
      const all = await api.listConfigs();
      for (const wanted of selections) {
        const expected = all.filter(({ id, spec }) => {
          const own = ["a", "b"]
            .filter((key) => key in spec.labels)
            .flatMap((key) => [key, `${key}=${spec.labels[key]}`]);
          return (
            (wanted.idPrefixes ?? [""]).some((prefix) => id.startsWith(prefix)) &&
            (wanted.namePrefixes ?? [""]).some((prefix) => spec.name.startsWith(prefix)) &&
            (wanted.labels ?? []).every((label) => own.includes(label))
          );
        });
        expect(await api.listConfigs(wanted)).toEqual(expected);
      }
    }),
  );
});

const starts = (text: string, prefixes: readonly string[] = [""]): boolean =>
  prefixes.some((prefix) => text.startsWith(prefix));
const has = (own: Labels, wanted: readonly string[] = []): boolean =>
  wanted.every((label) =>
    ["a", "b"].some((key) => key in own && [key, `${key}=${own[key]}`].includes(label)),
  );
const idsOf = (objects: readonly { readonly id: string }[]): string[] =>
  objects.map(({ id }) => id);
/** Leaves out most filters, so that something matches. */
const rare = <T>(values: fc.Arbitrary<T>) =>
  fc.oneof(
    fc.constant(undefined),
    fc.constant(undefined),
    fc.array(values, { minLength: 1, maxLength: 2 }),
  );
const label = fc.constantFrom("a", "b", "a=", "a=b", "a=b=b");

/** Checks the whole list, and the same in pages. */
async function expectList(
  list: (page: Page) => Promise<string[]>,
  expected: readonly string[],
  limit: number,
): Promise<void> {
  expect((await list({})).sort()).toEqual(expected);
  for (let at = 0; at <= expected.length; at += limit) {
    expect(await list({ limit, after: expected[at - 1] })).toEqual(expected.slice(at, at + limit));
  }
}

test("tasks are selected and divided into pages as in a plain list", async () => {
  const place = fc.constantFrom(idOf("a"), idOf("b"), idOf("c"));
  const write = fc.record({
    id: word.map(idOf),
    serviceId: place,
    nodeId: place,
    service: fc.record({ name, labels: labels.map((own) => ({ ...own })) }),
    desiredState: fc.constantFrom("running", "shutdown", undefined),
    jobIteration: fc.constantFrom(undefined, 1),
  });
  const filters = fc.record({
    idPrefixes: rare(word),
    namePrefixes: rare(
      fc.oneof(
        name,
        name.map((text) => `${text}.1`),
      ),
    ),
    labels: rare(label),
    serviceIds: rare(place),
    nodeIds: rare(place),
    desiredStates: rare(fc.constantFrom("running", "shutdown", "complete")),
  });
  const property = fc.property(
    fc.array(write, { minLength: 15, maxLength: 30 }),
    fc.array(fc.tuple(filters, fc.integer({ min: 1, max: 4 })), { minLength: 10 }),
    async (written, requests) => {
      const { store, api } = openControl();
      for (const { id, desiredState, ...fields } of written) {
        await store.update((tx) => {
          const before = tx.get("task", id);
          if (desiredState === undefined) {
            if (before !== undefined) tx.delete("task", id);
          } else if (before !== undefined) {
            tx.update({ ...before, desiredState, service: fields.service });
          } else tx.create<Task>({ ...task("t", "n"), ...fields, id, slot: 1, desiredState });
        });
      }
      for (const [{ serviceIds, nodeIds, ...wanted }, limit] of requests) {
        const expected = [...store.view().list("task")].filter(
          (each) =>
            starts(each.id, wanted.idPrefixes) &&
            starts(taskName(each), wanted.namePrefixes) &&
            has(each.service.labels, wanted.labels) &&
            serviceIds?.includes(each.serviceId) !== false &&
            nodeIds?.includes(each.nodeId) !== false &&
            wanted.desiredStates?.some((state) => state === shownDesiredState(each)) !== false,
        );
        const all = { ...wanted, ...(serviceIds && { serviceIds }), ...(nodeIds && { nodeIds }) };
        const list = (page: Page) => api.listTasks({ ...all, ...page }).then(idsOf);
        await expectList(list, idsOf(expected), limit);
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test("nodes are selected and divided into pages as in a plain list", async () => {
  const role = fc.constantFrom("worker", "manager");
  const write = fc.record({
    id: word.map(idOf),
    hostname: name,
    role,
    own: labels,
    engine: labels,
  });
  const filters = fc.record({
    idPrefixes: rare(word),
    namePrefixes: rare(name),
    labels: rare(label),
    engineLabels: rare(label),
    roles: rare(role),
  });
  const property = fc.property(
    fc.array(write, { minLength: 15, maxLength: 30 }),
    fc.array(fc.tuple(filters, fc.integer({ min: 1, max: 4 })), { minLength: 10 }),
    async (written, requests) => {
      const { store, api } = openControl();
      const sample = makeNode("n").description!;
      for (const { id, hostname, own, engine, ...fields } of written) {
        await store.update((tx) => {
          const spec = { ...node("n").spec, ...fields, labels: { ...own } };
          const description = {
            ...sample,
            hostname,
            engine: { ...sample.engine, labels: { ...engine } },
          };
          const before = tx.get("node", id);
          if (before !== undefined) tx.update({ ...before, spec, description });
          else tx.create<Node>({ ...node("n"), id, spec, description });
        });
      }
      for (const [wanted, limit] of requests) {
        const expected = [...store.view().list("node")].filter(
          ({ id, spec, description }) =>
            starts(id, wanted.idPrefixes) &&
            starts(description!.hostname, wanted.namePrefixes) &&
            has(spec.labels, wanted.labels) &&
            has(description!.engine.labels, wanted.engineLabels) &&
            wanted.roles?.includes(spec.role) !== false,
        );
        const list = async (page: Page) =>
          (await api.listNodes({ ...wanted, ...page })).map((view) => view.node.id);
        await expectList(list, idsOf(expected), limit);
      }
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test("networks are found by any part of their names", async () => {
  const { store, api } = openControl();
  const names = ["abab", "baba", "aabb", "ab", "bbbab"];
  await store.update((tx) => {
    for (const each of names) tx.create<Network>({ ...makeNetwork(each), id: idOf(each) });
  });
  const parts = fc.array(fc.string({ unit: fc.constantFrom("a", "b"), maxLength: 5 }), {
    maxLength: 2,
  });
  const property = fc.property(parts, async (nameParts) => {
    const found = await api.listNetworks({ nameParts });
    expect(found.map(({ spec }) => spec.name).sort()).toEqual(
      names.filter((each) => nameParts.some((part) => each.includes(part))).sort(),
    );
  });
  await fc.assert(property, { seed: 1 });
});

test("a selection reads hardly more objects than it returns", async () => {
  const { store, api } = openControl();
  await store.update((tx) => {
    for (let n = 100; n < 300; n++) {
      const named = { name: `c${n}`, labels: { all: "", [STACK_LABEL]: `s${n}` } };
      tx.create<Config>({ kind: "config", id: idOf(`c${n}`), spec: { ...named, data: "" } });
      const desiredState = n === 123 ? "ready" : "running";
      tx.create<Task>({
        ...task(`t${n}`, "n1"),
        serviceId: idOf(`s${n}`),
        service: named,
        desiredState,
      });
      const role = n === 123 ? "manager" : "worker";
      tx.create<Node>({ ...node(`n${n}`), spec: { ...named, role, availability: "active" } });
      tx.create<Network>({ ...makeNetwork(`net${n}`), id: idOf(`net${n}`) });
    }
  });
  const reads = vi.spyOn(Table.prototype, "get");
  onTestFinished(() => reads.mockRestore());
  expect(await api.listConfigs({ idPrefixes: ["c123"] })).toHaveLength(1);
  expect(await api.listConfigs({ namePrefixes: ["c123"] })).toHaveLength(1);
  expect(await api.listConfigs({ labels: ["all", `${STACK_LABEL}=s123`] })).toHaveLength(1);
  expect(await api.listTasks({ idPrefixes: ["t123"] })).toHaveLength(1);
  expect(await api.listTasks({ labels: [`${STACK_LABEL}=s123`] })).toHaveLength(1);
  expect(await api.listTasks({ namePrefixes: ["c123."], labels: ["all"] })).toHaveLength(1);
  expect(await api.listTasks({ desiredStates: ["ready"], nodeIds: [idOf("n1")] })).toHaveLength(1);
  expect(await api.listTasks({ after: idOf("t200"), limit: 2 })).toHaveLength(2);
  expect(await api.listNodes({ roles: ["manager"] })).toHaveLength(1);
  expect(await api.listNodes({ labels: [`${STACK_LABEL}=s123`] })).toHaveLength(1);
  expect(await api.listNetworks({ nameParts: ["t123"] })).toHaveLength(1);
  expect(await api.listNetworks({ idParts: ["et123"] })).toHaveLength(1);
  expect(reads).toHaveBeenCalled();
  expect(reads.mock.calls.length).toBeLessThan(30);
});
