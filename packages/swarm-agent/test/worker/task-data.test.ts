import { expect, test } from "vitest";
import type { Mount } from "@waggle/swarm-state";
import { dataOf, findSharedData } from "../../src/worker/earlier-writers.ts";
import { testTask } from "../support/tasks.ts";

const node = { hostname: "host1", os: "linux", architecture: "x86_64" };
const volume = (source: string, options?: Mount["volume"]): Mount => ({
  type: "volume",
  source,
  target: "/data",
  readOnly: false,
  volume: options,
});
const bind = (source: string): Mount => ({ ...volume(source), type: "bind" });
const device = { name: "local", options: { type: "none", o: "bind", device: "/srv/db" } };

test.for<[string, Mount, Mount, string | undefined]>([
  ["one volume", volume("db"), volume("db"), "volume db"],
  ["two volumes", volume("db"), volume("db2"), undefined],
  ["a template", volume("{{.Node.Hostname}}-{{.Task.Slot}}"), volume("host1-3"), "volume host1-3"],
  ["a reader", volume("db"), { ...volume("db"), readOnly: true }, undefined],
  ["anonymous volumes", volume(""), volume(""), undefined],
  ["a subpath", volume("db", { subpath: "a" }), volume("db"), "volume db/a"],
  ["two subpaths", volume("db", { subpath: "a" }), volume("db", { subpath: "b" }), undefined],
  ["nested paths", bind("/srv//db/"), bind("/srv/db/wal"), "/srv/db"],
  ["similar paths", bind("/srv/db"), bind("/srv/db2"), undefined],
  ["a volume that binds a path", volume("db", { driver: device }), bind("/srv"), "/srv/db"],
  ["the root of the host", bind("/srv/db"), bind("/"), undefined],
  ["the Engine's socket", bind("/var/run/docker.sock"), bind("/var/run/docker.sock"), undefined],
  ["the time zone", bind("/etc/localtime"), bind("/etc/localtime"), undefined],
  ["a folder in /etc", bind("/etc/pihole"), bind("/etc/pihole"), "/etc/pihole"],
])("the data that two tasks share: %s", ([, one, other, shared]) => {
  const of = (mount: Mount) => dataOf(testTask({}, { mounts: [mount] }), () => node);
  expect(findSharedData(of(one), of(other))).toBe(shared);
});
