// What only booted machines can show. All trials after the first need its swarm.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { cp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { compareEncryption } from "./encryption.ts";
import { STATE } from "./folders.ts";
import { NODE_ARCHIVE, PROGRAM } from "./laptop.ts";
import { cutPower } from "./qemu.ts";
import { type Argv, output, until } from "./run.ts";
import { DATA, deploy, placesOf, untilOn, untilServed } from "./shop.ts";
import { boot, machineOf, type Site, ssh } from "./site.ts";

/** In the order in which they run. */
export const TRIALS: ReadonlyMap<string, (site: Site) => Promise<void>> = new Map([
  ["add", add],
  ["limits", limits],
  ["encryption", compareEncryption],
  ["reboot", reboot],
  ["cut-source", (site) => cutCopy(site, "source")],
  ["cut-standby", (site) => cutCopy(site, "standby")],
  ["cut-deploy", cutDeploy],
  ["cut-update", cutUpdate],
]);

async function add(site: Site): Promise<void> {
  const command = [
    "swarm-node",
    "machine",
    "add",
    "--open-ports",
    `--node-archive=${NODE_ARCHIVE}`,
  ];
  for (const name of ["m1", "m2"]) {
    console.log(await output([...site.laptop, ...command, `root@${name}`]));
  }
  await deploy(site, "1");
  await untilServed(site, "1");
}

async function limits(site: Site): Promise<void> {
  for (const program of ["httpd", "sleep 7777777"]) {
    const group = `/sys/fs/cgroup$(cut -d: -f3 /proc/$(pgrep -of '^${program}')/cgroup)`;
    const found = await ssh(site, "m2", `cd ${group} && cat memory.max cpu.max pids.max`);
    assert.deepEqual(found.split("\n"), [String(64 * 2 ** 20), "50000 100000", "20"]);
  }
}

/** A container and a process must get their signal, and the time to act on it. */
async function reboot(site: Site): Promise<void> {
  const { source } = await placesOf(site);
  const restart = async (name: string): Promise<void> => {
    const bootId = (): Promise<string> => ssh(site, name, "cat /proc/sys/kernel/random/boot_id");
    const before = await bootId();
    await ssh(
      site,
      name,
      `rm -f ${DATA}/stopped /var/tmp/stopped; systemd-run --on-active=2 systemctl reboot`,
    );
    await until(`the reboot of ${name}`, async () => (await bootId()) !== before);
    assert.doesNotMatch(
      await ssh(site, name, "journalctl -b -1 -o cat _PID=1"),
      /timed out\. Killing/,
    );
  };
  await Promise.all([restart("m1"), restart("m2")]);
  await untilServed(site);
  await untilOn(site, "m2", "pgrep -f '^sleep 7777777'", 5);
  await untilOn(site, source, "pgrep -f '^sh -c trap.*/data/log'", 5);
  await ssh(site, source, `ls ${DATA}/stopped`);
  await ssh(site, "m2", "ls /var/tmp/stopped");
}

/** The power fails when a fifth of a new file has arrived. */
async function cutCopy(site: Site, victim: "source" | "standby"): Promise<void> {
  const places = await placesOf(site);
  const received = "$(</sys/class/net/eth0/statistics/rx_bytes)";
  const before = await ssh(site, places.standby, `echo ${received}`);
  const write = `head -c 20M /dev/urandom >new && md5sum <new && sync && mv new ${DATA}/large && sync`;
  const [sum] = await Promise.all([
    ssh(site, places.source, write),
    untilOn(site, places.standby, `((${received} > ${before} + 4 * 2 ** 20))`),
  ]);
  await cutAndBoot(site, places[victim]);
  // What has only arrived in `incoming` is no part of the copy yet.
  const sums =
    "find /var/lib/docker/volumes/waggle-copy-* -path '*/store-1/data/*' -size +1M -exec md5sum {} +";
  await untilOn(site, places.standby, `${sums} | grep ${sum.slice(0, 32)}`, 10);
  await untilServed(site);
}

/** The power fails when the new container exists. Its image is only seconds old then. */
async function cutDeploy(site: Site): Promise<void> {
  const version = randomUUID();
  await ssh(site, "m2", "ls /var/lib/docker/containers >/run/before");
  const interrupted = deploy(site, version).catch(console.log);
  await untilOn(site, "m2", "ls /var/lib/docker/containers | grep -vFf /run/before");
  await cutAndBoot(site, "m2");
  await interrupted;
  await deploy(site, version);
  await untilServed(site, version);
}

/**
 * The power fails when the unit names the new release. The node must return unasked, and a second
 * update must succeed.
 */
async function cutUpdate(site: Site): Promise<void> {
  const next = join(STATE, "next-release");
  for (const name of ["package.json", "bin", "bundle"]) {
    await cp(join(PROGRAM, "../..", name), join(next, name), { recursive: true });
  }
  await writeFile(join(next, "bin/change"), randomUUID());
  const program = join(next, "bin/swarm-node.cjs");
  const update: Argv = [
    ...site.laptop,
    program,
    "machine",
    "update",
    "m2",
    `--node-archive=${NODE_ARCHIVE}`,
  ];
  await ssh(site, "m2", "touch /run/before");
  const interrupted = output(update).catch(console.log);
  await untilOn(site, "m2", "[ /etc/systemd/system/swarm-node.service -nt /run/before ]");
  await cutAndBoot(site, "m2");
  await interrupted;
  await untilServed(site);
  // Emulated managers are slow enough to lose their leader now and then.
  await until("the second update", () => output(update).then(() => true));
}

async function cutAndBoot(site: Site, name: string): Promise<void> {
  const machine = machineOf(site, name);
  await cutPower(machine);
  console.log(`${name} has lost its power, and boots again.`);
  await boot(site, machine);
}
