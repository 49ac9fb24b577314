import { mkdir, open, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { systemCodeOf } from "../errors.ts";
import { ignoreMissing } from "../system/files.ts";
import type { ProcessIdentity, ProcessTable } from "./identity.ts";
import { SMALL_FILE_BYTES_MAX } from "./limits.ts";

/** Exit code of the shell if it must not run the command. */
const NEVER_LAUNCHED_EXIT_CODE = 125;

/**
 * The folder of one task:
 *
 *     launch           boot id, written before the task's shell is started
 *     shim, pid, exit  written by that shell
 *     killed           written before the task is killed, after which there is no exit code
 *     groups           folders of the task's control groups, written before they are created
 *     reason           why the task ended, if that is known
 *     resolv.conf      the task's own file, if it has networks or DNS settings
 *     hosts            the same for /etc/hosts
 *     passwd, group    the same for the accounts, if its service has a user of its own
 *     mounts/          empty mount points for building the task's mount namespace
 *     files/           secrets and configs, only on macOS
 *     variables        ports and addresses of a task with networks
 *     exec/            pid and start time of each command of `docker exec`
 *     output/          raw stdout and stderr
 *     log/             the log
 */
export interface TaskFiles {
  readonly directory: string;
  readonly output: string;
  readonly stdout: string;
  readonly stderr: string;
  readonly logs: string;
  readonly resolver: string;
  readonly hosts: string;
  readonly passwd: string;
  readonly group: string;
  readonly variables: string;
  readonly execs: string;
  /** The process table, for checking whether the recorded processes are alive. */
  readonly table: ProcessTable;
  create(): Promise<void>;
  /** The boot id at the task's start. `undefined` if it was never started. */
  launchedInBoot(): Promise<string | undefined>;
  putLaunch(bootId: string): Promise<void>;
  /**
   * Makes a shell that has not started yet exit immediately, and marks the task as ended. Returns
   * false if the shell was faster.
   */
  forbidLaunch(): Promise<boolean>;
  shim(): Promise<ProcessIdentity | undefined>;
  main(): Promise<ProcessIdentity | undefined>;
  exitCode(): Promise<number | undefined>;
  /**
   * Records that the task is being killed. Never rejects, like `putExitReason`: a task must end on
   * a full disk too. If the write fails, the value is kept only in memory.
   */
  putKilled(): Promise<void>;
  wasKilled(): Promise<boolean>;
  /** Empty if the task has no resource limits. */
  groups(): Promise<readonly string[]>;
  putGroups(groups: readonly string[]): Promise<void>;
  exitReason(): Promise<string | undefined>;
  putExitReason(reason: string): Promise<void>;
  /**
   * Deletes the traces of a process that has ended, except its output. Other objects for this
   * folder are outdated then.
   */
  reset(): Promise<void>;
  remove(): Promise<void>;
}

export function createTaskFiles(directory: string, table: ProcessTable): TaskFiles {
  const at = (name: string): string => join(directory, name);
  let launchedIn: string | undefined;
  // These files never change once they exist.
  const identities = new Map<string, ProcessIdentity>();
  const identity = async (name: string): Promise<ProcessIdentity | undefined> => {
    const known = identities.get(name);
    if (known !== undefined) return known;
    const line = await readLines(at(name));
    const read = line === undefined ? undefined : table.parseIdentity(line);
    if (read !== undefined) identities.set(name, read);
    return read;
  };
  const cache = new Map<string, string>();
  const writeCached = async (name: string, text: string): Promise<void> => {
    cache.set(name, text);
    await writeFile(at(name), `${text}\n`, { mode: 0o600 }).catch(() => undefined);
  };
  const readCached = async (name: string): Promise<string | undefined> =>
    cache.get(name) ?? (await readLines(at(name)));
  return {
    directory,
    output: at("output"),
    stdout: at("output/stdout"),
    stderr: at("output/stderr"),
    logs: at("log"),
    resolver: at("resolv.conf"),
    hosts: at("hosts"),
    passwd: at("passwd"),
    group: at("group"),
    variables: at("variables"),
    execs: at("exec"),
    table,
    create: async () => {
      for (const name of ["log", "output"]) {
        await mkdir(at(name), { recursive: true, mode: 0o700 });
      }
      for (const name of ["stdout", "stderr"]) {
        await writeFile(at(`output/${name}`), "", { flag: "a", mode: 0o600 });
      }
    },
    launchedInBoot: async () => (launchedIn ??= await readLines(at("launch"))),
    putLaunch: async (bootId) => {
      await writeFile(at("launch"), `${bootId}\n`, { mode: 0o600 });
      launchedIn = bootId;
    },
    forbidLaunch: async () => {
      try {
        await writeFile(at("shim"), "given up\n", { mode: 0o600, flag: "wx" });
      } catch (error) {
        if (systemCodeOf(error) === "EEXIST") return false;
        throw error;
      }
      await writeFile(at("exit"), `${NEVER_LAUNCHED_EXIT_CODE}\n`, { mode: 0o600 });
      return true;
    },
    shim: () => identity("shim"),
    main: () => identity("pid"),
    exitCode: async () => {
      const line = await readLines(at("exit"));
      return line !== undefined && /^\d{1,3}$/.test(line) ? Number(line) : undefined;
    },
    putKilled: () => writeCached("killed", ""),
    wasKilled: async () => (await readCached("killed")) !== undefined,
    groups: async () => (await readLines(at("groups")))?.split("\n") ?? [],
    putGroups: (groups) =>
      writeFile(at("groups"), groups.map((group) => `${group}\n`).join(""), { mode: 0o600 }),
    exitReason: () => readCached("reason"),
    putExitReason: (reason) => writeCached("reason", reason),
    reset: () => removeRunFiles(directory),
    remove: () => rm(directory, { recursive: true, force: true, maxRetries: 5 }),
  };
}

async function removeRunFiles(directory: string): Promise<void> {
  for (const name of ["killed", "reason", "pid", "shim", "launch", "exit"]) {
    await rm(join(directory, name), { force: true });
  }
}

/**
 * Reads a small file without its last line feed. `undefined` if it does not exist or is incomplete.
 */
async function readLines(path: string): Promise<string | undefined> {
  await using file = await open(path, "r").catch(ignoreMissing);
  if (file === undefined) return undefined;
  const { bytesRead, buffer } = await file.read({ buffer: Buffer.alloc(SMALL_FILE_BYTES_MAX) });
  const text = buffer.toString("utf8", 0, bytesRead);
  return text.endsWith("\n") ? text.slice(0, -1) : undefined;
}
