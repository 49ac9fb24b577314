import { formSwarm, createRootlessNode, type LocalNode } from "@waggle/local-swarm/testing";
import { createHosts, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createLaptop, folderWith } from "../../../../packages/deploy/test/shipping.ts";

describe("a process with a folder, on nodes without root or Engines", { tags: ["hosts"] }, () => {
  let hosts: Hosts;
  let nodes: LocalNode[];
  beforeAll(async () => {
    hosts = await createHosts({ count: 2, engines: false });
    nodes = await Promise.all(hosts.all.map((host) => createRootlessNode(host)));
    await Promise.all(nodes.map((node) => node.start()));
    await formSwarm(nodes.slice(0, 1), nodes.slice(1));
  });
  afterAll(() => hosts.close());

  test("runs on each node, and `explain` says that it can read their keys", async () => {
    const { client } = nodes[0]!;
    const { ship } = await createLaptop(client);
    const path = await folderWith({
      server: "#!/bin/sh\ncat node_modules/greeting; exec sleep 1000",
      "node_modules/greeting": "hello\n",
    });
    const Bundle = await ship({ kind: "folder", name: "shop_api", path });
    await client.services.create({
      Name: "api",
      Mode: { Global: {} },
      TaskTemplate: { ContainerSpec: { Image: "process", Bundle, Command: ["./server"] } },
    });
    const output = async (): Promise<string[]> => {
      const lines = [];
      for await (const { text } of client.services.logs("api")) lines.push(text);
      return lines;
    };
    await expect.poll(output).toEqual(["hello", "hello"]);
    expect(JSON.stringify(await client.services.explain("api"))).toContain(
      "On 2 nodes it runs as the node's own user, so it can read the node's keys.",
    );
  });
});
