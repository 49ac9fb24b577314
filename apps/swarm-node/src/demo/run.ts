import { existsSync } from "node:fs";
import { lstat, mkdir, mkdtemp, readdir, readlink, rename, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { isServed } from "@waggle/node/internal/host";
import { unavailable } from "../errors.ts";
import { swarmNodeProgram } from "../own-files.ts";
import { cleanUpRun, runWhenKilled } from "./clean-up.ts";
import { openManagerProxy } from "./manager-proxy.ts";

const SOCKET = "docker.sock";
const RUN_PREFIX = "run-";

/** One run of the demo: its files, and a socket to control its swarm. */
export interface Run {
  readonly directory: string;
  /** Forwards to a running manager. The path is always the same, unless another demo is running. */
  readonly socketPath: string;
  /** Sets the managers' sockets. Each connection goes to the first one that accepts it. */
  forwardTo(managers: () => readonly string[]): void;
  /**
   * Stops everything and deletes all files.
   * @throws NodeError `unavailable` if something does not stop.
   */
  close(): Promise<void>;
}

/** A short path, because socket paths have a maximum length. */
export function defaultDirectory(): string {
  return `/tmp/waggle-${process.getuid?.() ?? 0}`;
}

/**
 * Creates the folder and the control socket for one run of the demo.
 *
 * @param directory - Contains the folders of this user's runs.
 * @throws NodeError `unavailable` if other users can write to the directory, because they could
 *   replace the socket.
 */
export async function openRun(directory: string): Promise<Run> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const found = await lstat(directory);
  if (!found.isDirectory() || found.uid !== process.getuid?.() || (found.mode & 0o022) !== 0) {
    throw unavailable(
      `${directory} is not a folder that only you can write to. Remove it, or choose another one with --directory.`,
    );
  }
  const run = await mkdtemp(join(directory, RUN_PREFIX));
  const stopWatching = runWhenKilled(
    [...swarmNodeProgram(), "demo", "--clean-up", run],
    join(run, "clean-up.log"),
  );
  let managers: () => readonly string[] = () => [];
  // The demo itself serves this socket. So a later demo can find out whether this one is running.
  const proxy = await openManagerProxy(join(run, SOCKET), () => managers());
  return {
    directory: run,
    socketPath: await publishSocket(directory, run),
    forwardTo: (paths) => {
      managers = paths;
    },
    close: async () => {
      const common = join(directory, SOCKET);
      const target = await readlink(common).catch(() => undefined);
      if (target === join(run, SOCKET)) await rm(common, { force: true });
      try {
        await cleanUpRun(run);
      } finally {
        await proxy.close();
        await stopWatching();
      }
    },
  };
}

/**
 * Creates a link from the common path to the socket of this run. Returns the path to use. If
 * another demo uses the common path, this is the socket of the run itself.
 */
async function publishSocket(directory: string, run: string): Promise<string> {
  const own = join(run, SOCKET);
  const common = join(directory, SOCKET);
  if (await isServed(common)) return own;
  const link = join(run, "link");
  await symlink(own, link);
  await rename(link, common);
  return common;
}

/** Returns the folders of runs that were killed and not cleaned up. */
export async function killedRuns(directory: string): Promise<readonly string[]> {
  const killed: string[] = [];
  for (const name of await readdir(directory)) {
    const run = join(directory, name);
    // A run without a socket is just being created.
    if (!name.startsWith(RUN_PREFIX) || !existsSync(join(run, SOCKET))) continue;
    if (!(await isServed(join(run, SOCKET)))) killed.push(run);
  }
  return killed;
}
