import { readFile, readlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { readProc } from "../../system/processes.ts";

/** The main process of a container, by the Engine's pid. */
export interface ContainerPid {
  readonly containerId: string;
  readonly pid: number;
}

/** Finds the processes of containers in `/proc`, without the Engine. */
export interface LocalProcesses {
  /**
   * Whether the process is alive on this machine. Its control group has the container's id in its
   * name, so no other process with the same pid counts.
   * @throws the system's error if that cannot be read.
   */
  isAlive(process: ContainerPid): Promise<boolean>;
  /**
   * Whether this or an earlier agent has seen a container of this Engine here. If not, the Engine
   * may be elsewhere.
   */
  isEngineLocal(): Promise<boolean>;
}

/** @param directory Where to remember that the Engine is local. */
export function createLocalProcesses(
  socketPath: string,
  directory: string | undefined,
): LocalProcesses {
  const marker = directory === undefined ? undefined : join(directory, "local-engine");
  // Another Engine, or an agent that was moved into a container, may see other processes.
  const place = async (): Promise<string> =>
    `${socketPath} ${await readlink("/proc/self/ns/pid")}\n`;
  const isMarked = async (): Promise<boolean> =>
    marker !== undefined && (await readFile(marker, "utf8")) === (await place());
  const mark = async (): Promise<void> => {
    if (marker === undefined || (await isMarked().catch(() => false))) return;
    await writeFile(marker, await place(), { mode: 0o600 });
  };
  let isSeen = false;
  return {
    isAlive: async ({ containerId, pid }) => {
      if (containerId === "" || !(await readProc(pid, "cgroup")).includes(containerId)) {
        return false;
      }
      if (!/^State:\s+[^ZX\s]/m.test(await readProc(pid, "status"))) return false;
      if (!isSeen) mark().catch(() => undefined);
      isSeen = true;
      return true;
    },
    isEngineLocal: async () => isSeen || (await isMarked().catch(() => false)),
  };
}
