import { spawn } from "node:child_process";
import { cp, mkdir, mkdtemp, readdir, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createObjectId } from "@waggle/swarm-identity";
import { describe, expect, onTestFinished, test } from "vitest";
import { isRunning, MachineTenancy } from "../../src/system/predecessor/tenancy.ts";
import { readTenants, writeTenants } from "../../src/system/predecessor/record.ts";
import { createSilentLogger } from "../support/silent-logger.ts";

function open(dataDirectory: string, engineSocket?: string) {
  return MachineTenancy.open({ dataDirectory, engineSocket, logger: createSilentLogger() });
}

/** Runs a member in the directory. Returns a function that stops it. */
async function runMember(dataDirectory: string, nodeId: string): Promise<() => Promise<void>> {
  const [tenancy, stopped] = [await open(dataDirectory), new AbortController()];
  onTestFinished(() => stopped.abort());
  await tenancy.begin(nodeId, stopped.signal);
  await tenancy.close();
  return async () => {
    stopped.abort();
    await expect.poll(() => isRunning(nodeId)).toBe(false);
  };
}

/** Starts a node without an identity in an empty directory. */
async function startEmpty(dataDirectory: string, engineSocket?: string): Promise<void> {
  await rm(dataDirectory, { recursive: true, force: true });
  await mkdir(dataDirectory, { recursive: true });
  const tenancy = await open(dataDirectory, engineSocket);
  await tenancy.endPredecessors();
  await tenancy.close();
}

/** A running member with one task. */
async function setup() {
  const parent = await mkdtemp(join(tmpdir(), "waggle-tenancy-"));
  onTestFinished(() => rm(parent, { recursive: true }));
  const [directory, nodeId] = [join(parent, "a", "data"), createObjectId()];
  await mkdir(directory, { recursive: true });
  const stop = await runMember(directory, nodeId);
  const env = { WAGGLE_NODE_ID: nodeId, WAGGLE_TASK_ID: createObjectId() };
  const task = spawn("/bin/sleep", ["600"], { env, detached: true, stdio: "ignore" });
  onTestFinished(() => void task.kill());
  return { parent, directory, nodeId, stop, task };
}

describe.skipIf(process.platform !== "linux")("a node in an empty data directory", () => {
  test("ends the tasks of the node that had this directory, and forgets it", async () => {
    const { parent, directory, stop, task } = await setup();
    await stop();
    await startEmpty(directory);
    await expect.poll(() => task.signalCode).toBe("SIGTERM");
    expect(await readdir(join(parent, "a"))).toEqual(["data"]);
  });

  test("remembers that node until the Engine has removed its containers", async () => {
    const { parent, directory, nodeId, stop, task } = await setup();
    await stop();
    await startEmpty(directory, join(parent, "stopped-engine.sock"));
    await expect.poll(() => task.signalCode).toBe("SIGTERM");
    expect(await readTenants(directory)).toMatchObject([{ nodeId }]);
  });

  test("leaves a stopped node in another directory alone, also with a copy of its record", async () => {
    const { parent, stop, task } = await setup();
    await stop();
    await cp(join(parent, "a"), join(parent, "b"), { recursive: true });
    await startEmpty(join(parent, "b", "data"));
    await startEmpty(join(parent, "a", "other"));
    expect(task.signalCode).toBeNull();
  });

  test("leaves a node alone that still runs", async () => {
    const { directory, task } = await setup();
    await startEmpty(directory);
    expect(task.signalCode).toBeNull();
  });

  test("leaves a stopped node alone that has moved to another path", async () => {
    const { parent, directory, nodeId, stop, task } = await setup();
    await stop();
    await rename(directory, join(parent, "moved"));
    const stopMoved = await runMember(join(parent, "moved"), nodeId);
    await stopMoved();
    await startEmpty(directory);
    expect(task.signalCode).toBeNull();
  });

  test("leaves a node whose disk may not be mounted alone, until it joins a swarm", async () => {
    const { directory, nodeId, stop, task } = await setup();
    await stop();
    await writeTenants(directory, [{ nodeId, device: -1, taskIds: [] }]);
    await startEmpty(directory);
    expect(task.signalCode).toBeNull();
    await runMember(directory, createObjectId());
    await expect.poll(() => task.signalCode).toBe("SIGTERM");
  });
});
