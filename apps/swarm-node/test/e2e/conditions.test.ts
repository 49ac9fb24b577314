import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { formSwarm, startSwarm } from "@waggle/local-swarm/testing";
import { expect, onTestFinished, test } from "vitest";
import { METRICS_FLAGS, scrape } from "./monitoring.ts";
import { swarmNode } from "./swarm-node-command.ts";

test("a published port that another program has is shown, until that program ends", async () => {
  const other = createServer().listen(0);
  onTestFinished(() => void other.close());
  await once(other, "listening");
  const { port } = other.address() as AddressInfo;
  const swarm = await startSwarm({ managers: 0, workers: 0 });
  onTestFinished(() => swarm.stop());
  const node = await swarm.startNode("manager", "--no-overlay", ...METRICS_FLAGS);
  await formSwarm([node], []);
  const options = ["--detach", "--name=web", `--publish=${port}:80`];
  await swarmNode(node, "service", "create", ...options, "process", "sleep", "600");

  const metric = /^waggle_node_condition\{.*hostname="manager",kind="port"\} 1$/m;
  await expect.poll(() => scrape(node)).toMatch(metric);
  expect(await swarmNode(node, "node", "ls")).toContain("ready (problem: port)");
  expect(await swarmNode(node, "explain", "service", "web")).toContain(
    `Its port ${port}/tcp is not open on 1 node (manager).`,
  );

  other.close();
  await expect.poll(() => scrape(node)).not.toMatch(metric);
});
