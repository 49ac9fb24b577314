import { existsSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import type { Finding } from "@waggle/node/internal";
import { readDiskSpace } from "@waggle/swarm-agent/internal";
import { codeOf, messageOf } from "../../errors.ts";
import * as limits from "../../limits.ts";
import { reportOn } from "./report.ts";

/** Median time of a sync from which `doctor` warns on a manager. */
const DOCTOR_SYNC_WARNING_MS = 25;
/** Median time of a sync that `doctor` reports as a fault on a manager. */
const DOCTOR_SYNC_FAULT_MS = 500;

const BLOCK_BYTES = 4_096;
const MOVE_ADVICE = "move the data directory to a local SSD: swarm-node run --data-dir PATH";
const latency = reportOn("disk-latency", "disk latency");

/**
 * Checks the disk of the data directory. If that does not exist yet, checks the disk on which it
 * would be.
 */
export async function checkDisk(dataDirectory: string, isWorker: boolean): Promise<Finding[]> {
  let directory = resolve(dataDirectory);
  while (!existsSync(directory) && directory !== dirname(directory)) directory = dirname(directory);
  const findings: Finding[] = [];
  try {
    const { freeBytes } = await readDiskSpace(directory);
    findings.push(judgeSpace(directory, freeBytes));
    findings.push(judgeLatency(await measureSyncs(directory), isWorker));
  } catch (error) {
    const message = `cannot write to ${directory} (${messageOf(error)})`;
    findings.push(
      codeOf(error) === "EACCES"
        ? latency.warning(message, "sudo swarm-node doctor")
        : latency.fault(message, MOVE_ADVICE),
    );
  }
  return findings;
}

/** Overwrites a block and syncs it, as the Raft log does. Returns the durations in milliseconds. */
async function measureSyncs(directory: string): Promise<number[]> {
  const path = join(directory, `.doctor-${process.pid}`);
  await using file = await open(path, "wx", 0o600);
  try {
    await file.writeFile(Buffer.alloc(BLOCK_BYTES * limits.DOCTOR_SYNCS_MAX));
    await file.sync();
    const block = Buffer.alloc(BLOCK_BYTES, 1);
    const durations: number[] = [];
    const endMs = performance.now() + limits.DOCTOR_SYNCS_MS_MAX;
    do {
      const startMs = performance.now();
      await file.write(block, 0, BLOCK_BYTES, durations.length * BLOCK_BYTES);
      await file.datasync();
      durations.push(performance.now() - startMs);
    } while (durations.length < limits.DOCTOR_SYNCS_MAX && performance.now() < endMs);
    return durations;
  } finally {
    await rm(path, { force: true });
  }
}

export function judgeSpace(directory: string, freeBytes: number): Finding {
  const message = `${Math.floor(freeBytes / 1e6)} MB free in ${directory}`;
  const space = reportOn("disk-space", "disk space");
  if (freeBytes === Infinity) return space.ok(`the disk of ${directory} reports no limit`);
  if (freeBytes >= limits.DOCTOR_DISK_WARNING_BYTES) return space.ok(message);
  const level = freeBytes < limits.DOCTOR_DISK_FAULT_BYTES ? "fault" : "warning";
  return space[level](message, "delete files there, or unused images: docker image prune --all");
}

/**
 * Rates the disk's sync latency. Only managers depend on it, because every change to the swarm
 * needs a sync.
 */
export function judgeLatency(durationsMs: readonly number[], isWorker: boolean): Finding {
  const sorted = durationsMs.toSorted((a, b) => a - b);
  const median = sorted[sorted.length >> 1] ?? 0;
  const message = `a sync takes ${median.toFixed(1)} ms, at most ${sorted.at(-1)?.toFixed(1)} ms`;
  if (isWorker || median < DOCTOR_SYNC_WARNING_MS) return latency.ok(message);
  const level = median < DOCTOR_SYNC_FAULT_MS ? "warning" : "fault";
  return latency[level](`${message}, which is slow for a manager`, MOVE_ADVICE);
}
