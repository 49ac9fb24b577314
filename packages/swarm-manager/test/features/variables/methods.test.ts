import type { Caller } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { VARIABLE_VALUE_MAX } from "../../../src/features/variables/limits.ts";
import { create } from "../../support/open-store.ts";
import { task } from "../../support/samples.ts";
import { StagedStack } from "../stacks/staged-stack.ts";

function requestOf(values: Record<string, string>, remove: string[] = [], stack = "shop") {
  return { stack, set: Object.entries(values).map(([name, value]) => ({ name, value })), remove };
}

async function setup() {
  const { api, store } = (await StagedStack.start()).swarm;
  const update = (...args: Parameters<typeof requestOf>) => api.updateVariables(requestOf(...args));
  const read = async (stack = "shop") =>
    (await api.listVariables(stack)).map(({ name, value }) => `${name}=${value}`);
  return { api, store, update, read };
}

test("changes at the same time all count, and the last removal leaves nothing", async () => {
  const { store, update, read } = await setup();
  await Promise.all([update({ B: "1", C: "1" }), update({ A: "" }), update({ B: "2" }, ["C"])]);
  expect(await read()).toEqual(["A=", "B=2"]);
  expect(await read("Shop")).toEqual([]);
  await update({}, ["A", "B", "C"]);
  expect(store.view().count("variables")).toBe(0);
});

test("only a user of its stack gets a task's output masked, since a result confirms a guess", async () => {
  const { api, store, update } = await setup();
  await update({ DB_PASSWORD: "hunter2" });
  const service = { name: "shop_web", labels: { "com.docker.stack.namespace": "shop" } };
  const own = { ...task("a", ""), service };
  await create(store, own);
  const request = { id: own.id, texts: ["is hunter2"] };
  const maskFor = (role: Caller["role"], stacks: string[]) =>
    api.readAs({ caller: { name: "ci", role, stacks }, method: "maskTaskOutput", request });
  expect(await maskFor("deploy", ["shop"])).toEqual(["is [value of DB_PASSWORD]"]);
  await expect(maskFor("deploy", ["blog"])).rejects.toThrow("not found");
  await expect(maskFor("read", [])).rejects.toThrow("may not read the logs");
});

const LONG = "hunter2".padEnd(VARIABLE_VALUE_MAX);

test.each<Record<string, string>>([
  { "KEY hunter2": "" },
  { A: "hunter2\0" },
  { A: `${LONG}.` },
  { A: LONG, B: LONG, C: LONG, D: LONG },
])("the refused request %# changes nothing, and its error has no value", async (values) => {
  const { update, read } = await setup();
  const error = await update({ GOOD: "1", ...values }).catch((cause: unknown) => cause);
  expect(error).toMatchObject({ code: "invalid-argument" });
  expect(String(error)).not.toContain("hunter2");
  expect(await read()).toEqual([]);
});

test.each<Caller>([
  { name: "eve", role: "read", stacks: ["shop"] },
  { name: "eve", role: "deploy", stacks: ["blog", "Shop"] },
])("another user with the role $role can neither read a value nor confirm it", async (caller) => {
  const { api, update } = await setup();
  await update({ A: "1" });
  const denied = { code: "permission-denied" };
  await expect(
    api.readAs({ caller, method: "listVariables", request: "shop" }),
  ).rejects.toMatchObject(denied);
  const request = requestOf({ A: "1" });
  await expect(api.writeAs({ caller, method: "updateVariables", request })).rejects.toMatchObject(
    denied,
  );
});
