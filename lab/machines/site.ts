import { existsSync } from "node:fs";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createHosts, findProgram, removeKeptHosts } from "@waggle/test-hosts";
import { BUILT, STATE } from "./folders.ts";
import { setUpLaptop } from "./laptop.ts";
import { createMachine, type Machine } from "./qemu.ts";
import { type Argv, output, show, until } from "./run.ts";

/** The machines and their laptop. They outlive the command that has made them. */
export interface Site {
  readonly machines: readonly Machine[];
  /** The start of each command on the laptop. */
  readonly laptop: Argv;
}

const SITE_FILE = join(STATE, "site.json");

/** Makes the laptop and the machines `m1`, `m2`, …, which are still off. */
export async function createSite(count: number, hasSeLinux: boolean): Promise<Site> {
  if (existsSync(STATE)) throw new Error("there are machines already. `down` removes them");
  await provideDisk();
  const names = Array.from({ length: count }, (_, index) => `m${index + 1}`);
  await enterStateFolder();
  try {
    const hosts = await createHosts({
      count: count + 1,
      names: [...names, "laptop"],
      ownFiles: ["laptop"],
      engines: false,
      keep: true,
    });
    const [laptop, servers] = [hosts.get("laptop"), hosts.all.slice(0, count)];
    const options = { gateway: laptop.address, hasSeLinux };
    const machines = await Promise.all(servers.map((host) => createMachine(host, options)));
    const site = { machines, laptop: await setUpLaptop(laptop, servers) };
    await writeFile(SITE_FILE, JSON.stringify(site));
    return site;
  } catch (error) {
    await removeSite();
    throw error;
  }
}

/** The site of an earlier command. */
export async function openSite(): Promise<Site> {
  if (!existsSync(SITE_FILE)) throw new Error("there are no machines. `up` makes them");
  return JSON.parse(await readFile(SITE_FILE, "utf8")) as Site;
}

/** Ends the machines and the laptop, and deletes their disks. */
export async function removeSite(): Promise<void> {
  await enterStateFolder();
  await removeKeptHosts();
  await rm(STATE, { recursive: true });
}

/** @throws if there is none with this name. */
export function machineOf({ machines }: Site, name: string): Machine {
  const found = machines.find((machine) => machine.name === name);
  if (found === undefined) throw new Error(`there is no machine ${name}`);
  return found;
}

/** Runs a line of shell as root on a machine, and resolves to its output. */
export function ssh({ laptop }: Site, name: string, line: string): Promise<string> {
  return output([...laptop, "ssh", "-oConnectTimeout=60", "-oServerAliveInterval=30", name, line]);
}

/** Turns a machine on, and waits until systemd has started all its units. */
export async function boot(site: Site, { name, powerOn, log }: Machine): Promise<void> {
  await output(powerOn);
  await until(`the boot of ${name}; see ${log}`, async () =>
    /running|degraded/.test(await ssh(site, name, "systemctl is-system-running --wait || true")),
  );
}

/**
 * Test hosts are in the temporary folder. In their own, ours stay apart from those of
 * `npm run hosts`.
 */
async function enterStateFolder(): Promise<void> {
  await mkdir(STATE, { recursive: true });
  process.env["TMPDIR"] = STATE;
}

async function provideDisk(): Promise<void> {
  const programs = ["qemu-system-x86_64", "qemu-img", "mmdebstrap"];
  if (
    process.getuid?.() !== 0 ||
    process.arch !== "x64" ||
    !programs.every((name) => findProgram(name))
  ) {
    throw new Error(
      "this needs root on x86-64, and: apt-get install qemu-system-x86 qemu-utils mmdebstrap",
    );
  }
  if (existsSync(join(BUILT, "disk"))) return;
  await mkdir(BUILT, { recursive: true, mode: 0o700 });
  if ((await show(["bash", join(import.meta.dirname, "build-disk.sh")], BUILT)) !== 0) {
    throw new Error("the disk was not built. The messages above say why");
  }
}
