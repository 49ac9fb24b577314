import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { Mount } from "@waggle/swarm-state";
import { beforeEach, expect, test } from "vitest";
import { app, named, StagedData } from "../../stacks/staged-data.ts";
import { stack } from "../../stacks/staged-stack.ts";
import { asUser } from "./as-user.ts";

let data: StagedData;

beforeEach(async () => {
  data = await StagedData.start();
});

const serviceOf = (owner: string, name: string, mount: Mount) =>
  app(name, "1", [mount], { labels: { [STACK_LABEL]: owner, "waggle.pin-volumes": "true" } }).spec;
const mountAsUser = (source: string) =>
  asUser(data.staged.swarm.api, "createService", {
    spec: serviceOf("shop", "shop_web", named(source, {})),
  });

test("a user may not name a volume to which an administrator's service gives options", async () => {
  const driver = { name: "local", options: { type: "none", o: "bind", device: "/etc" } };
  await data.staged.swarm.deploy(
    serviceOf("shop", "shop_backup", { ...named("shop_host"), volume: { driver } }),
  );
  await expect(mountAsUser("shop_host")).rejects.toThrow("which has a driver or options");
});

test.each([
  ["shop_x", { isMounted: true, stack: "shop" }, "has a driver or options"],
  ["shop_x", { stack: "shop_admin" }, "belongs to stack shop_admin"],
  ["shop_x", { stack: "" }, "belongs to a service outside of stacks"],
  ["shop_x-{{.Task.Slot}}", { isMounted: true }, "shop_x-2, which has a driver or options"],
])("a user may not name %s if a node has it as %o", async (source, facts, reason) => {
  await data.put(source.replace("{{.Task.Slot}}", "2"), { b: 1 }, facts);
  await expect(mountAsUser(source)).rejects.toThrow(reason);
});

test.each(["restore", "failover"])(
  "the data that a %s has set aside belong to the owner of their volume",
  async (kind) => {
    const aside = `shop_x-before-${kind}-0123abcd`;
    await data.put("shop_x", { b: 1 }, { stack: "shop_admin" });
    await data.put(aside, { b: 1 });
    await expect(mountAsUser(aside)).rejects.toThrow("belongs to stack shop_admin");
  },
);

test("the owner of a pin outlives its stack", async () => {
  const { swarm } = data.staged;
  const mount = named("shop_admin_data", { [STACK_LABEL]: "shop_admin" });
  await swarm.api.removeService({
    id: await swarm.deploy(serviceOf("shop_admin", "shop_admin_db", mount)),
  });
  await swarm.pass(120_000);
  await expect(mountAsUser("shop_admin_data")).rejects.toThrow("belongs to stack shop_admin");
});

test("a user deploys on the volume that the own stack has left, and may not delete it", async () => {
  const { api } = data.staged.swarm;
  await data.put("shop_data", { c: 1 }, { stack: "shop" });
  await asUser(api, "deployStack", {
    name: "shop",
    spec: stack([app("shop_db", "1", [named("shop_data")])]),
  });
  expect(await data.staged.finish()).toEqual(["1 deployed"]);
  expect(data.nodesOf("shop_db")).toEqual(["c"]);
  await expect(asUser(api, "removeVolume", { name: "shop_data" })).rejects.toThrow(
    "may not delete a volume",
  );
  await expect(asUser(api, "failoverVolume", { name: "shop_data" })).rejects.toThrow(
    "may not start a service from a standby copy",
  );
});
