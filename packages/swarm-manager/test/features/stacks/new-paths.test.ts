import { beforeEach, expect, test } from "vitest";
import type { StackSpec } from "../../../src/index.ts";
import { newPathsOf } from "../../../src/rules/new-paths.ts";
import { app, bound, on, StagedData } from "./staged-data.ts";
import { replicas, stack } from "./staged-stack.ts";

const COMPOSE = { labels: { "waggle.compose": "true" } };

let data: StagedData;

beforeEach(async () => {
  data = await StagedData.start();
  const { swarm } = data.staged;
  const { behaviour } = swarm;
  swarm.behaviour = (task) => {
    for (const path of newPathsOf(swarm.store.view(), task) ?? []) {
      data.placesOf(data.nameOf(task.nodeId)).set(path, { bytes: 0 });
    }
    return behaviour(task);
  };
});

const shop = (more = {}) => stack([app("db", "1", [bound("/srv/db")], { ...COMPOSE, ...more })]);
const newPaths = async (spec: StackSpec) => (await data.plan(spec)).newPaths;
const holders = () => ["a", "b", "c"].filter((node) => data.placesOf(node).has("/srv/db"));

test("the first node of a replica creates a path that no node has, and later replicas do not", async () => {
  expect(await data.plan(shop())).toMatchObject({ newPaths: ["/srv/db"], warnings: [] });
  expect(await data.staged.deploy(shop(), { newPaths: ["/srv/db"] })).toEqual(["1 deployed"]);
  expect(holders()).toEqual(data.nodesOf("db"));
  const { swarm } = data.staged;
  const [task] = swarm.tasks("db");
  expect(newPathsOf(swarm.store.view(), task!)).toBeUndefined();
  expect(newPathsOf(swarm.store.view(), { ...task!, slot: 2 })).toBeUndefined();
  expect(await newPaths(shop(replicas(2)))).toBeUndefined();
});

test("a path that has vanished is not created again", async () => {
  await data.staged.deploy(shop(), { newPaths: ["/srv/db"] });
  data.placesOf(holders()[0]!).clear();
  await data.staged.swarm.api.removeStack({ name: "shop" });
  await data.staged.pass(60_000);
  const { newPaths, warnings } = await data.plan(shop());
  expect(newPaths).toBeUndefined();
  expect(warnings).toContainEqual(expect.stringContaining("does not create it"));
});

test("a path is not new if another node has files there", async () => {
  await data.put("/srv/db", { a: 0 });
  expect(await newPaths(shop(on("b")))).toEqual(["/srv/db"]);
  await data.put("/srv/db", { a: 5 });
  expect(await newPaths(shop(on("b")))).toBeUndefined();
});

test("a path is not new while a node that could run the service is down", async () => {
  await data.kill("c");
  expect(await newPaths(shop())).toBeUndefined();
  expect(await newPaths(shop(on("b")))).toEqual(["/srv/db"]);
});

test("read-only paths can be new, but no sockets, paths of the system, or paths of other services", async () => {
  const mounts = ["/srv/media", "/srv/a.sock", "/dev/dri"].map((path) => ({
    ...bound(path, true),
    target: path,
  }));
  expect(await newPaths(stack([app("db", "1", mounts, COMPOSE)]))).toEqual(["/srv/media"]);
  expect(await newPaths(stack([app("db", "1", mounts)]))).toBeUndefined();
});

test("the plan explains a new mount of the Engine's socket, unless all services have one node", async () => {
  const proxy = app("proxy", "1", [bound("/var/run/docker.sock")], { ...COMPOSE, ...on("a") });
  const warningsWith = async (more: object) => {
    return (await data.plan(stack([proxy, app("web", "1", [], more)]))).warnings;
  };
  expect(await warningsWith({})).toEqual([
    expect.stringContaining("proxy mounts /var/run/docker.sock, where it sees only"),
  ]);
  expect(await warningsWith(on("a"))).toEqual([]);
  await data.put("/var/run/docker.sock", { a: 0 });
  await data.staged.deploy(stack([proxy]));
  expect(await warningsWith({})).toEqual([]);
});
