// Reads and sets the metadata that `node:fs` cannot: extended attributes, ACLs and exact times.
import { chmodSync, chownSync } from "node:fs";
import { unlessCodes } from "../../system/files.ts";
import { AT_FDCWD, systemCall } from "../../system/libc.ts";
import { MACHINE_ATTRIBUTES } from "../volumes/tar.ts";
import type { CopyEntry } from "./records.ts";
import { nanosecondsOf } from "./stamps.ts";

/** A copy names attributes as tar does, which escapes `%` and `=`. */
const PREFIX = "SCHILY.xattr.";
/** Linux allows no larger value, or list of names. */
const BYTES_MAX = 65_536;
const NS_PER_SECOND = 1_000_000_000n;

const buffer = Buffer.allocUnsafeSlow(BYTES_MAX);

/** `undefined` if the entry has no extended attributes. Follows a final link. */
export function readAttributes(path: string): CopyEntry["attributes"] {
  const list = (): number => systemCall("listxattr", path, buffer, BigInt(BYTES_MAX));
  const names = buffer.toString("latin1", 0, unlessCodes(["ENOTSUP"], list) ?? 0).split("\0");
  const attributes: [string, string][] = [];
  for (const name of names.slice(0, -1)) {
    if (MACHINE_ATTRIBUTES.includes(name)) continue;
    const get = (): number =>
      systemCall("getxattr", path, cString(name), buffer, BigInt(BYTES_MAX));
    const bytes = unlessCodes(["ENODATA"], get);
    if (bytes === undefined) continue;
    const key = PREFIX + name.replace(/[%=]/g, encodeURIComponent);
    attributes.push([key, buffer.toString("latin1", 0, bytes)]);
  }
  return attributes.length > 0 ? attributes : undefined;
}

/** Gives a file the owner, mode, extended attributes and time of an entry. */
export function applyMetadata(path: string, entry: CopyEntry): void {
  // A change of the owner clears capabilities, and the bits that set the user and the group.
  chownSync(path, entry.uid, entry.gid);
  chmodSync(path, entry.mode);
  for (const [key, text] of entry.attributes ?? []) {
    const name = key.slice(PREFIX.length).replace(/%25|%3D/g, decodeURIComponent);
    if (MACHINE_ATTRIBUTES.includes(name)) continue;
    const value = Buffer.from(text, "latin1");
    systemCall("setxattr", path, cString(name), value, BigInt(value.length), 0);
  }
  const ns = nanosecondsOf(entry.mtime);
  const fraction = ((ns % NS_PER_SECOND) + NS_PER_SECOND) % NS_PER_SECOND;
  const time = [(ns - fraction) / NS_PER_SECOND, fraction];
  systemCall("utimensat", AT_FDCWD, path, BigInt64Array.of(...time, ...time), 0);
}

function cString(text: string): Buffer {
  return Buffer.from(`${text}\0`, "latin1");
}
