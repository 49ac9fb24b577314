// Reads a folder that a running task controls. The task can replace any folder with a link to the
// files of the host, so names are resolved only in open folders. Strings have one character per
// byte.
import { closeSync, constants, fstatSync, lstatSync, openSync } from "node:fs";
import { readdirSync, readlinkSync } from "node:fs";
import { inodeOf, O_PATH, pathOfHandle } from "../../system/descriptors.ts";
import { unlessCodes } from "../../system/files.ts";
import { type EntryStat, kindOf, stampOf } from "./stamps.ts";

/** The path leads nowhere, or to another kind of entry than before. */
const GONE = ["ENOENT", "ENOTDIR", "ELOOP", "EINVAL"];

/** What a listing calls. */
export interface Visitor {
  /** Gets each folder before its stamp and its names are read. */
  readonly enter: (fd: number) => void;
  readonly visit: (path: string, stamp: string) => void;
}

/** Opens only the path, unless that is missing or has a link before its last name. */
export function openPath(path: string): number | undefined {
  const fd = openName(path);
  if (fd === undefined || readlinkSync(pathOfHandle({ fd }), "latin1") === path) return fd;
  closeSync(fd);
  return undefined;
}

/** As {@link openPath}, and `undefined` if the path leads to another entry now. */
export function openEntry(path: string, { inode, entry }: EntryStat): number | undefined {
  const fd = openPath(path);
  if (fd === undefined) return undefined;
  // An entry of another kind may have got the number of a deleted inode.
  const stats = fstatSync(fd, { bigint: true });
  if (inodeOf(stats) === inode && kindOf(stats) === entry.kind) return fd;
  closeSync(fd);
  return undefined;
}

/** The stamp of a name in an open folder. `undefined` if it is missing, or a socket. */
export function stampIn(fd: number, name: string): string | undefined {
  const path = bytesOf(`${pathOfHandle({ fd })}/${name}`);
  const stats = unlessCodes(GONE, () => lstatSync(path, { bigint: true, throwIfNoEntry: false }));
  if (stats === undefined || stats.isSocket()) return undefined;
  const target = stats.isSymbolicLink()
    ? unlessCodes(GONE, () => readlinkSync(path, "latin1"))
    : "";
  return target === undefined ? undefined : stampOf(stats, target);
}

/** Visits a name in an open folder as `path`, and all that is below it. */
export function listTree(parent: number, name: string, path: string, visitor: Visitor): void {
  const stamp = stampIn(parent, name);
  if (stamp === undefined) return;
  if (!stamp.startsWith("d")) {
    visitor.visit(path, stamp);
    return;
  }
  const fd = openName(`${pathOfHandle({ fd: parent })}/${name}`, constants.O_DIRECTORY);
  if (fd === undefined) return;
  try {
    visitor.enter(fd);
    visitor.visit(path, stampOf(fstatSync(fd, { bigint: true }), ""));
    for (const child of unlessCodes(GONE, () => readdirSync(pathOfHandle({ fd }), "latin1")) ??
      []) {
      listTree(fd, child, `${path}/${child}`, visitor);
    }
  } finally {
    closeSync(fd);
  }
}

function openName(path: string, flags = 0): number | undefined {
  return unlessCodes(GONE, () => openSync(bytesOf(path), O_PATH | constants.O_NOFOLLOW | flags));
}

function bytesOf(path: string): Buffer {
  return Buffer.from(path, "latin1");
}
