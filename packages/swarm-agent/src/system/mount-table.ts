import { join, relative } from "node:path";

/** A line of `/proc/PID/mountinfo`. */
export interface Mount {
  readonly id: string;
  readonly parentId: string;
  /** `MAJOR:MINOR`. It may differ after a reboot. */
  readonly device: string;
  readonly root: string;
  readonly directory: string;
  readonly type: string;
  readonly options: readonly string[];
}

/** In a container, only a part of the tree may be mounted. */
export function directoryOf(
  { root, directory }: Pick<Mount, "root" | "directory">,
  path: string,
): string {
  const below = relative(root, path);
  return below.startsWith("..") ? directory : join(directory, below);
}

/** Fields: id, parent, device, root, directory, options, optional ones, `-`, type, source, options of the file system. */
export function parseMounts(text: string): readonly Mount[] {
  return text.split("\n").flatMap((line) => {
    const [before = "", after = ""] = line.split(" - ");
    const [id = "", parentId = "", device = "", root, directory] = before
      .split(" ")
      .map(unescapeOctal);
    const [type, , options = ""] = after.split(" ");
    if (root === undefined || directory === undefined || type === undefined) return [];
    return [{ id, parentId, device, root, directory, type, options: options.split(",") }];
  });
}

/**
 * The mount that has the files at a path without links. A folder that is mounted on itself does not count: Docker and systemd
 * make such mounts, and they show the same files.
 */
export function mountAt(mounts: readonly Mount[], path: string): Mount | undefined {
  const above = mounts
    .filter(({ directory }) => isWithin(path, directory))
    .sort((a, b) => a.directory.length - b.directory.length);
  const childOf = (parent: Mount): Mount | undefined =>
    above.find((each) => each !== parent && each.parentId === parent.id);
  let found = above.find(
    (each) => !above.some((other) => other !== each && other.id === each.parentId),
  );
  for (let next = found; next !== undefined; next = childOf(next))
    if (found === undefined || !showsSameFiles(next, found)) found = next;
  return found;
}

/** Whether the path is the folder, or lies below it. */
export function isWithin(path: string, folder: string): boolean {
  return folder === "/" || `${path}/`.startsWith(`${folder}/`);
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
