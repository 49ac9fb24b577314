import { closeSync, constants, fstatSync, mkdirSync, openSync, readlinkSync } from "node:fs";
import { basename, normalize } from "node:path";
import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { type TarEntry, validateArchiveStream } from "@waggle/swarm-state/internal";
import { systemCodeOf } from "../../errors.ts";
import { DISK_PROGRAM_TIMEOUT_MS } from "../../limits.ts";
import { runProgram } from "../../system/run-program.ts";
import { O_PATH, pathOfHandle } from "../subpaths/open-subpath.ts";
import { packFolder } from "../volumes/tar.ts";
import type { EntryStat } from "./listing.ts";
import type { CopyEntry } from "./records.ts";

/** The type letters of `find`, indexed by the file type bits of a mode. */
const KINDS = " pc d b f l";

/**
 * Opens a path-only descriptor for an entry, unless the path leads to something else now. A running
 * task can replace a folder with a link to the files of the host.
 * @param path - Without links, and with one character per byte.
 */
export function openEntry(path: string, { inode, entry }: EntryStat): number | undefined {
  let fd: number;
  try {
    fd = openSync(Buffer.from(path, "latin1"), O_PATH | constants.O_NOFOLLOW);
  } catch (error) {
    if (["ENOENT", "ENOTDIR", "ELOOP"].includes(systemCodeOf(error) ?? "")) return undefined;
    throw error;
  }
  // An entry of another kind may have got the number of a deleted inode.
  const { dev, ino, mode } = fstatSync(fd, { bigint: true });
  const kind = KINDS[Number(mode >> 12n)];
  const isSame = `${dev}:${ino}` === inode && kind === entry.kind;
  if (isSame && readlinkSync(pathOfHandle({ fd }), "latin1") === path) return fd;
  closeSync(fd);
  return undefined;
}

/**
 * Reads the extended attributes of open entries other than symlinks, by descriptor. Node cannot
 * read them, and tar would read the contents too. So cp first makes empty files with the same
 * attributes, in the new folder `scratch`.
 */
export async function readExtendedAttributes(
  opened: readonly { readonly fd: number; readonly entry: CopyEntry }[],
  scratch: string,
): Promise<Map<number, CopyEntry["attributes"]>> {
  const pathsOf = (kinds: string): string[] =>
    opened.filter(({ entry }) => kinds.includes(entry.kind)).map(pathOfHandle);
  // The last part of each path is the descriptor, and cp uses that as the name of the empty file.
  const files = pathsOf("fpcb");
  const folders = pathsOf("d");
  const deadline = { timeoutMs: DISK_PROGRAM_TIMEOUT_MS };
  mkdirSync(scratch);
  const options = ["-RH", "--attributes-only", "--preserve=mode,xattr"];
  if (files.length > 0) await runProgram("cp", [...options, ...files, scratch], deadline);
  const found = await readAttributes(scratch, [
    ...files.map((path) => basename(path)),
    ...folders.map((path) => `${path}/.`),
  ]);
  await runProgram("rm", ["-r", scratch], deadline);
  return found;
}

/**
 * Archives the members with tar, and extracts their attributes from the headers. Each member is
 * named after a file descriptor.
 */
async function readAttributes(
  folder: string,
  members: readonly string[],
): Promise<Map<number, CopyEntry["attributes"]>> {
  const found = new Map<number, CopyEntry["attributes"]>();
  const entry = ({ name, records }: TarEntry): void => {
    const attributes = [...records].filter(([key]) => key.startsWith("SCHILY.xattr."));
    const fd = Number(basename(normalize(name)));
    if (attributes.length > 0) found.set(fd, attributes);
  };
  // The folder itself is a member too, because tar refuses to make an empty archive.
  const args = ["--no-recursion", "--absolute-names", ".", ...members];
  const archive = packFolder(folder, undefined, args);
  await finished(Readable.from(validateArchiveStream(archive, { entry })).resume());
  return found;
}
