import { DEFAULT_UPDATE_CONFIG, volumeNamed } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { beforeEach, describe, expect, test } from "vitest";
import { idOf } from "../../support/samples.ts";
import { app, bound, named, on, StagedData } from "./staged-data.ts";
import { after, job, replicas, stack, type StagedStack } from "./staged-stack.ts";

let data: StagedData;
let staged: StagedStack;

beforeEach(async () => {
  data = await StagedData.start();
  ({ staged } = data);
});

/** Makes the node the worst choice for a new task. */
const crowd = (node: string) =>
  staged.swarm.deploy(app("crowd", "1", [], { ...replicas(5), ...on(node) }).spec);

test("data remember the registry's image that has used them last, beyond their stack", async () => {
  const imageOf = (digit: string) => `redis@sha256:${digit.repeat(64)}`;
  const db = (name: string, digit: string) =>
    stack([
      app(name, "1", [named("rows")], { image: imageOf(digit) }),
      app("cache", "1", [], { image: imageOf("9") }),
    ]);
  const lastImages = (name: string) => volumeNamed(staged.swarm.store.view(), name)?.lastImages;
  await staged.deploy(db("db", "1"));
  await staged.deploy(db("db", "2"));
  await staged.swarm.api.removeStack({ name: "shop" });
  await staged.pass(120_000);
  expect(lastImages("rows")).toEqual([{ service: "db", image: imageOf("2") }]);
  expect(lastImages("cache.1.data")).toEqual([{ service: "cache", image: imageOf("9") }]);
  await staged.deploy(db("store", "3"));
  expect(lastImages("rows")).toEqual([{ service: "store", image: imageOf("3") }]);
});

test("data remember the base of a built image, unless its label is too long for that", async () => {
  const base = `redis@sha256:${"1".repeat(64)}`;
  for (const label of [base, base.repeat(20)]) {
    const labels = { "waggle.pin-volumes": "true", "waggle.base-image": label };
    await staged.deploy(stack([app("db", "1", [named("rows")], { labels })]));
    await staged.pass(120_000);
    const { lastImages } = volumeNamed(staged.swarm.store.view(), "rows")!;
    expect(lastImages).toEqual([{ service: "db", image: base }]);
  }
});

