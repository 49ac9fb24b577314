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

const REPLACED =
  /^data-replaced: db has its data of \/data in volume orders on b, but this plan mounts new .*`name: orders`/;

test.each([
  ["a renamed volume", [db("new")], REPLACED],
  ["a renamed volume of a renamed service", [db("new", "postgres")], REPLACED],
  ["a volume that only another service keeps", [db("new"), db("orders", "backup")], REPLACED],
  ["a removed mount", [app("db", "1", [])], /^data-replaced: .* this plan mounts nothing there/],
  ["nothing if the service is removed", [app("web", "1", [])], /^$/],
  [
    "nothing if the volume gets another target",
    [app("db", "1", [{ ...named("orders"), target: "/var" }])],
    /^$/,
  ],
  ["nothing if only the service is renamed", [db("orders", "postgres")], /^$/],
])("the hazards name %s", async (_name, services, text) => {
  const data = await start();
  expect((await data.staged.hazards(stack(services))).join("\n")).toMatch(text);
});

test("an empty volume is replaced without a hazard, and the plan says where it stays", async () => {
  const data = await start();
  await data.put("orders", { b: 0 });
  expect(await data.plan(stack([db("new")]))).toMatchObject({
    hazards: [],
    warnings: ["No service of this plan mounts volume orders. Its data stay on b."],
  });
});

test("the plan names a path of the nodes that a volume replaces", async () => {
  const data = await StagedData.start();
  await data.put("/srv/rows", { b: 1 });
  await data.staged.deploy(stack([app("db", "1", [bound("/srv/rows")])]));
  expect((await data.staged.hazards(stack([db("new")]))).join()).toContain(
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
  await data.put("db.1.data", { a: 1 });
  expect((await data.staged.hazards(redis("orders"))).join()).toContain(
    "import orders data.tar --node a",
  );
  await data.staged.deploy(redis("orders"), { accept: ["data-replaced"] });
  await data.put("orders", { a: 1 });
  expect(await data.staged.hazards(redis("new"))).toEqual([
    expect.stringContaining("in volume orders"),
  ]);
});
