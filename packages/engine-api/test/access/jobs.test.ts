import { afterAll, beforeAll, expect, test } from "vitest";
import { inStack, openUsers, type Users } from "./users.ts";

let users: Users;

const job = (Name: string, Mounts: object[] = []) => ({
  Name,
  Labels: { ...inStack("shop"), "waggle.schedule": "@daily" },
  Mode: { ReplicatedJob: {} },
  TaskTemplate: { ContainerSpec: { Image: "nginx", Mounts } },
});

beforeAll(async () => {
  users = await openUsers();
});

afterAll(() => users.close());

test("the role deploy runs a job of its stack, and the event names the user", async () => {
  expect((await users.call("deploy", "POST /services/create", job("shop_a"))).status).toBe(201);
  expect((await users.call("other", "POST /jobs/shop_a/run")).status).toBe(404);
  expect((await users.call("deploy", "POST /jobs/shop_a/run")).json).toMatchObject({ Number: 1 });
  expect((await users.events("read")).at(-1)?.Actor.Attributes).toEqual({
    name: "shop_a",
    "run.started": "1",
    user: "ci",
  });
});

test("a job with more rights than the role has stays with administrators", async () => {
  const mounts = [{ Type: "bind", Source: "/", Target: "/host" }];
  await users.call("admin", "POST /services/create", job("shop_root", mounts));
  expect((await users.call("deploy", "POST /jobs/shop_root/run")).status).toBe(403);
  expect((await users.call("admin", "POST /jobs/shop_root/run")).status).toBe(200);
});

test("only users of its stack see why a run has failed", async () => {
  await users.call("deploy", "POST /services/create", job("shop_b"));
  await users.call("deploy", "POST /jobs/shop_b/run");
  await users.engine.swarm.store.update((tx) => {
    const service = tx.byName("service", "shop_b")!;
    const schedule = service.schedule!;
    const end = { state: "failed", message: "task 1 failed: marker", durationMs: 1 } as const;
    tx.update({ ...service, schedule: { ...schedule, runs: [{ ...schedule.runs[0]!, ...end }] } });
  });
  for (const path of ["/jobs", "/jobs/shop_b/runs", "/services/shop_b/explain"]) {
    expect((await users.call("deploy", `GET ${path}`)).text).toContain("marker");
    for (const user of ["read", "readsShop"] as const) {
      const { status, text } = await users.call(user, `GET ${path}`);
      expect([status, text]).toEqual([200, expect.not.stringContaining("marker")]);
    }
  }
});