describe("a VOLUME of the image", () => {
  const update = { ...DEFAULT_UPDATE_CONFIG, order: "start-first" } as const;
  const redis = (version: string, more = {}) =>
    app("db", version, [], { image: "redis", update, ...more });
  const last = () => staged.swarm.tasks("db").at(-1);

  test("stays with its replica through an update, a rollback and a removal of the stack", async () => {
    await staged.deploy(stack([redis("1")]));
    await crowd("a");
    const kept = {
      nodeId: idOf("a"),
      keptVolumes: [{ name: "db.1.data", target: "/data" }],
      requiredVolumes: ["db.1.data"],
    };
    expect((await data.plan(stack([redis("2")]))).data).toMatchObject([
      { kind: "image", target: "/data", node: { name: "a" }, startsEmpty: false },
    ]);
    await staged.deploy(stack([redis("2")]));
    expect(last()).toMatchObject(kept);
    await staged.deploy();
    expect(last()).toMatchObject(kept);
    await staged.swarm.api.removeStack({ name: "shop" });
    await staged.pass(120_000);
    await staged.deploy(stack([redis("3")]));
    expect(last()).toMatchObject(kept);
  });

  test.each([
    [{}, ["db:1"]],
    [{ "waggle.share-volumes": "true" }, ["db:1", "db:2"]],
  ])("with the labels %o has the writers %o during an update", async (labels, writers) => {
    await staged.deploy(stack([redis("1", { labels })]));
    staged.swarm.stops = false;
    await staged.submit(stack([redis("2", { labels })]));
    await staged.pass(3_000);
    expect(staged.running()).toEqual(writers);
  });

  test("leaves replicas spread, and scaling down keeps the first one", async () => {
    await staged.deploy(stack([redis("1", replicas(3))]));
    await staged.deploy(stack([redis("2", replicas(3))]));
    expect(data.nodesOf("db")).toEqual(["a", "b", "c"]);
    await staged.swarm.updateNode("a", { availability: "drain" });
    await staged.submit(stack([redis("2")]));
    await staged.pass(3_000);
    await staged.swarm.updateNode("a", { availability: "active" });
    expect(data.nodesOf("db")).toEqual(["a"]);
  });

  test("makes its replica wait for a lost node, unless the service opts out", async () => {
    await staged.deploy(stack([redis("1", on("b"))]));
    await staged.deploy(stack([redis("1")]));
    await data.kill("b");
    expect(data.nodesOf("db")).toEqual(["waiting"]);
    expect(await staged.swarm.explain("service", "db")).toContain('waggle.pin-volumes: "false"');
    await staged.deploy(stack([redis("1", { labels: { "waggle.pin-volumes": "false" } })]));
    expect(staged.running()).toContain("db:1");
    expect(data.nodesOf("db")).toEqual(["a"]);
  });

  test("of a global service is in the plan", async () => {
    const at = (version: string) => stack([redis(version, { mode: { type: "global" } })]);
    await staged.deploy(at("1"));
    await data.put("db.0.data", { a: 1, b: 1, c: 1 });
    expect(await data.plan(at("2"))).toMatchObject({
      data: [{ kind: "image", target: "/data", isPinned: false, startsEmpty: false }],
      warnings: [],
    });
  });

  test.each([
    ["is scaled to 0", replicas(0), "db.1.data"],
    ["is global", { mode: { type: "global" } }, "db.0.data"],
  ] as const)("is listed with its service, and not deleted, if that %s", async (_, more, name) => {
    await staged.deploy(stack([redis("1", more.mode.type === "global" ? more : {})]));
    await data.put(name, { a: 1 });
    await staged.deploy(stack([redis("1", more)]));
    const { api } = staged.swarm;
    expect(await api.listVolumes({ all: true })).toMatchObject([{ services: ["db"] }]);
    await expect(api.removeVolume({ name })).rejects.toThrow("is mounted by db. Nothing changed");
  });

  test("of a replica that scaling down has removed can be deleted", async () => {
    await staged.deploy(stack([redis("1", replicas(2))]));
    await data.put("db.2.data", { b: 1 });
    await staged.deploy(stack([redis("1")]));
    await staged.swarm.api.removeVolume({ name: "db.2.data" });
    expect(data.placesOf("b").size).toBe(0);
  });

  test("is named by a plan that gives its service another name", async () => {
    await staged.deploy(stack([redis("1")]));
    await data.put("db.1.data", { a: 1 });
    expect(await data.plan(stack([app("cache", "1", [], { image: "redis" })]))).toMatchObject({
      hazards: [
        {
          code: "data-replaced",
          message: expect.stringContaining("without them as cache") as string,
        },
      ],
      warnings: [
        "No service gets the data that db has in /data. They stay in volume db.1.data on a.",
      ],
    });
    expect(await staged.hazards(stack([app("web", "1", [])]))).toEqual([]);
  });

  test("is taken over from a task that has it as an anonymous volume", async () => {
    await staged.swarm.deploy(redis("1", { labels: { [STACK_LABEL]: "shop" } }).spec);
    const before = last()!;
    expect(before.keptVolumes).toBeUndefined();
    await crowd("a");
    await staged.deploy(stack([redis("2")]));
    const kept = { nodeId: idOf("a"), keptVolumes: before.status.volumes };
    expect(staged.swarm.tasks("db")).toMatchObject([kept, kept]);
  });

  test("is named by a plan that mounts an empty volume in its place", async () => {
    await staged.deploy(stack([redis("1")]));
    await data.put("db.1.data", { a: 1 });
    const hazards = await staged.hazards(
      stack([app("db", "1", [named("rows")], { image: "redis" })]),
    );
    expect(hazards).toEqual([expect.stringContaining("data of /data in volume db.1.data")]);
  });
});

