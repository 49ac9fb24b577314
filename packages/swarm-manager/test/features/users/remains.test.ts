import { type Caller, defaultTaskSpec, type Volume } from "@waggle/swarm-state";
import { artifactIdOf, grantedSinceMs, volumeId } from "@waggle/swarm-state/internal";
import { beforeEach, expect, test } from "vitest";
import type { ControlApi } from "../../../src/index.ts";
import { visibleView } from "../../../src/internal.ts";
import { refused } from "../../support/control.ts";
import { idOf } from "../../support/samples.ts";
import { asUser, CI, inStack } from "./access/as-user.ts";
import { invitation, openUserSwarm } from "./support.ts";

let nowMs: number;
let store: Awaited<ReturnType<typeof openUserSwarm>>["store"];
let api: ControlApi;

beforeEach(async () => {
  nowMs = 0;
  ({ store, api } = await openUserSwarm(() => (nowMs += 10)));
});

const next = (stack: string): Caller => ({ name: "next", role: "deploy", stacks: [stack] });
const grant = (stack = "shop", inherits?: boolean) =>
  api.createUser({ ...next(stack), invitation: invitation(2), inherits });
const variable = (name = "KEY") => ({ stack: "shop", set: [{ name, value: "a" }], remove: [] });
const start = () =>
  api.createService({
    spec: {
      name: "shop_web",
      ...inStack("shop"),
      task: defaultTaskSpec({ image: "nginx" }),
      mode: { type: "replicated", replicas: 1 },
      update: undefined,
      rollback: undefined,
      endpoint: undefined,
    },
  });
const pin = (name: string, owner?: string) =>
  store.update((tx) =>
    tx.create<Volume>({
      kind: "volume",
      id: volumeId(name),
      name,
      nodeId: idOf("a"),
      sinceMs: 0,
      isCreated: true,
      owner,
    }),
  );

test("variables that an administrator stored ahead go to the first user, also of a running stack", async () => {
  await api.updateVariables(variable());
  await grant();
  await api.removeUser({ name: "next" });
  await start();
  await grant();
});

test("the variables of a removed stack stop a grant by name, by pattern and by an update", async () => {
  await api.updateVariables(variable());
  await start();
  await api.removeStack({ name: "shop" });
  await api.updateVariables(variable("NEW"));
  expect(await refused(grant())).toMatch(/Nothing changed.*--inherit.*env rm --all -p shop/);
  expect(await refused(grant("sh*"))).toContain("variables of shop");
  await grant("blog");
  expect(await refused(api.updateUser({ name: "next", stacks: ["shop"] }))).toContain("--inherit");
  // Its earlier user gains nothing.
  await api.updateUser({ name: "ci", stacks: ["sh*"] });
  await api.updateUser({ name: "next", stacks: ["shop"], inherits: true });
});

test("the variables of another user stop a grant, until an administrator stores them", async () => {
  await asUser(api, "updateVariables", variable());
  expect(await refused(grant())).toContain("variables of shop");
  await api.updateVariables(variable());
  await grant();
});

test.each([
  ["data", "shop"],
  ["shop_external", undefined],
])("the volume %s stops a grant, but not that of another stack", async (name, owner) => {
  await pin("shop_eu_data", "shop_eu");
  await grant();
  await api.removeUser({ name: "next" });
  await pin(name, owner);
  expect(await refused(grant("s*"))).toContain(`\`swarm-node volume rm ${name}\``);
});

test("a new user may not run the uploads of an earlier one", async () => {
  const digest = `sha256:${"a".repeat(64)}`;
  const artifact = {
    id: artifactIdOf(digest),
    digest,
    blobs: [],
    holders: [],
    stacks: ["shop", "blog"],
  };
  await store.update((tx) => tx.create({ kind: "artifact", ...artifact }));
  await grant();
  expect(store.view().get("artifact", artifact.id)?.stacks).toEqual(["blog"]);
});

test("a user sees the past of a stack that ran at the grant, and not that of a removed one", async () => {
  const { id: serviceId, spec, createdAtMs } = await start();
  const status = {
    state: "running",
    timestampMs: 0,
    appliedAtMs: 0,
    message: "",
    error: "",
    container: undefined,
  } as const;
  const task = { id: idOf("task"), serviceId, slot: 1, nodeId: "", specVersion: 1, status };
  await store.update((tx) =>
    tx.create({
      kind: "task",
      ...task,
      service: spec,
      spec: spec.task,
      desiredState: "running",
      startAfterMs: undefined,
    }),
  );
  const colleague: Caller = { ...CI, name: "colleague", stacks: ["sh*"] };
  const joined = await api.createUser({ ...colleague, invitation: invitation(3) });
  await api.removeStack({ name: "shop" });
  const later = await grant();
  expect(grantedSinceMs(joined, colleague, "shop")).toBe(createdAtMs);
  expect(grantedSinceMs(later, later, "shop")).toBe(later.createdAtMs);
  expect([...visibleView(store.view(), colleague).list("task")]).toHaveLength(1);
  expect([...visibleView(store.view(), later).list("task")]).toEqual([]);
});
