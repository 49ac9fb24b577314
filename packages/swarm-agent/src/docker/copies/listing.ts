import { spawn } from "node:child_process";
import { VOLUME_TAR_OUTPUT_MAX } from "../limits.ts";
import type { CopyEntry } from "./records.ts";

/**
 * The `find` format of a stamp: an entry's metadata as one string. Equal stamps mean that the entry
 * is unchanged, unless it changed very recently.
 */
const STAMP = "%y %m %U %G %T@ %C@ %D:%i %n %s %b %l";

/** An entry's metadata, parsed from its stamp. */
export interface EntryStat {
  readonly entry: CopyEntry;
  readonly inode: string;
  readonly links: number;
  readonly size: number;
  readonly bytesOnDisk: number;
  readonly changedAtMs: number;
}

export function readStamp(stamp: string): EntryStat {
  const [
    kind = "",
    mode = "",
    uid,
    gid,
    mtime = "",
    ctime,
    inode = "",
    links,
    size,
    blocks,
    ...target
  ] = stamp.split(" ");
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

/**
 * Lists a folder recursively, skipping sockets. The folder itself has the empty path. Uses GNU
 * find, which is five times as fast as Node and does not follow symlinks created during the scan.
 * Strings have one character per byte.
 * @returns why the list may be incomplete, as when a folder is deleted during the scan.
 */
export async function listFolder(
  folder: string,
  visit: (path: string, stamp: string) => void,
): Promise<string | undefined> {
  const env = { PATH: process.env["PATH"], LC_ALL: "C" };
  const args = ["-H", folder, "!", "-type", "s", "-printf", `%P\\0${STAMP}\\0`];
  const child = spawn("find", args, { env });
  let problem = "";
  child.on("error", ({ message }) => (problem ||= message));
  child.stderr.on("data", (data: Buffer) => (problem ||= data.toString().trim()));
  const exitCode = new Promise((resolve) => child.on("close", resolve));
  try {
    let unfinished = "";
    for await (const text of child.stdout.setEncoding("latin1") as AsyncIterable<string>) {
      // Paths and stamps alternate. The last field has not ended yet, and a path waits for the end
      // of its stamp.
      const fields = (unfinished + text).split("\0");
      const endsInStamp = fields.length % 2 === 0;
      unfinished = fields.splice(endsInStamp ? -2 : -1).join("\0");
      for (let at = 0; at < fields.length; at += 2) visit(fields[at] ?? "", fields[at + 1] ?? "");
    }
    if ((await exitCode) === 0) return undefined;
    return problem.slice(0, VOLUME_TAR_OUTPUT_MAX) || "find was killed";
  } finally {
    child.kill("SIGKILL");
  }
}
