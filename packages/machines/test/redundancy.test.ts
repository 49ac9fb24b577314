import type { Client } from "@waggle/client";
import { expect, test } from "vitest";
import { findRedundantNodes } from "../src/swarm/redundancy.ts";

test("groups a volume with its standby copy, and the members of a cluster", async () => {
  const volumes = [
    { Name: "db", Node: { ID: "a" }, Standby: { Copy: { Node: { ID: "b" } } } },
    { Name: "etcd1", Node: { ID: "c" }, ClusterVolumes: ["etcd2"] },
    { Name: "etcd2", Node: { ID: "d" } },
    { Name: "unused" },
  ];
  const labels = { e: "nats", f: "nats", g: "false", h: "false" };
  const services = Object.entries(labels).map(([ID, name]) => ({
    ID,
    Spec: { Labels: { "waggle.cluster": name } },
  }));
  const client = {
    volumes: {
      list: () => Promise.resolve(volumes),
      inspect: (name: string) => Promise.resolve(volumes.find(({ Name }) => Name === name)),
    },
    services: { list: () => Promise.resolve(services) },
    // Each service runs on the node with its id.
    tasks: {
      list: ({ filters }: { filters: { service: string[] } }) =>
        Promise.resolve(filters.service.map((NodeID) => ({ NodeID }))),
    },
  };
  const groups = await findRedundantNodes(client as unknown as Client);
  expect(groups.map((group) => [...group].join("")).sort()).toEqual(["ab", "cd", "ef"]);
});
