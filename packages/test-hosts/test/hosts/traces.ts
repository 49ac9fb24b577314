import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Hosts } from "../../src/index.ts";

/** Where to look for what is left of hosts once they are closed. */
export interface Traces {
  /** Folder with the set's own. */
  readonly parent: string;
  /** Part of the name of everything that belongs to the set. */
  readonly id: string;
}

export function tracesOf(hosts: Hosts): Traces {
  const folder = dirname(dirname(hosts.all[0]!.directory));
  return { parent: dirname(folder), id: /test-hosts-[0-9a-f]{8}/.exec(folder)![0] };
}

/**
 * Every file, mount, control group, Engine and process of a container that is still there, as text.
 */
export async function findTraces({ parent, id }: Traces): Promise<string[]> {
  const files = (await readdir(parent)).filter((name) => name.startsWith(id));
  const found = files.map((name) => join(parent, name));
  const hierarchies = ["", ...(await readdir("/sys/fs/cgroup"))];
  const groups = hierarchies.map((name) => join("/sys/fs/cgroup", name, id));
  found.push(...groups.filter((group) => existsSync(group)));
  const mounts = (await readFile("/proc/self/mountinfo", "utf8")).split("\n");
  found.push(...mounts.filter((line) => line.includes(id)));
  for (const pid of (await readdir("/proc")).filter((name) => /^\d/.test(name))) {
    const [status, memberships, command] = await Promise.all(
      ["stat", "cgroup", "cmdline"].map((name) =>
        readFile(`/proc/${pid}/${name}`, "utf8").catch(() => ""),
      ),
    );
    const isZombie = status!.includes(") Z ");
    if (!isZombie && (memberships! + command!).includes(id)) found.push(`${status} ${command}`);
  }
  return found;
}
