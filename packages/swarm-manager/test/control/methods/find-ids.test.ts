import { expect, test } from "vitest";
import { openControl } from "../../support/control.ts";
import { description, idOf, node, task } from "../../support/samples.ts";

const { store, api } = openControl();
const secret = { kind: "secret", spec: { name: "abd", labels: {}, data: "" } } as const;
await store.update((tx) => {
  tx.create({ ...secret, id: idOf("abc") });
  tx.create({ ...secret, id: idOf("abd"), spec: { ...secret.spec, name: "other" } });
  tx.create(node("n1", { description: description("twin") }));
  tx.create(node("n2", { description: description("twin") }));
  tx.create(node("n3", { description: description("Host") }));
  tx.create(task("t1", "n1"));
});

test.each([
  ["an id", "secret", idOf("abc"), ["abc"]],
  ["a name, before the start of an id", "secret", "abd", ["abc"]],
  ["the start of one id", "secret", "abd0", ["abd"]],
  ["the start of several ids", "secret", "ab", ["abc", "abd"]],
  ["the host name of several nodes", "node", "twin", ["n1", "n2"]],
  ["a name in other letters", "node", "host", []],
  ["nothing", "secret", "", []],
] as const)("%s", async (_, kind, text, found) => {
  expect(await api.findIds({ kind, text })).toEqual(found.map(idOf));
});

test("the full name of a task", async () => {
  const { service, slot, id } = store.view().get("task", idOf("t1"))!;
  expect(await api.findIds({ kind: "task", text: `${service.name}.${slot}.${id}` })).toEqual([id]);
  expect(await api.findIds({ kind: "task", text: `other.${slot}.${id}` })).toEqual([]);
});
