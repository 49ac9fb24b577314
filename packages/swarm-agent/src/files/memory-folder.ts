import { chmod, lstat, mkdir, statfs } from "node:fs/promises";
import { join } from "node:path";
import { ExecutorError, textOf } from "../errors.ts";

/** File systems that exist only in memory: tmpfs and ramfs. */
const IN_MEMORY: ReadonlySet<number> = new Set([0x01021994, 0x858458f6]);

/** The usual tmpfs mount points on Linux, in order of preference. */
const PARENTS = ["/run", "/dev/shm"];

/** Candidates for {@link createMemoryFolder}. */
export function memoryFolders(name: string): readonly string[] {
  return PARENTS.map((parent) => join(parent, name));
}

/**
 * Creates the first candidate that is in memory. By default only this user can open it.
 * @throws ExecutorError `platform-unsupported` if no candidate works.
 */
export async function createMemoryFolder(
  candidates: readonly string[],
  mode = 0o700,
): Promise<string> {
  const problems: string[] = [];
  for (const path of candidates) {
    const problem = await create(path, mode).catch(textOf);
    if (problem === undefined) return path;
    problems.push(`${path} ${problem}`);
  }
  throw new ExecutorError(
    "platform-unsupported",
    `secrets and configs need a folder in memory, and none was found (${problems.join("; ")}): mount a tmpfs`,
  );
}

/**
 * Whether the folder exists and belongs to this user. Any user can create folders in `/dev/shm`.
 */
export async function isOwnFolder(path: string): Promise<boolean> {
  const found = await lstat(path).catch(() => undefined);
  return found?.isDirectory() === true && found.uid === process.getuid?.();
}

async function create(path: string, mode: number): Promise<string | undefined> {
  const parent = join(path, "..");
  if (!IN_MEMORY.has((await statfs(parent)).type)) return "is on a disk";
  await mkdir(path, { recursive: true, mode: 0o700 });
  if (!(await isOwnFolder(path))) return "belongs to another user";
  await chmod(path, mode);
  return undefined;
}
