// @module-tag hosts
// @module-tag docker
import { setTimeout as sleep } from "node:timers/promises";
import type { LocalNode } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openStoredSwarm, type StoredSwarm } from "../e2e/open-stored-swarm.ts";
import {
  docker,
  eventually,
  identityOf,
  joinCommand,
  nodeColumn,
  start,
  swarmNode,
  untilServing,
  untilVoters,
} from "./commands.ts";

/**
 * The change takes a fixed time, in which writes without a pause would keep all processors busy.
 */
const WRITE_PAUSE_MS = 50;

let swarm: StoredSwarm;
let nodes: LocalNode[];
let oldJoin: string;
beforeAll(async () => {
  swarm = await openStoredSwarm("59845c1", []);
  nodes = ["n1", "n2", "n3", "n4"].map((name) => swarm.node(name));
  await start(...nodes.slice(0, 3));
});
afterAll(() => swarm.close());

const stage = async () => (await nodes[0]!.client.swarm.inspect()).CertificateUpgrade;

test("the managers of release 59845c1 get certificates, and wait for a worker that is off", async () => {
  const [manager] = nodes as [LocalNode];
  await eventually(() => nodeColumn(manager, "TLSStatus")).toBe("Ready Ready Ready Unknown");
  await untilServing(manager, "mixed", 2);
  expect(await stage()).toBe("issuing");
  oldJoin = await joinCommand(manager, "worker");
  expect(oldJoin).toContain("WGTKN-1-");
  expect(await swarmNode(manager, "ca status")).toMatch(/n4 +\w+ +none/);
  await expect(docker(manager, "node promote n4")).rejects.toThrow("still uses a shared secret");
});

test("with the last node, the swarm changes to certificates while it serves", async () => {
  await nodes[3]!.start();
  await untilServing(nodes[0]!, "switching", 3);
  const tasks = await docker(nodes[0]!, "service ps --quiet switching");
  for (let round = 0; (await stage()) !== "late-nodes"; round += 1) {
    await nodes[round % 3]!.client.nodes.update("n4", (spec) => ({
      ...spec,
      Labels: { ...spec.Labels, round: String(round) },
    }));
    await sleep(WRITE_PAUSE_MS);
  }
  for (const node of nodes) await eventually(() => identityOf(node)).not.toHaveProperty("nodeKey");
  await untilServing(nodes[1]!, "switched", 3);
  expect(await docker(nodes[0]!, "service ps --quiet switching")).toBe(tasks);
  expect(await joinCommand(nodes[0]!, "worker")).toContain("SWMTKN-1-");
  await docker(nodes[0]!, "node promote n4");
  await untilVoters(nodes[3]!, 4);
});

test("tokens of the old form work until ca finish replaces them", async () => {
  const late = swarm.node("late");
  await late.start();
  await docker(late, oldJoin);
  expect(await identityOf(late)).toMatchObject({ version: 2, credentials: {} });
  await docker(late, "swarm leave");
  expect(await swarmNode(nodes[1]!, "ca finish")).toContain("cannot be undone");
  expect(await stage()).toBeUndefined();
  await expect(docker(late, oldJoin)).rejects.toThrow("invalid join token");
  await docker(late, await joinCommand(nodes[0]!, "worker"));
});
