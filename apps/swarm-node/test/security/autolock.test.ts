// @module-tag hosts
// @module-tag docker
import { mkdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { formSwarm } from "@waggle/local-swarm/testing";
import { beforeAll, expect, test } from "vitest";
import { filesWith } from "@waggle/test-hosts";
import { isRunning } from "../e2e/processes.ts";
import {
  docker,
  eventually,
  info,
  kill,
  start,
  swarmNode,
  untilServing,
  untilVoters,
} from "./commands.ts";
import { createMachines, type Machine } from "./machines.ts";

const { a, b, c, d, e } = createMachines(["a", "b", "c", "d", "e"]);
beforeAll(async () => {
  await start(a, b, c, d, e);
  await formSwarm([a, b, c], [d, e]);
});

/** A manager answers when its own disk is locked with the key. */
const unlockKey = (manager: Machine) => docker(manager, "swarm unlock-key --quiet");

test("after a restart, all managers need the unlock key, and their disks show no key", async () => {
  expect(await filesWith(a.dataDirectory, "PRIVATE KEY")).not.toEqual([]);
  const [key] = /SWMKEY-1-\S{43}/.exec(await docker(b, "swarm update --autolock=true"))!;
  for (const manager of [a, b, c]) expect(await unlockKey(manager)).toBe(key);
  await kill(a, b, c, e);
  for (const text of ["PRIVATE KEY", "logKey", key.slice(9)]) {
    expect(await filesWith(a.dataDirectory, text)).toEqual([]);
  }
  expect(await filesWith(e.dataDirectory, key.slice(9))).toEqual([]);
  await start(a, b, c, e);

  expect(await info(a, "LocalNodeState")).toBe("locked");
  expect(await info(e, "LocalNodeState")).toBe("active");
  for (const words of ["service ls", "swarm init", "swarm unlock-key"]) {
    await expect(docker(a, words)).rejects.toThrow('Please use "docker swarm unlock"');
  }
  await expect(docker(a, "swarm unlock", `SWMKEY-1-${"A".repeat(43)}\n`)).rejects.toThrow(
    "invalid key provided",
  );
  await expect(docker(a, "swarm unlock", "nonsense\n")).rejects.toThrow("invalid key string");
  for (const manager of [a, b]) await docker(manager, "swarm unlock", `${key}\n`);
  await swarmNode(c, "unlock", key);
  await untilServing(c, "unlocked", 5);
});

test("a manager that missed a rotation opens with the former key, and then takes the new one", async () => {
  const former = await unlockKey(a);
  await kill(c);
  await eventually(() => unlockKey(a)).toBe(former);
  const key = await docker(a, "swarm unlock-key --rotate --quiet");
  await start(c);
  await expect(docker(c, "swarm unlock", key)).rejects.toThrow("use the former one");
  await docker(c, "swarm unlock", former);
  await eventually(() => unlockKey(c)).toBe(key);
  await kill(c);
  await start(c);
  await expect(docker(c, "swarm unlock", former)).rejects.toThrow("invalid key provided");
  await docker(c, "swarm unlock", key);
});

test("a manager that cannot write its disk says that the former key is still needed", async () => {
  const obstacle = join(a.dataDirectory, "identity.json.new");
  await eventually(() => mkdirSync(obstacle)).toBeUndefined();
  await expect(docker(a, "swarm unlock-key --rotate")).rejects.toThrow("Keep the former key too");
  rmdirSync(obstacle);
  await eventually(() => unlockKey(a)).toBe(await unlockKey(b));
});

test("a promoted worker is locked; without the key it can only leave, which stops its tasks", async () => {
  await docker(a, "node promote d");
  await untilVoters(d, 4);
  const nodeId = await info(d, "NodeID");
  const tasks = await a.client.tasks.list();
  const pids = tasks
    .filter((task) => task.NodeID === nodeId)
    .map((task) => task.Status.ContainerStatus?.PID);
  await kill(d);
  await start(d);
  expect(pids.filter(isRunning)).not.toEqual([]);
  await expect(docker(d, "swarm leave")).rejects.toThrow("--force");
  await docker(d, "swarm leave --force");
  await eventually(() => pids.filter(isRunning)).toEqual([]);
  expect(await info(d, "LocalNodeState")).toBe("inactive");
});

test("without the manager that created it, a recovered swarm keeps root, lock and workers", async () => {
  const [root, key] = [await docker(b, "swarm ca"), await unlockKey(b)];
  await kill(a, c);
  await docker(b, "swarm init --force-new-cluster");
  expect([await docker(b, "swarm ca"), await unlockKey(b)]).toEqual([root, key]);
  await untilServing(b, "recovered", 2);
});

test("autolock can be turned off, also for the old state that a recovery keeps", async () => {
  expect(await filesWith(b.dataDirectory, "logKey")).toEqual([]);
  await swarmNode(b, "autolock off");
  await kill(b);
  // A node that is killed while it stores a gossip key leaves a temporary file.
  const unlocked = await filesWith(b.dataDirectory, "logKey");
  expect(unlocked.filter((path) => !path.endsWith(".new"))).toHaveLength(2);
  await start(b);
  await eventually(() => docker(b, "service ls")).toContain("recovered");
});
