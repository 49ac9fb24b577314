import { beforeEach, expect, test } from "vitest";
import { beginRotation, completeRotation } from "../../../src/authority/root-rotation.ts";
import { securedCluster } from "../../../src/authority/secured-cluster.ts";
import type { ControlApi } from "../../../src/index.ts";
import { USER_KEYS_MAX } from "../../../src/features/users/limits.ts";
import { refused } from "../../support/control.ts";
import type { openStore } from "../../support/open-store.ts";
import { crypto, hash, invitation, newId, openUserSwarm } from "./support.ts";

let nowMs: number;
let store: ReturnType<typeof openStore>;
let api: ControlApi;

beforeEach(async () => {
  nowMs = 0;
  ({ store, api } = await openUserSwarm(() => nowMs));
});

const accept = (secret: number, key = secret) =>
  api.acceptInvitation({ secretHash: hash(secret), keyHash: hash(key) });
const invite = (secret: number, revokesKeys = false) =>
  api.inviteUser({ name: "ci", invitation: invitation(secret), revokesKeys });
const keys = () =>
  store
    .view()
    .byName("user", "ci")!
    .keys.map(({ keyHash }) => Number(keyHash));

test("an invitation adds one key, also if the request is repeated", async () => {
  await accept(1);
  await accept(1);
  expect(await refused(accept(1, 2))).toContain("not-found");
  expect(keys()).toEqual([1]);
});

test("an invitation ends when it is replaced, or expires", async () => {
  await invite(2);
  expect(await refused(accept(1))).toContain("not-found");
  nowMs = 1_000;
  expect(await refused(accept(2))).toContain("not-found");
  expect(keys()).toEqual([]);
});

test("the keys of a user are limited, until they are revoked", async () => {
  for (let key = 1; key <= USER_KEYS_MAX; key++) {
    await invite(key);
    await accept(key);
  }
  expect(await refused(invite(0))).toContain("--revoke");
  await invite(0, true);
  expect(keys()).toEqual([]);
});

test("a reader keeps its stacks, but only once all managers know them", async () => {
  const setVersion = (stateVersion: number) =>
    store.update((tx) => tx.update({ ...securedCluster(tx)!, stateVersion }));
  await setVersion(21);
  expect(await refused(api.updateUser({ name: "ci", role: "read" }))).toContain("newer release");
  await setVersion(22);
  expect(await api.updateUser({ name: "ci", role: "read" })).toMatchObject({ stacks: ["shop"] });
  expect(await api.updateUser({ name: "ci", stacks: [] })).toMatchObject({ role: "read" });
});

test("an administrator has no stacks, and a name is taken in any case", async () => {
  expect(await api.updateUser({ name: "CI", role: "admin" })).toMatchObject({ stacks: [] });
  expect(await refused(api.updateUser({ name: "ci", role: "deploy" }))).toContain("--stack");
  expect(await refused(api.updateUser({ name: "ci", stacks: ["shop"] }))).toContain("no stacks");
  const again = { name: "CI", role: "admin", stacks: [], invitation: invitation(2) } as const;
  expect(await refused(api.createUser(again))).toContain("already-exists");
});

test("a stack that is added later has the time of that, until it is taken away", async () => {
  const give = async (...stacks: string[]) => {
    nowMs += 1;
    return (await api.updateUser({ name: "ci", stacks })).addedStacks;
  };
  expect(await give("shop", "blog")).toEqual([
    { name: "blog", sinceMs: 1 },
    { name: "shop", sinceMs: 0 },
  ]);
  expect(await give("blog")).toEqual([{ name: "blog", sinceMs: 1 }]);
  expect(await give("shop")).toEqual([{ name: "shop", sinceMs: 3 }]);
});

test("keys stay in a rotation of the root, unless it was compromised", async () => {
  const cluster = () => securedCluster(store.view())!;
  const rotate = (isCompromised: boolean) =>
    store.update((tx) => {
      const rotating = beginRotation(cluster(), { isCompromised }, crypto);
      tx.update(completeRotation(rotating, { crypto, newId }));
    });
  const { userAuthority } = cluster().keys;
  await accept(1);
  await rotate(false);
  await invite(2);
  expect([cluster().keys.userAuthority, keys()]).toEqual([userAuthority, [1]]);
  await rotate(true);
  expect(cluster().keys.userAuthority).toBeUndefined();
  await invite(3);
  expect(cluster().keys.userAuthority?.key).not.toBe(userAuthority?.key);
  expect(keys()).toEqual([]);
});

test.each(["*", "*-pr", "shop-*-eu", "shop-**"])("%s is no pattern of stacks", async (pattern) => {
  await expect(api.updateUser({ name: "ci", stacks: [pattern] })).rejects.toThrow(
    "a pattern of stacks is",
  );
});

test("a user can get a pattern of stacks", async () => {
  const user = await api.updateUser({ name: "ci", stacks: ["shop-pr-*"] });
  expect(user.stacks).toEqual(["shop-pr-*"]);
});
