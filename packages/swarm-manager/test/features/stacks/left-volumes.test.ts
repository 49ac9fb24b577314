import { expect, test } from "vitest";
import { app, bound, named, StagedData } from "./staged-data.ts";
import { stack } from "./staged-stack.ts";

const db = (volume: string, name = "db") => app(name, "1", [named(volume)]);

async function start() {
  const data = await StagedData.start();
  await data.put("orders", { b: 1 });
  await data.staged.deploy(stack([db("orders")]));
  return data;
}

const REPLACED = /data of \/data in volume orders on b, but this plan mounts new .*`name: orders`/;

test.each([
  ["a renamed volume", [db("new")], REPLACED],
  ["a renamed volume of a renamed service", [db("new", "postgres")], REPLACED],
  ["a volume that only another service keeps", [db("new"), db("orders", "backup")], REPLACED],
  ["a removed mount", [app("db", "1", [])], /^No service .* volume orders. Its data stay on b.$/],
  ["nothing if only the service is renamed", [db("orders", "postgres")], /^$/],
])("the plan names %s", async (_name, services, text) => {
  const data = await start();
  expect((await data.plan(stack(services))).warnings.join("\n")).toMatch(text);
});

test("the plan names a path of the nodes that a volume replaces", async () => {
  const data = await StagedData.start();
  await data.put("/srv/rows", { b: 1 });
  await data.staged.deploy(stack([app("db", "1", [bound("/srv/rows")])]));
  expect((await data.plan(stack([db("new")]))).warnings.join()).toContain(
    "in the path /srv/rows on b, but this plan mounts new",
  );
});

test("the plan names the volume of a removed stack", async () => {
  const data = await start();
  await Promise.all([data.staged.swarm.api.removeStack({ name: "shop" }), data.staged.pass(5_000)]);
  expect((await data.plan(stack([db("new")]))).warnings.join()).toContain("`name: orders`");
});

test("the plan advises to import the volume of the image only while that has the latest data", async () => {
  const data = await StagedData.start();
  const redis = (...volumes: string[]) =>
    stack([
      app(
        "db",
        "1",
        volumes.map((name) => named(name)),
        { image: "redis" },
      ),
    ]);
  await data.staged.deploy(redis());
  expect((await data.plan(redis("orders"))).warnings.join()).toContain(
    "import orders data.tar --node a",
  );
  await data.staged.deploy(redis("orders"));
  expect((await data.plan(redis("new"))).warnings).toEqual([
    expect.stringContaining("in volume orders"),
  ]);
});
