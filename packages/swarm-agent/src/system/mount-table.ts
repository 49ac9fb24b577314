import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { ignoreCodes } from "./files.ts";

/** After an error, newer releases of ext4 keep `rw`, and add one of these options. */
export const EXT4_STOPPED: readonly string[] = ["emergency_ro", "shutdown"];

/** A line of `/proc/PID/mountinfo`. */
export interface Mount {
  readonly id: string;
  readonly parentId: string;
  /** `MAJOR:MINOR`. It may differ after a reboot. */
  readonly device: string;
  readonly root: string;
  readonly directory: string;
  readonly type: string;
  /** The superblock options, shared by all mounts of the file system. */
  readonly options: readonly string[];
  /** Whether this mount has the option `ro`, whatever its file system has. */
  readonly isReadOnly?: boolean;
}

/**
 * Maps a path in a file system to its location under a mount. In a container, only a subtree may be
 * mounted.
 */
export function directoryOf(
  { root, directory }: Pick<Mount, "root" | "directory">,
  path: string,
): string {
  const below = relative(root, path);
  return below.startsWith("..") ? directory : join(directory, below);
}

let lastRead = { text: "", mounts: [] as readonly Mount[] };

/**
 * The mounts that this process sees. Empty on a system without `/proc`. An idle node calls this
 * often, so it parses only a table that has changed, and avoids the thread pool, which would need a
 * round trip for each 4 KB. The read touches no disk.
 */
export function readMounts(): readonly Mount[] {
  try {
    const text = readFileSync("/proc/self/mountinfo", "utf8");
    if (text !== lastRead.text) lastRead = { text, mounts: parseMounts(text) };
  } catch (error) {
    ignoreCodes("ENOENT", "EACCES", "EPERM")(error);
  }
  return lastRead.mounts;
}

/**
 * Fields: id, parent, device, root, directory, options, optional ones, `-`, type, source, options
 * of the file system.
 */
export function parseMounts(text: string): readonly Mount[] {
  return text.split("\n").flatMap((line) => {
    const [before = "", after = ""] = line.split(" - ");
    const [id = "", parentId = "", device = "", root, directory, flags = ""] = before
      .split(" ")
      .map(unescapeOctal);
    const [type, , options = ""] = after.split(" ");
    if (root === undefined || directory === undefined || type === undefined) return [];
    const isReadOnly = flags.split(",").includes("ro");
    return [
      { id, parentId, device, root, directory, type, options: options.split(","), isReadOnly },
    ];
  });
}

/**
 * The mount that contains a resolved path. A folder that is mounted on itself does not count:
 * Docker and systemd make such mounts, and they show the same files.
 */
export function mountAt(mounts: readonly Mount[], path: string): Mount | undefined {
  let found: Mount | undefined;
  for (const next of mountsTo(mounts, path)) {
    if (found === undefined || !showsSameFiles(next, found)) found = next;
  }
  return found;
}

/**
 * Why a resolved path cannot be written. `undefined` if it can.
 *
 * - `mounted`: its mount is read-only, which may be intended.
 * - `failed`: it was mounted for writing, but its file system has turned read-only, as after an
 *   error.
 */
export function readOnlyCause(
  mounts: readonly Mount[],
  path: string,
): "mounted" | "failed" | undefined {
  const mount = mountsTo(mounts, path).at(-1);
  if (mount?.isReadOnly === true) return "mounted";
  const hasFailed = ["ro", ...EXT4_STOPPED].some((each) => mount?.options.includes(each));
  return hasFailed ? "failed" : undefined;
}

/** The mounts that a resolved path crosses, from the root. */
function mountsTo(mounts: readonly Mount[], path: string): Mount[] {
  const above = mounts
    .filter(({ directory }) => isWithin(path, directory))
    .sort((a, b) => a.directory.length - b.directory.length);
  const childOf = (parent: Mount): Mount | undefined =>
    above.find((each) => each !== parent && each.parentId === parent.id);
  const root = above.find(
    (each) => !above.some((other) => other !== each && other.id === each.parentId),
  );
  const crossed: Mount[] = [];
  for (let next = root; next !== undefined; next = childOf(next)) crossed.push(next);
  return crossed;
}

/** Whether the path is the folder, or lies below it. */
export function isWithin(path: string, folder: string): boolean {
  if (folder === "/" || path === folder) return true;
  return path[folder.length] === "/" && path.startsWith(folder);
}

function showsSameFiles(inner: Mount, outer: Mount): boolean {
  const hiddenRoot = join(outer.root, relative(outer.directory, inner.directory));
  return inner.device === outer.device && inner.root === hiddenRoot;
}

function unescapeOctal(text: string): string {
  return text.replaceAll(/\\([0-7]{3})/g, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 8)),
  );
}