describe("a path of the host", () => {
  const db = (version: string, more = {}) => app("db", version, [bound("/srv/db")], more);

  test("keeps its replica on the node, also when that is lost", async () => {
    await data.put("/srv/db", { a: 0, b: 0, c: 0 });
    await staged.deploy(stack([db("1", replicas(2))]));
    await crowd("b");
    await staged.deploy(stack([db("2", replicas(2))]));
    expect(data.nodesOf("db")).toEqual(["a", "b"]);
    await data.kill("b");
    expect(data.nodesOf("db")).toEqual(["a", "waiting"]);
    expect(await staged.swarm.explain("service", "db")).toContain("volume release db.2:/srv/db");
  });

  test.each([
    [{ a: 0, b: 0, c: 3 }, "c"],
    [{ b: 0 }, "b"],
  ])("with the sizes %o gets its first task on %s", async (sizes, node) => {
    await data.put("/srv/db", sizes);
    expect((await data.plan(stack([db("1")]))).data).toMatchObject([
      { kind: "path", name: "/srv/db", node: { name: node }, startsEmpty: node === "b" },
    ]);
    await staged.deploy(stack([db("1")]));
    expect(staged.swarm.tasks("db")).toMatchObject([{ nodeId: idOf(node) }]);
  });

  test("is named with its sizes if several nodes have files there", async () => {
    await data.put("/srv/db", { b: 1, c: 3 });
    expect(await staged.hazards(stack([db("1")]))).toEqual([
      expect.stringContaining("data-elsewhere: /srv/db has files on b (1.0 MB), c (3.1 MB)"),
    ]);
    // As on shared storage.
    await data.put("/srv/db", { b: 3 });
    expect(await staged.hazards(stack([db("1")]))).toEqual([]);
  });

  test("does not bind a replica to a node that has rejected it", async () => {
    await staged.submit(stack([db("1")]));
    await data.put("/srv/db", { c: 0 });
    await staged.pass(120_000);
    await staged.pass(120_000);
    expect(data.nodesOf("db")).toEqual(["c"]);
  });

  test("brings the services that use it to one node", async () => {
    for (const path of ["/srv/db", "/srv/db/dumps"]) await data.put(path, { a: 0, b: 0, c: 0 });
    const backup = job("backup", "1", {
      container: { image: "app", mounts: [bound("/srv/db/dumps")] },
    });
    const mirror = app("mirror", "1", [bound("/srv/db")], {
      ...on("c"),
      ...after("db", "healthy"),
    });
    await staged.deploy(stack([db("1"), mirror]));
    await staged.deploy(stack([db("1"), mirror, backup]));
    const nodes = ["db", "mirror", "backup"].flatMap((name) =>
      staged.swarm.tasks(name).map(({ nodeId }) => data.nameOf(nodeId)),
    );
    expect(nodes).toEqual(["c", "c", "c"]);
  });

  test.each(["backup", "viewer"])(
    "brings %s, which only reads it, to its writer and keeps it there",
    async (name) => {
      for (const path of ["/srv/db", "/srv/db/dumps"]) await data.put(path, { a: 0, b: 0, c: 0 });
      const reader = (version: string) => app(name, version, [bound("/srv/db/dumps", true)]);
      await staged.deploy(stack([db("1"), reader("1")]));
      const [node = ""] = data.nodesOf("db");
      expect(data.nodesOf(name)).toEqual([node]);
      await crowd(node);
      await staged.deploy(stack([db("1"), reader("2")]));
      expect(data.nodesOf(name)).toEqual([node]);
    },
  );

  test("prevents a move of the service's volume, which would strand it", async () => {
    await data.put("/srv/db", { a: 1 });
    await staged.deploy(
      stack([app("db", "1", [bound("/srv/db"), { ...named("rows"), target: "/rows" }])]),
    );
    await expect(staged.swarm.api.moveVolume({ name: "rows", nodeId: idOf("b") })).rejects.toThrow(
      "also has data in a path of its node",
    );
  });

  test("gets no pin if it is read-only, belongs to the system, or its service is of no stack", async () => {
    for (const path of ["/srv/db", "/var/run/docker.sock"]) await data.put(path, { a: 1 });
    await staged.swarm.deploy(app("plain", "1", [bound("/srv/db")], on("a")).spec);
    const mounts = [bound("/srv/db", true), { ...bound("/var/run/docker.sock"), target: "/s" }];
    expect(await staged.deploy(stack([app("db", "1", mounts, on("a"))]))).toEqual(["1 deployed"]);
    expect(await staged.swarm.api.listVolumes()).toEqual([]);
  });
});
