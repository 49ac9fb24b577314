import { randomBytes } from "node:crypto";
import { mkdir, readdir, realpath, rename, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readProcess } from "./processes.ts";

/**
 * Change this prefix whenever the naming scheme below changes. Otherwise checkouts of different
 * versions would treat each other's hosts as abandoned.
 */
const PREFIX = "test-hosts";
const KEPT = "kept";

/**
 * The longest path of a socket, and the longest that containerd makes on a host with the longest
 * name.
 */
const SOCKET_PATH_CHARS_MAX = 107;
const LONGEST_SOCKET = "fifteen-letters/run/containerd/containerd.sock.ttrpc";

/**
 * The folder of one set of hosts. Its name says whose it is, so that what a killed process left
 * behind is found and removed, and nothing else: `test-hosts-ID-PID.START`, with numbers in base 36
 * to be short, or `test-hosts-ID-kept` if the set outlives its process.
 */
export interface SetDirectory {
  readonly path: string;
  /** Name of the control group of the set's containers. */
  readonly controlGroup: string;
}

function describe(folder: string, id: string, owner: string): SetDirectory {
  return { path: join(folder, `${PREFIX}-${id}-${owner}`), controlGroup: `${PREFIX}-${id}` };
}

function nameOf(pid: number, startTicks: number): string {
  return `${pid.toString(36)}.${startTicks.toString(36)}`;
}

async function ownName(): Promise<string> {
  const self = await readProcess(process.pid);
  if (self === undefined) throw new Error("no hosts were made: /proc does not show this process");
  return nameOf(process.pid, self.startTicks);
}

export async function createSetDirectory(options: {
  readonly keep: boolean;
}): Promise<SetDirectory> {
  const id = randomBytes(4).toString("hex");
  const owner = options.keep ? KEPT : await ownName();
  const directory = describe(await realpath(tmpdir()), id, owner);
  if (join(directory.path, LONGEST_SOCKET).length > SOCKET_PATH_CHARS_MAX) {
    throw new Error(
      `no hosts were made: sockets below ${directory.path} would have too long a path; set TMPDIR to a shorter folder`,
    );
  }
  await mkdir(directory.path, { mode: 0o755 });
  return directory;
}

/**
 * Takes over the folders of sets whose process has ended, or of those that are kept. A folder is
 * taken by renaming it, so that of several processes only one removes it, and another does if that
 * one is killed too.
 */
export async function claimSetDirectories(which: "abandoned" | "kept"): Promise<SetDirectory[]> {
  const folder = await realpath(tmpdir());
  const own = await ownName();
  const claimed: SetDirectory[] = [];
  for (const name of await readdir(folder)) {
    const [, id, owner] =
      new RegExp(`^${PREFIX}-([0-9a-f]{8})-(${KEPT}|[0-9a-z]+\\.[0-9a-z]+)$`).exec(name) ?? [];
    if (id === undefined || owner === undefined) continue;
    if (which === "kept" ? owner !== KEPT : owner === KEPT || (await isOwnerAlive(owner))) continue;
    const [from, to] = [describe(folder, id, owner), describe(folder, id, own)];
    if (await claim(from.path, to.path)) claimed.push(to);
  }
  return claimed;
}

async function isOwnerAlive(owner: string): Promise<boolean> {
  const pid = Number.parseInt(owner, 36);
  const status = await readProcess(pid);
  return status?.isZombie === false && nameOf(pid, status.startTicks) === owner;
}

/**
 * Claims a folder by renaming it. Returns false if another process was faster, or if it belongs to
 * another user, who could use it to get our processes killed.
 */
async function claim(from: string, to: string): Promise<boolean> {
  try {
    if ((await stat(from)).uid !== process.getuid?.()) return false;
    await rename(from, to);
    return true;
  } catch {
    return false;
  }
}
