import { fstatSync, readlinkSync } from "node:fs";
import { constants, type FileHandle, mkdir, open, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import type { TarEntry } from "@waggle/swarm-state";
import { wholeArchive } from "@waggle/swarm-state/internal";
import { systemCodeOf } from "../../errors.ts";
import { runProgram } from "../../internal/system.ts";
import { O_PATH, pathOfHandle } from "../subpaths/open-subpath.ts";
import { packFolder } from "../volumes/tar.ts";
import type { Stamp } from "./listing.ts";
import type { Entry } from "./records.ts";

/** The letters of `find`, at the number of their type in a mode. */
const KINDS = " pc d b f l";

/**
 * Opens the name of an entry, unless the path leads to something else now. A running task can replace a folder with a link
 * to the files of the host.
 * @param path - Without links, and with one character per byte.
 */
export async function openEntry(
  path: string,
  { inode, entry }: Stamp,
): Promise<FileHandle | undefined> {
  const handle = await open(Buffer.from(path, "latin1"), O_PATH | constants.O_NOFOLLOW).catch(
    (error: unknown) => {
      if (!["ENOENT", "ENOTDIR", "ELOOP"].includes(systemCodeOf(error) ?? "")) throw error;
    },
  );
  if (handle === undefined) return undefined;
  // These two calls need no disk. An entry of another kind may have got the number of a deleted inode.
  const { dev, ino, mode } = fstatSync(handle.fd, { bigint: true });
  const isSame = `${dev}:${ino}` === inode && KINDS[Number(mode >> 12n)] === entry.kind;
  if (isSame && readlinkSync(pathOfHandle(handle), "latin1") === path) return handle;
  await handle.close();
  return undefined;
}

/**
 * The extended attributes of open entries but links, by descriptor. Node cannot read them, and tar would read the contents
 * too. So cp first makes empty files with the same attributes, in the folder `scratch`.
 */
export async function attributesOf(
  opened: readonly { readonly handle: FileHandle; readonly entry: Entry }[],
  scratch: string,
  signal: AbortSignal,
): Promise<Map<number, Entry["attributes"]>> {
  const pathsOf = (kinds: string): string[] =>
    opened.flatMap(({ handle, entry }) => (kinds.includes(entry.kind) ? pathOfHandle(handle) : []));
  const files = pathsOf("fpcb");
  const members = [
    ...files.map((path) => `${scratch}/${basename(path)}`),
    ...pathsOf("d").map((path) => `${path}/.`),
  ];
  const found = new Map<number, Entry["attributes"]>();
  const entry = ({ name, records }: TarEntry): void => {
    const attributes = [...records].filter(([key]) => key.startsWith("SCHILY.xattr."));
    if (attributes.length > 0) found.set(Number(basename(join(name))), attributes);
  };
  await mkdir(scratch);
  if (files.length > 0)
    await runProgram("cp", [
      "-RH",
      "--attributes-only",
      "--preserve=mode,xattr",
      ...files,
      scratch,
    ]);
  const archive = packFolder("/", signal, [
    "--no-recursion",
    "--absolute-names",
    scratch,
    ...members,
  ]);
  await finished(Readable.from(wholeArchive(archive, { entry })).resume());
  await rm(scratch, { recursive: true });
  return found;
}
