import {
  access,
  constants,
  mkdir,
  readdir,
  readFile,
  rm,
  stat,
  unlink,
  writeFile,
} from "node:fs/promises";
import { join } from "node:path";
import { AgentError } from "../errors.ts";
import { TASK_RECORD_BYTES_MAX } from "../limits.ts";
import { checkDisk } from "./check-disk.ts";
import { syncEntries, writeFileAtomically } from "./files.ts";

/**
 * The file system for the agent's records of tasks. Paths are absolute. Errors have the `code` of
 * the system.
 */
export interface RecordFiles {
  /** Creates a folder and its parents, unless they exist. */
  makeFolder(path: string): Promise<void>;
  /** Names of the files and folders in a folder. */
  list(path: string): Promise<readonly string[]>;
  read(path: string): Promise<string>;
  /** Replaces a file atomically. When it resolves, the content survives a power loss. */
  replace(path: string, content: string): Promise<void>;
  /** Removes a folder with its content, if it exists. */
  removeFolder(path: string): Promise<void>;
  /** Makes the removals in a folder survive a power loss. Default: they may be undone by one. */
  sync?(folder: string): Promise<void>;
  /**
   * Says why the disk of a folder cannot be written and what to do, e.g.
   * `is full: free some space`. Called every few seconds; must not reject. Without it, the agent
   * reports no condition `disk`. A check that `isBrief` need not write.
   */
  problemOf?(folder: string, hadProblem: boolean, isBrief?: boolean): Promise<string | undefined>;
}

/** The default `RecordFiles`: the local file system, through the Node.js `fs` module. */
export const nodeRecordFiles: RecordFiles = {
  makeFolder: async (path) => {
    await mkdir(path, { recursive: true, mode: 0o700 });
  },
  list: (path) => readdir(path),
  read: readBounded,
  replace: writeFileAtomically,
  removeFolder: (path) => rm(path, { recursive: true, force: true }),
  sync: syncEntries,
  problemOf: (folder, hadProblem, isBrief = false) =>
    checkDisk(
      folder,
      () => (isBrief ? access(folder, constants.W_OK) : tryWrite(folder)),
      hadProblem,
    ),
};

async function tryWrite(folder: string): Promise<void> {
  const path = join(folder, "disk-check");
  await writeFile(path, "\n", { mode: 0o600 });
  await unlink(path);
}

async function readBounded(path: string): Promise<string> {
  if ((await stat(path)).size <= TASK_RECORD_BYTES_MAX) return readFile(path, "utf8");
  throw new AgentError("directory-unusable", `${path}: too large for a task record`);
}
