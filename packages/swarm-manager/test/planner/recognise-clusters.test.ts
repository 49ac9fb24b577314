import type { ContainerSpec } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { recogniseClusters } from "../../src/planner/clusters/recognise.ts";
import { bound, named } from "../features/stacks/staged-data.ts";
import { replicas, service } from "../features/stacks/staged-stack.ts";

type Parts = (name: string) => Partial<ContainerSpec>;

const each = (names: string, parts: Parts[], more = {}) =>
  names.split(" ").map((name) => {
    const container = parts.reduce((all, part) => ({ ...all, ...part(name) }), {
      image: "postgres:1",
    });
    const networks = [{ name: "default", aliases: [name, "any"] }];
    return service(`shop_${name}`, "1", { container, networks, ...more });
  });
const volume: Parts = (name) => ({ mounts: [named(name)] });
const hostname: Parts = (name) => ({ hostname: name });
const naming = (text: string) => () => ({ env: [`PEERS=${text}`] });
const label = (value: string) => ({ labels: { "waggle.cluster": value } });

test.for([
  ["numbered services with a volume each", each("a1 a2 a3", [volume]), ["a1 a2 a3"]],
  [
    "letters and paths",
    each("mq mq-b mq-c", [(name) => ({ mounts: [bound(`/srv/${name}`)] })]),
    ["mq mq-b mq-c"],
  ],
  ["two that name each other", each("kv1 kv2", [naming("1@kv1:93,2@kv2:93")]), ["kv1 kv2"]],
  [
    "different versions",
    each("a1 a2 a3", [volume, (name) => ({ image: `etcd:${name}` })]),
    ["a1 a2 a3"],
  ],
  [
    "two clusters and a client of one image",
    each("e1 e2 e3 pg1 pg2 pg3 proxy", [hostname, naming("e1,e2,e3")]),
    ["e1 e2 e3", "pg1 pg2 pg3"],
  ],
  [
    "a primary, its replica and a third database",
    [...each("main other", [volume]), ...each("copy", [volume, naming("main")])],
    ["main copy"],
  ],
  [
    "a first member with another name",
    each("search node2 node3", [volume, naming("search,node2,node3")]),
    ["search node2 node3"],
  ],
  [
    "two series that name each other",
    each("m1 m2 d1 d2", [volume, naming("m1,m2,d1,d2")]),
    ["m1 m2 d1 d2"],
  ],
  [
    "a series that is the client of another",
    each("e1 e2 e3 pg1 pg2 pg3", [volume, naming("e1,e2,e3")]),
    ["e1 e2 e3", "pg1 pg2 pg3"],
  ],
  [
    "two separate pairs",
    [
      ...each("main copy", [volume, naming("main")]),
      ...each("left right", [volume, naming("left")]),
    ],
    ["main copy", "left right"],
  ],
  ["a volume for each slot", each("kv", [() => volume("d-{{.Task.Slot}}")], replicas(3)), ["kv"]],
  ["services with the label", each("web api", [], label("x")), ["web api"]],
  ["members that opt out", each("a1 a2 a3", [volume], label("false")), []],
  ["numbered workers", each("worker1 worker2 worker3", [() => volume("media")]), []],
  ["the parts of an application", each("web api", [naming("http://web http://api")]), []],
  ["unrelated databases", each("postgres users orders", [volume, naming("postgres any")]), []],
  ["two numbered databases", each("db1 db2", [volume]), []],
  ["different images", each("a1 a2 a3", [volume, (image) => ({ image })]), []],
  ["replicas with one volume", each("web", [volume], replicas(3)), []],
] as const)("the clusters among %s", ([, services, expected]) => {
  const found = recogniseClusters(services, () => []).map((cluster) => cluster.services.join(" "));
  expect(found.map((names) => names.replaceAll("shop_", ""))).toEqual(expected);
});
