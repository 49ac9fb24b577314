// A stamp is an entry's metadata as one string. Equal stamps mean that the entry is unchanged,
// unless it changed very recently. Indexes store stamps, so the format is fixed: it is that of
// `find -printf "%y %m %U %G %T@ %C@ %D:%i %n %s %b %l"`.
import type { BigIntStats } from "node:fs";
import { inodeOf } from "../../system/descriptors.ts";
import type { CopyEntry } from "./records.ts";

/** The type letters of `find`, indexed by the file type bits of a mode. */
const KINDS = " pc d b f l s";

/** An entry's metadata, parsed from its stamp. */
export interface EntryStat {
  readonly entry: CopyEntry;
  readonly inode: string;
  readonly links: number;
  readonly size: number;
  readonly bytesOnDisk: number;
  readonly changedAtMs: number;
}

export function kindOf({ mode }: BigIntStats): string {
  return KINDS.charAt(Number(mode) >> 12);
}

export function stampOf(stats: BigIntStats, target: string): string {
  const { mode, uid, gid, mtimeNs, ctimeNs, nlink, size, blocks } = stats;
  const owner = `${(Number(mode) & 0o7777).toString(8)} ${uid} ${gid}`;
  const times = `${secondsOf(mtimeNs)} ${secondsOf(ctimeNs)}`;
  return `${kindOf(stats)} ${owner} ${times} ${inodeOf(stats)} ${nlink} ${size} ${blocks} ${target}`;
}

export function readStamp(stamp: string): EntryStat {
  const [kind = "", mode = "", uid, gid, mtime = "", ctime, inode = "", ...rest] = stamp.split(" ");
  const [links, size, blocks, ...target] = rest;
  const owner = { mode: Number.parseInt(mode, 8), uid: Number(uid), gid: Number(gid) };
  return {
    entry: { kind, ...owner, mtime, target: target.join(" ") },
    inode,
    links: Number(links),
    size: Number(size),
    bytesOnDisk: Number(blocks) * 512,
    changedAtMs: Number(ctime) * 1_000,
  };
}

/** The time of a stamp or an entry, in nanoseconds. */
export function nanosecondsOf(seconds: string): bigint {
  const [whole = "", fraction = ""] = seconds.split(".");
  return BigInt(whole + fraction.padEnd(9, "0").slice(0, 9));
}

function secondsOf(ns: bigint): string {
  if (ns < 0n) return `-${secondsOf(-ns)}`;
  const digits = String(ns).padStart(10, "0");
  return `${digits.slice(0, -9)}.${digits.slice(-9)}0`;
}
