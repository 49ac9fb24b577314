import type { Caller } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { beforeEach, expect, test } from "vitest";
import { app, named, StagedData } from "../../stacks/staged-data.ts";
import { stack } from "../../stacks/staged-stack.ts";
import { asUser } from "./as-user.ts";

const PREVIEWS: Caller = { name: "previews", role: "deploy", stacks: ["blog", "shop-pr-*"] };

let data: StagedData;

beforeEach(async () => {
  data = await StagedData.start();
});

function deploy(name: string, volume = `${name}_my_data`): Promise<unknown> {
  const spec = stack([app(`${name}_db`, "1", [named(volume, { [STACK_LABEL]: name })])]);
  return asUser(data.staged.swarm.api, "deployStack", { name, spec }, PREVIEWS);
}

const removeVolume = (name: string) =>
  asUser(data.staged.swarm.api, "removeVolume", { name }, PREVIEWS);

test.each(["shop", "shop-pr", "shop-pr-1_eu", "my-shop-pr-1", "blog-1"])(
  "a pattern does not grant the stack %s",
  (name) => expect(deploy(name)).rejects.toThrow(`may not change stack ${name}`),
);

test("a stack that matches a pattern gets no volume of another one", async () => {
  await expect(deploy("shop-pr-1", "shop_data")).rejects.toThrow("does not begin with");
});

test("a user deploys a stack that matches a pattern, and removes it with its volume", async () => {
  const { swarm } = data.staged;
  await data.put("shop-pr-1_my_data", { b: 1 }, { stack: "shop-pr-1" });
  await deploy("shop-pr-1");
  await swarm.pass(60_000);
  expect(data.nodesOf("shop-pr-1_db")).toEqual(["b"]);
  await expect(removeVolume("shop-pr-1_my_data")).rejects.toThrow("is mounted by");
  await asUser(swarm.api, "removeStack", { name: "shop-pr-1" }, PREVIEWS);
  await swarm.pass(60_000);
  await removeVolume("shop-pr-1_my_data");
  expect(data.placesOf("b").size).toBe(0);
  // As for a pull request that is reopened.
  await deploy("shop-pr-1");
  await swarm.pass(60_000);
  expect(data.nodesOf("shop-pr-1_db")).toHaveLength(1);
});

test.each([
  ["shop_data", { stack: "shop" }],
  ["blog_data", { stack: "blog" }],
  ["shop-pr-1_data", { stack: "shop" }],
  ["shop-pr-1_data", { stack: "shop-pr-1", isMounted: true }],
])("a user with a pattern may not delete %s, which a node has as %o", async (name, facts) => {
  await data.put(name, { b: 1 }, facts);
  await expect(removeVolume(name)).rejects.toThrow("may not delete a volume");
  expect(data.placesOf("b").size).toBe(1);
});
