import { cp, mkdir, readdir, rename, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import {
  isWorkingManager,
  type LocalNode,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const logOf = (node: LocalNode): string => join(node.dataDirectory, "raft");

async function errorOf(node: LocalNode): Promise<string> {
  return (await node.client.info()).Swarm.Error;
}

/** Returns their names. Each has 500 kB. */
async function createConfigs(node: LocalNode, prefix: string, count: number): Promise<string[]> {
  const names = Array.from({ length: count }, (_, index) => `${prefix}-${index}`);
  const Data = Buffer.alloc(500_000).toString("base64");
  for (const Name of names) await node.client.configs.create({ Name, Data });
  return names;
}

function untilWorking(node: LocalNode): Promise<true> {
  return waitUntil(
    `${node.name} to work as a manager`,
    async () => isWorkingManager(await node.client.info()) || undefined,
    { describe: () => errorOf(node) },
  );
}

describe("the only manager", () => {
  let swarm: TestSwarm;
  let node: LocalNode;
  beforeAll(async () => {
    swarm = await startSwarm({ managers: 1, workers: 0 });
    node = swarm.managers[0]!;
    await node.client.secrets.create({ Name: "kept", Data: "a2V5" });
  });
  afterAll(() => swarm.stop());

  test("names the repair for a damaged log, and works again with the complete one", async () => {
    const copy = join(swarm.directory, "copy");
    await swarm.kill(node);
    await cp(logOf(node), copy, { recursive: true });
    const segment = (await readdir(logOf(node))).findLast((name) => name.endsWith(".wal"))!;
    await truncate(join(logOf(node), segment), 10);
    await node.start();
    expect(await errorOf(node)).toMatch(/has lost its Raft log.*only manager.*swarm-node restore/);
    await expect(node.client.swarm.leave()).rejects.toThrow(/--force/);
    await swarm.kill(node);
    await rm(logOf(node), { recursive: true });
    await rename(copy, logOf(node));
    await node.start();
    await node.client.secrets.inspect("kept");
  });

  test("starts without its manager while the log cannot be written, which follows by itself", async () => {
    const obstacle = join(logOf(node), "LOCK");
    await node.stop();
    await mkdir(obstacle);
    await node.start();
    expect(await errorOf(node)).toMatch(/cannot use its Raft log.*starts automatically/);
    await rm(obstacle, { recursive: true });
    await untilWorking(node);
    await node.client.secrets.inspect("kept");
  });

  test("starts its manager again after a write of the log has failed", async () => {
    const segment = (await readdir(logOf(node))).findLast((name) => name.endsWith(".wal"))!;
    const next = (Number.parseInt(segment.slice(4), 16) + 1).toString(16).padStart(16, "0");
    const obstacle = join(logOf(node), `log-${next}.wal`);
    await mkdir(obstacle);
    await expect(createConfigs(node, "failing", 10)).rejects.toThrow();
    expect(await errorOf(node)).toMatch(/cannot use its Raft log.*EISDIR/);
    await rm(obstacle, { recursive: true });
    await untilWorking(node);
    const configs = await node.client.configs.list();
    expect(configs).not.toEqual([]);
    for (const { ID } of configs) await node.client.configs.remove(ID);
  });

  test("frees the disk after large configs were deleted", async () => {
    const names = await createConfigs(node, "large", 60);
    for (const name of names) await node.client.configs.remove(name);
    await waitUntil("a log below 20 MB", async () => {
      const files = (await readdir(logOf(node))).map((name) => stat(join(logOf(node), name)));
      const bytes = (await Promise.all(files)).reduce((sum, { size }) => sum + size, 0);
      return bytes < 20e6 || undefined;
    });
  });
});
