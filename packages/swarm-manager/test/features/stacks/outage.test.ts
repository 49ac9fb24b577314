import { DEFAULT_UPDATE_CONFIG } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { app, bound, named, StagedData } from "./staged-data.ts";
import { replicas, stack } from "./staged-stack.ts";

const update = (more: object) => ({ update: { ...DEFAULT_UPDATE_CONFIG, ...more } });
const START_FIRST = update({ order: "start-first" });
const port = {
  name: "",
  protocol: "tcp",
  targetPort: 80,
  publishedPort: 81,
  publishMode: "host",
} as const;

test.for([
  ["a volume", [named("uploads")], {}, { cause: "volume", subject: "uploads" }],
  ["a path", [bound("/srv/files")], {}, { cause: "path", subject: "/srv/files" }],
  ["a VOLUME", [], { image: "redis", ...START_FIRST }, { cause: "volume", subject: "/data" }],
  [
    "a host port",
    [],
    { endpoint: { mode: "vip", ports: [port] } },
    { cause: "port", subject: "81" },
  ],
  [
    "a port on loopback",
    [],
    { endpoint: { mode: "vip", ports: [{ ...port, address: "127.0.0.1" }] } },
    { cause: "port", subject: "81", needsHost: true },
  ],
  [
    "a host port and a volume",
    [named("rows")],
    { endpoint: { mode: "vip", ports: [port] } },
    { cause: "port", subject: "81", needsHost: true },
  ],
  ["stop-first", [], {}, { cause: "order" }],
  [
    "all replicas at once",
    [],
    { ...replicas(2), ...update({ parallelism: 0 }) },
    { cause: "order" },
  ],
  ["one replica after the other", [], replicas(2), undefined],
  ["start-first", [], START_FIRST, undefined],
] as const)("the outage in the plan of an update with %s", async ([, mounts, more, outage]) => {
  const data = await StagedData.start();
  await data.put("/srv/files", { a: 1 });
  const web = (version: string, changes = {}) =>
    stack([app("web", version, [...mounts], { ...more, ...changes })]);
  await data.staged.deploy(web("1"));
  const outagesOf = async (spec: ReturnType<typeof web>) =>
    (await data.plan(spec)).changes.map((change) => change.outage);
  expect(await outagesOf(web("2"))).toEqual([outage]);
  expect(await outagesOf(web("1", { labels: { restarts: "nothing" } }))).toEqual([undefined]);
});
