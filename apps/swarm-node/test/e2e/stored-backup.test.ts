import { join } from "node:path";
import { startSwarm } from "@waggle/local-swarm/testing";
import { expect, onTestFinished, test } from "vitest";
import { trySwarmNode } from "./swarm-node-command.ts";

const FILE = join(import.meta.dirname, "..", "fixtures", "backup-1", "swarm.backup");
const KEY = "SWMKEY-1-LOvN+/0ZzoTt5bzplWgeY+8g0nyn0ZmZMt8jlufPXco";

test("a stored backup is restored, and its service runs", async () => {
  const swarm = await startSwarm({ managers: 0, workers: 0 });
  onTestFinished(() => swarm.stop());
  const node = await swarm.startNode("fresh", "--engine=none", "--no-overlay");
  const restored = await trySwarmNode(node, ["restore", FILE, "--without-nodes"], KEY);
  expect(restored).toMatchObject({ code: 0, stderr: "" });

  expect(await node.client.configs.inspect("settings")).toMatchObject({
    Spec: { Data: btoa("a=1") },
  });
  // The backup says that two tasks run. A third shows that this node can start one, with its
  // secret.
  const { ID: id } = await node.client.services.inspect("web");
  await swarm.updateService(id, (spec) => ({ ...spec, Mode: { Replicated: { Replicas: 3 } } }));
  expect(await swarm.running(id, 3)).toHaveLength(3);
});
