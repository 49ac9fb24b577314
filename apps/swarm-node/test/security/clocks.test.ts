// @module-tag hosts
// @module-tag docker
// @module-tag openssl
// @module-tag libfaketime
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { formSwarm } from "@waggle/local-swarm/testing";
import { AUTHORITY_VALIDITY_MS, createAuthority } from "@waggle/swarm-identity";
import { beforeAll, expect, test } from "vitest";
import {
  docker,
  eventually,
  identityOf,
  info,
  joinCommand,
  kill,
  start,
  untilServing,
} from "./commands.ts";
import { createMachines, type Machine } from "./machines.ts";

const { a, b, c, d, directory } = createMachines(["a", "b", "c", "d"], { ownClocks: true });
const all = [a, b, c, d];
beforeAll(async () => {
  d.setClock("-2h");
  await start(...all);
  await formSwarm([a, b, c], []);
});

async function restartAt(offset: string, ...machines: Machine[]): Promise<void> {
  await kill(...machines);
  for (const machine of machines) machine.setClock(offset);
  await start(...machines);
}

const keyOf = async (machine: Machine) => (await identityOf(machine)).credentials!.key;

test("a machine can join if its clock is wrong by minutes, but not by hours", async () => {
  const words = await joinCommand(a, "worker");
  await expect(docker(d, words)).rejects.toThrow(
    /the clocks differ: it is 20\S+ on this machine, and 20\S+ on the manager.*timedatectl/,
  );
  await restartAt("-30m", d);
  await docker(d, words);
  await untilServing(a, "web", 4);
});

test("running nodes renew their certificates with new keys, and no task restarts", async () => {
  const tasks = await docker(a, "service ps --quiet web");
  const keys = await Promise.all(all.map(keyOf));
  for (const machine of all) machine.setClock("+80d");
  for (const [at, machine] of all.entries())
    await eventually(() => keyOf(machine)).not.toBe(keys[at]);
  expect(await docker(a, "service ps --quiet web")).toBe(tasks);
});

test("a swarm that was off for a year comes back without a person", async () => {
  await restartAt("+445d", ...all);
  await untilServing(b, "next-year", 4);
  for (const machine of all) {
    await eventually(async () => (await identityOf(machine)).credentials?.isProvisional).toBe(
      false,
    );
  }
});

test("a worker whose clock is a year behind continues, and logs the clocks", async () => {
  await restartAt("+80d", d);
  await untilServing(a, "behind", 4);
  await eventually(() => readFileSync(d.logFile, "utf8")).toContain(
    "the clocks of this machine and of the leader differ",
  );
});

test("a worker whose clock is a year ahead names the clock, and returns when it is corrected", async () => {
  await restartAt("+810d", d);
  await eventually(() => info(d, "Error")).toMatch(
    /clock of this machine.*expired at.*timedatectl/,
  );
  d.setClock("+445d");
  await untilServing(a, "corrected", 4);
  await eventually(() => info(d, "Error")).toBe("");
});

test("the swarm continues when all clocks are set to a time before its root was created", async () => {
  await restartAt("-365d", ...all);
  await untilServing(b, "last-year", 4);
});

test("docker info warns before an own root expires, and a rotation ends the warning", async () => {
  await restartAt("+450d", ...all);
  await untilServing(b, "again", 4);
  const own = createAuthority(Date.now() - AUTHORITY_VALIDITY_MS + 850 * 86_400_000);
  const [certificate, key] = [join(directory, "own.crt"), join(directory, "own.key")];
  writeFileSync(certificate, own.certificate);
  writeFileSync(key, own.key);
  await docker(a, `swarm ca --rotate --ca-cert ${certificate} --ca-key ${key}`);
  await restartAt("+849d", ...all);
  // A manager shows warnings only while it knows the leader.
  await untilServing(a, "last-day", 4);
  expect(await info(a, "Warnings")).toContain("The root certificate of this swarm expires at");
  await docker(a, "swarm ca --rotate");
  expect(await info(a, "Warnings")).toBe("[]");
  await restartAt("+900d", ...all);
  await untilServing(b, "new-root", 4);
});
