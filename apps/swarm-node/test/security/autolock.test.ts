// @module-tag hosts
// @module-tag docker
import { mkdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { formSwarm } from "@waggle/local-swarm/testing";
import { beforeAll, expect, test } from "vitest";
import { filesWith } from "@waggle/test-hosts";
import { docker, eventually, info, kill, start, swarmNode, untilServing } from "./commands.ts";
import { createMachines, type Machine } from "./machines.ts";

const { a, b, c } = createMachines(["a", "b", "c"]);
beforeAll(async () => {
  await start(a, b, c);
  await formSwarm([a, b], [c]);
});

/** A manager answers when its own disk is locked with the key. */
const unlockKey = (manager: Machine) => docker(manager, "swarm unlock-key --quiet");

test("after a restart, all managers need the unlock key, and their disks show no key", async () => {
  expect(await filesWith(a.dataDirectory, "PRIVATE KEY")).not.toEqual([]);
  const [key] = /SWMKEY-1-\S{43}/.exec(await docker(b, "swarm update --autolock=true"))!;
  for (const manager of [a, b]) expect(await unlockKey(manager)).toBe(key);
  await kill(a, b, c);
  for (const text of ["PRIVATE KEY", "logKey", key.slice(9)]) {
    expect(await filesWith(a.dataDirectory, text)).toEqual([]);
  }
  expect(await filesWith(c.dataDirectory, key.slice(9))).toEqual([]);
  await start(a, b, c);

  expect(await info(a, "LocalNodeState")).toBe("locked");
  expect(await info(c, "LocalNodeState")).toBe("active");
  for (const words of ["service ls", "swarm init", "swarm unlock-key"]) {
    await expect(docker(a, words)).rejects.toThrow('Please use "docker swarm unlock"');
  }
  await expect(docker(a, "swarm unlock", `SWMKEY-1-${"A".repeat(43)}\n`)).rejects.toThrow(
    "invalid key provided",
  );
  await expect(docker(a, "swarm unlock", "nonsense\n")).rejects.toThrow("invalid key string");
  await docker(a, "swarm unlock", `${key}\n`);
  await swarmNode(b, "unlock", key);
  await untilServing(b, "unlocked", 3);
});

test("a manager that cannot write its disk says that the former key is still needed", async () => {
  const obstacle = join(a.dataDirectory, "identity.json.new");
  await eventually(() => mkdirSync(obstacle)).toBeUndefined();
  await expect(docker(a, "swarm unlock-key --rotate")).rejects.toThrow("Keep the former key too");
  rmdirSync(obstacle);
  await eventually(() => unlockKey(a)).toBe(await unlockKey(b));
});

test("autolock can be turned off, also for the old state that a recovery keeps", async () => {
  await kill(a);
  await docker(b, "swarm init --force-new-cluster");
  expect(await filesWith(b.dataDirectory, "logKey")).toEqual([]);
  await swarmNode(b, "autolock off");
  await kill(b);
  // A node that is killed while it stores a gossip key leaves a temporary file.
  const unlocked = await filesWith(b.dataDirectory, "logKey");
  expect(unlocked.filter((path) => !path.endsWith(".new"))).toHaveLength(2);
  await start(b);
  await eventually(() => docker(b, "service ls")).toContain("unlocked");
});
