import { spawn } from "node:child_process";
import { statfs } from "node:fs/promises";
import { Socket } from "node:net";
import { text } from "node:stream/consumers";
import { singleFlight } from "@waggle/swarm-state/internal";
import { DISK_TIMEOUT_MS } from "../limits.ts";

/** `statfs` does not block on these file systems. */
const NON_BLOCKING_TYPE = /^(?:ext[234]|xfs|btrfs|tmpfs|overlay)$/;

/** Linux's numbers for types of file systems. virtiofs has that of FUSE. */
const FUSE = 0x65735546;
const BTRFS = 0x9123683e;

/**
 * Larger values are placeholders, such as the 16 EiB of s3fs, or negative numbers without their
 * sign.
 */
const PLAUSIBLE_VALUE_MAX = 2 ** 62;

/** What `stat` prints if the disk works, but this process cannot reach the path. */
const UNREACHABLE = /No such file|Not a directory|Permission denied/;

/**
 * The result of `statfs`. Blocks have the size `frsize`, which only new releases of Node report.
 */
export type StatfsResult = Readonly<
  Record<"type" | "bsize" | "blocks" | "bfree" | "bavail" | "files" | "ffree", number>
> & { readonly frsize?: number };

/**
 * The space of a file system, without root's reserve. Without a limit, the total is 0 and the free
 * amount is `Infinity`.
 */
export interface FileSystemStats {
  readonly totalBytes: number;
  readonly freeBytes: number;
  readonly freeBytesForRoot: number;
  readonly totalInodes: number;
  readonly freeInodes: number;
}

/**
 * Pending calls by path. A hung disk gets no second call, because each blocks a thread that the
 * Raft log needs.
 */
const pending = new Map<string, Promise<FileSystemStats>>();

/**
 * Measures the disk of a path. Rejects if the path cannot be reached, and may never settle.
 * @param type The file system type from the mount table. File systems that may hang are queried in
 *   a child process.
 */
export function readDiskSpace(path: string, type?: string): Promise<FileSystemStats> {
  return singleFlight(pending, path, () => readStatfs(path, type).then(toDiskSpace));
}

/** Converts a `statfs` result, ignoring the placeholder limits that network file systems report. */
export function toDiskSpace(stats: StatfsResult): FileSystemStats {
  const { type, bsize, frsize = bsize, files, ffree } = stats;
  const toBytes = (blocks: number): number =>
    blocks > 0 && blocks * frsize < PLAUSIBLE_VALUE_MAX ? blocks * frsize : 0;
  const size = toBytes(stats.blocks);
  const available = Math.min(size, toBytes(stats.bavail));
  const unused = Math.min(size, Math.max(available, toBytes(stats.bfree)));
  const totalBytes = size - unused + available;
  // btrfs has no reserve for root. Its further unused blocks cannot take data.
  const forRoot = type === BTRFS ? available : unused;
  // Ceph reports the files that exist as the total. It has -1 free inodes, or 0 through FUSE.
  const limitsInodes =
    files > 0 && files < PLAUSIBLE_VALUE_MAX && ffree <= files && ffree >= (type === FUSE ? 1 : 0);
  return {
    totalBytes,
    freeBytes: totalBytes === 0 ? Infinity : available,
    freeBytesForRoot: totalBytes === 0 ? Infinity : forRoot,
    totalInodes: limitsInodes ? files : 0,
    freeInodes: limitsInodes ? ffree : Infinity,
  };
}

async function readStatfs(path: string, type: string | undefined): Promise<StatfsResult> {
  if (type !== undefined && !NON_BLOCKING_TYPE.test(type)) {
    return statfsInChild(path, { mayHang: true });
  }
  const stats: StatfsResult = await statfs(path);
  // The `bsize` of virtiofs can be 256 times the size of its blocks.
  return stats.type === FUSE && stats.frsize === undefined ? statfsInChild(path) : stats;
}

/**
 * Runs `statfs` in a child process. Unlike `runProgram`, it keeps waiting for an unkillable child,
 * so that the caller starts no second one.
 */
async function statfsInChild(path: string, { mayHang = false } = {}): Promise<StatfsResult> {
  const child = spawn("stat", ["-f", "-c", "0x%t %S %b %f %a %c %d", path], {
    env: { PATH: process.env["PATH"], LC_ALL: "C" },
    stdio: ["ignore", "pipe", "pipe"],
    signal: AbortSignal.timeout(DISK_TIMEOUT_MS),
    killSignal: "SIGKILL",
  });
  let failure: Error | undefined;
  child.on("error", (error) => (failure = error));
  // A disk that hangs must not keep the node from exiting.
  if (mayHang) {
    child.unref();
    for (const pipe of [child.stdout, child.stderr]) if (pipe instanceof Socket) pipe.unref();
  }
  const [output, complaint] = await Promise.all([text(child.stdout), text(child.stderr)]);
  const [type = 0, bsize = 0, blocks = 0, bfree = 0, bavail = 0, files = 0, ffree] = output
    .split(" ")
    .map(Number);
  if (ffree !== undefined) return { type, bsize, blocks, bfree, bavail, files, ffree };
  const code = UNREACHABLE.test(complaint) ? "ENOENT" : "EIO";
  throw (
    failure ??
    Object.assign(new Error(`no disk statistics for ${path}: ${complaint.trim()}`), { code })
  );
}
