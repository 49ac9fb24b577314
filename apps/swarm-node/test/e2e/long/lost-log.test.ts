import { cp, mkdir, readdir, rename, rm, stat, truncate } from "node:fs/promises";
import { join } from "node:path";
import {
  isWorkingManager,
  type LocalNode,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { readIdentity } from "@waggle/node/maintenance";
import { systemDisk } from "@waggle/node/host";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { unlockIdentity } from "../../../../../packages/node/src/base/identity/identity-file.ts";
import { isRunning } from "../processes.ts";

const LOST = /has lost its Raft log.*It does not vote/;

const logOf = (node: LocalNode): string => join(node.dataDirectory, "raft");

async function errorOf(node: LocalNode): Promise<string> {
  return (await node.client.info()).Swarm.Error;
}

async function raftIdOf(node: LocalNode): Promise<number | undefined> {
  return unlockIdentity((await readIdentity(systemDisk, node.dataDirectory))!).manager?.raftId;
}

/** Repeats the request until a leader has confirmed it. */
function createSecret(node: LocalNode, name: string): Promise<true> {
  return waitUntil(`the secret ${name}`, async () => {
    await node.client.secrets
      .inspect(name)
      .catch(() => node.client.secrets.create({ Name: name, Data: "a2V5" }));
    return true as const;
  });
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

async function untilRejoined(node: LocalNode, formerId: number | undefined): Promise<void> {
  await waitUntil("a new Raft id", async () => (await raftIdOf(node)) !== formerId || undefined);
  await untilWorking(node);
  await waitUntil("three voters", async () => {
    const { Raft: raft } = (await node.client.info()).Swarm;
    return (raft?.Voters === 3 && raft.Learners === 0) || undefined;
  });
}

describe("one of three managers", () => {
  let swarm: TestSwarm;
  let [first, damaged, third] = [] as unknown as [LocalNode, LocalNode, LocalNode];
  beforeAll(async () => {
    swarm = await startSwarm({ managers: 3, workers: 0 });
    [first, damaged, third] = swarm.managers as [LocalNode, LocalNode, LocalNode];
  });
  afterAll(() => swarm.stop());

  test("does not vote with an older copy of its log, keeps its task, and rejoins when there is a quorum", async () => {
    const constraint = [`node.id==${await swarm.nodeIdOf(damaged)}`];
    const [task] = await swarm.running(await swarm.createService("pinned", 1, { constraint }), 1);
    const [formerId, copy] = [await raftIdOf(damaged), join(swarm.directory, "copy")];
    await swarm.kill(third);
    await createSecret(first, "earlier");
    damaged.signal("SIGSTOP");
    await cp(logOf(damaged), copy, { recursive: true });
    damaged.signal("SIGCONT");
    await createSecret(first, "confirmed");
    await createSecret(first, "later");
    await Promise.all([swarm.kill(first), swarm.kill(damaged)]);
    await rm(logOf(damaged), { recursive: true });
    await rename(copy, logOf(damaged));

    await Promise.all([damaged.start(), third.start()]);
    expect(await errorOf(damaged)).toMatch(LOST);
    expect(await errorOf(damaged)).not.toContain("force-new-cluster");
    await expect(damaged.client.secrets.list()).rejects.toThrow(LOST);
    await expect(damaged.client.swarm.recover()).rejects.toThrow(/cannot be recovered here/);
    await expect(third.client.secrets.list()).rejects.toThrow(/does not have a leader/);
    expect(isRunning(task!.Status.ContainerStatus!.PID)).toBe(true);

    await first.start();
    await untilRejoined(damaged, formerId);
    for (const node of swarm.managers) await node.client.secrets.inspect("confirmed");
  });

  test("rejoins after its log was deleted, also without a witness", async () => {
    const formerId = await raftIdOf(damaged);
    await swarm.kill(damaged);
    for (const name of await readdir(damaged.dataDirectory)) {
      if (/^(raft|witness)/.test(name))
        await rm(join(damaged.dataDirectory, name), { recursive: true });
    }
    await damaged.start();
    await untilRejoined(damaged, formerId);
    await swarm.kill(first);
    await createSecret(damaged, "with-its-vote");
  });
});

describe("the only manager", () => {
  let swarm: TestSwarm;
  let node: LocalNode;
  beforeAll(async () => {
    swarm = await startSwarm({ managers: 1, workers: 0 });
    node = swarm.managers[0]!;
    await createSecret(node, "kept");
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
    expect(await errorOf(node)).toMatch(/cannot use its Raft log.*starts by itself/);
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
