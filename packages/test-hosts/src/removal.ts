import { existsSync } from "node:fs";
import { readdir, readFile, rm, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { runCommand } from "./command.ts";
import { REMOVAL_TIMEOUT_MS } from "./limits.ts";
import { killProcesses, poll } from "./processes.ts";
import type { SetDirectory } from "./set-directory.ts";

/**
 * The file in the folder of a set that names the control group with the memory limits of its hosts.
 */
export const MEMORY_GROUP_FILE = ".memory-group";

/**
 * Removes a set of hosts, even a partly created one: processes, mounts, control groups and files.
 * The network disappears with the last process and mount that reference it. Can be retried after a
 * failure.
 */
export async function removeSet({ path, controlGroup }: SetDirectory): Promise<void> {
  const hosts = (await namesIn(path)).map((name) => join(path, name));
  const namespaces = [
    join(path, ".switch"),
    ...hosts.flatMap((host) => [join(host, "net"), join(host, "uts")]),
  ];
  await killProcesses(
    { namespaces: namespaces.filter((file) => existsSync(file)), controlGroup },
    REMOVAL_TIMEOUT_MS,
  );
  await Promise.all(hosts.map(removeShimSockets));
  await unmountBelow(path);
  const memoryGroup = await readFile(join(path, MEMORY_GROUP_FILE), "utf8").catch(() => "");
  await removeControlGroups(controlGroup, memoryGroup);
  await rm(path, { recursive: true, force: true });
}

/** Removes the sockets that killed containerd shims leave in a machine-wide folder. */
async function removeShimSockets(host: string): Promise<void> {
  const containers = join(host, "run/containerd/daemon/io.containerd.runtime.v2.task/moby");
  for (const id of await namesIn(containers)) {
    const file = join(containers, id, "address");
    if (!existsSync(file)) continue;
    const address = await readFile(file, "utf8");
    if (address.startsWith("unix:///")) await rm(address.slice("unix://".length), { force: true });
  }
}

/** Lists a folder. Empty if it does not exist. */
async function namesIn(folder: string): Promise<string[]> {
  try {
    return await readdir(folder);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return [];
    throw error;
  }
}

/**
 * Unmounts everything below `path`.
 * @throws if a mount remains, because removing the folder would then delete the mounted files.
 */
async function unmountBelow(path: string): Promise<void> {
  const mounts = await mountsBelow(path);
  if (mounts.length === 0) return;
  // A lazy unmount succeeds even if another program is using the mount.
  await runCommand(["umount", "--lazy", ...mounts.reverse()]).catch(() => undefined);
  const left = await mountsBelow(path);
  if (left.length > 0) {
    throw new Error(
      `still mounted, so ${path} was not deleted: ${left.join(", ")}; unmount them, then delete it`,
    );
  }
}

interface Mount {
  readonly point: string;
  readonly type: string;
}

/** In the order in which they were mounted. */
async function readMounts(): Promise<Mount[]> {
  const lines = (await readFile("/proc/self/mountinfo", "utf8")).trimEnd().split("\n");
  return lines.map((line) => {
    const [before = "", after = ""] = line.split(" - ");
    const point = (before.split(" ")[4] ?? "").replace(/\\([0-7]{3})/g, (_, code: string) =>
      String.fromCharCode(Number.parseInt(code, 8)),
    );
    return { point, type: after.split(" ")[0] ?? "" };
  });
}

async function mountsBelow(path: string): Promise<string[]> {
  const mounts = await readMounts();
  return mounts.map(({ point }) => point).filter((point) => point.startsWith(`${path}/`));
}

async function removeControlGroups(name: string, memoryGroup: string): Promise<void> {
  const hierarchies = (await readMounts()).filter(({ type }) => /^cgroup2?$/.test(type));
  const groups = new Set(hierarchies.map(({ point }) => join(point, name)));
  if (memoryGroup.endsWith(`/${name}`)) groups.add(memoryGroup);
  await Promise.all(
    [...groups].map((group) =>
      // The group is busy until the killed processes have fully exited.
      poll(`the control group ${name} to be empty`, REMOVAL_TIMEOUT_MS, () =>
        removeControlGroup(group),
      ),
    ),
  );
}

/** Resolves to whether the group is gone. Its files cannot be deleted, and need not be. */
async function removeControlGroup(path: string): Promise<boolean> {
  try {
    const entries = await readdir(path, { withFileTypes: true });
    for (const entry of entries) {
      if (entry.isDirectory()) await removeControlGroup(join(path, entry.name));
    }
    await rmdir(path);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT";
  }
}
