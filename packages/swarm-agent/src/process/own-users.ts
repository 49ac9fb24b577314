// On a node that runs as root, each service has an unprivileged user. Its id is in no account
// database of the machine. See docs/decisions/0132-a-user-for-each-service.md.
import { createHash } from "node:crypto";
import { chmod, chown, lstat, mkdir, readlink, symlink } from "node:fs/promises";
import { join } from "node:path";
import type { ContainerSpec } from "@waggle/swarm-state";
import { failAs, isExecutorError, startFailed, systemCodeOf, unsupported } from "../errors.ts";
import { PROGRAM_TIMEOUT_MS } from "../limits.ts";
import { ignoreMissing, isAccessible, readKernelFile } from "../system/files.ts";
import { isRoot } from "../system/processes.ts";
import { runProgram } from "../system/run-program.ts";
import type { TaskFiles } from "./task-files.ts";
import { isIdInUse, type OwnAccount } from "./user.ts";

interface IdRange {
  readonly first: number;
  readonly count: number;
}

/**
 * The ids to choose from. The first range lies above those of `useradd`, `/etc/subuid`, SSSD and
 * systemd's containers. The second is for a node in a user namespace of 65,536 ids, and lies
 * between two ranges of systemd.
 */
const ID_RANGES: readonly IdRange[] = [
  { first: 0x7800_0000, count: 0x0700_0000 },
  { first: 60_706, count: 478 },
];

/** How many ids to try for one service. */
const ATTEMPTS_MAX = 500;

/** The record of an id that the machine uses. No service has this name. */
const FOREIGN = "/";

/** The user of one service. */
export interface OwnUser {
  readonly name: string;
  /** The home folder, as the task sees it. */
  readonly home: string;
  /** The folder to mount at `home`. Absent on a node that cannot mount. */
  readonly homeSource: string | undefined;
  /**
   * Chooses the id and creates the home folder, unless that was done before.
   * @throws ExecutorError `spec-unsupported`, `temporary`, `start-failed`.
   */
  account(): Promise<OwnAccount>;
  /** Call it when the task has ended. Idempotent. */
  release(): Promise<void>;
}

export interface OwnUserOptions {
  /** Holds `ids/ID`, a symbolic link to the service's name, and `homes/SERVICE`. */
  readonly directory: string;
  readonly files: TaskFiles;
  readonly mayMount: boolean;
}

/** `undefined` if the task runs as the user in its spec, or as that of the node. */
export function ownUserOf(
  { user, ownUser: service }: ContainerSpec,
  { directory, files, mayMount }: OwnUserOptions,
): OwnUser | undefined {
  if (service === undefined || user !== "" || !isRoot()) return undefined;
  if (!/^\w[\w.-]*$/.test(service)) throw unsupported(`invalid service name: "${service}"`);
  const name = `waggle-${service}`;
  // The user cannot enter the data directory, so it needs a mount to have its home there.
  const homeSource = mayMount ? join(directory, "homes", service) : undefined;
  const home = mayMount ? `/home/${name}` : temporaryHomeOf(files);
  let account: OwnAccount | undefined;
  const provide = async (): Promise<OwnAccount> => {
    const id = await claimId(join(directory, "ids"), service, await findIdRange());
    await provideHome(homeSource ?? home, id);
    return { id, name, home };
  };
  return {
    name,
    home,
    homeSource,
    account: async () => (account ??= await provide().catch(failToCreate)),
    release: () => removeTemporaryHome(files),
  };
}

/**
 * The home of a task on a node that cannot mount. It is derived from the task's folder, so that a
 * later agent finds it without a record.
 */
function temporaryHomeOf({ directory }: TaskFiles): string {
  return `/var/tmp/waggle-home-${createHash("sha256").update(directory).digest("hex").slice(0, 24)}`;
}

/** Idempotent. Never rejects: what remains is in a folder that the machine cleans. */
export async function removeTemporaryHome(files: TaskFiles): Promise<void> {
  const home = temporaryHomeOf(files);
  if (!(await isAccessible(home))) return;
  // Unlike Node's function, `rm` follows no link that the user swaps in meanwhile.
  await runProgram("rm", ["-rf", home], { timeoutMs: PROGRAM_TIMEOUT_MS }).catch(() => undefined);
}

/** The first range whose ids exist in the node's user namespace. */
async function findIdRange(): Promise<IdRange> {
  const maps = await Promise.all(
    ["uid_map", "gid_map"].map((name) => readKernelFile(`/proc/self/${name}`)),
  );
  const range = ID_RANGES.find((each) => maps.every((map) => isMapped(each, map)));
  if (range !== undefined) return range;
  throw unsupported('the user namespace of this node has no ids for services: set the user "root"');
}

/** A kernel without user namespaces has no map. */
function isMapped({ first, count }: IdRange, map: string): boolean {
  const covers = (line: string): boolean => {
    const [start = 0, , length = 0] = line.trim().split(/\s+/).map(Number);
    return start <= first && first + count <= start + length;
  };
  return map === "" || map.split("\n").some(covers);
}

/**
 * Returns the id of a service. The search starts at a hash of its name, so all nodes choose the
 * same id unless it is taken. An id never gets another name, because files may still have it.
 */
export async function claimId(folder: string, service: string, range: IdRange): Promise<number> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const start = createHash("sha256").update(service).digest().readUInt32BE();
  for (let attempt = 0; attempt < Math.min(range.count, ATTEMPTS_MAX); attempt += 1) {
    const id = range.first + ((start + attempt) % range.count);
    const record = join(folder, String(id));
    if ((await readlink(record).catch(ignoreMissing)) === undefined) {
      // Another task may be faster.
      await symlink((await isIdInUse(id)) ? FOREIGN : service, record).catch(ignoreExisting);
    }
    if ((await readlink(record)) === service) return id;
  }
  throw unsupported("this node has no free id for the user of another service: set a user");
}

async function provideHome(path: string, id: number): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o700 });
  const found = await lstat(path);
  // Any user can create entries in /var/tmp.
  if (!found.isDirectory() || (found.uid !== 0 && found.uid !== id)) {
    throw startFailed(`the task's home folder ${path} belongs to another user: remove it`);
  }
  if (found.uid === id) return;
  await chmod(path, 0o700);
  await chown(path, id, id);
}

function failToCreate(error: unknown): never {
  if (isExecutorError(error)) throw error;
  return failAs("temporary", "could not create the task's user")(error);
}

function ignoreExisting(error: unknown): void {
  if (systemCodeOf(error) !== "EEXIST") throw error;
}
