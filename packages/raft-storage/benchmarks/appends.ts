import type { AppendLoop } from "./append-loop.ts";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type DiskCalls, openFileStore } from "../src/file/index.ts";
import { SEGMENT_BYTES_DEFAULT, SEGMENT_BYTES_MAX } from "../src/index.ts";
import { benchAppends } from "../src/testing/index.ts";
import { buildAppendLoop, startAppendLoop } from "./append-loop.ts";

const ENTRY_BYTES = 256;
/**
 * In which `auto` finds its way, and the code becomes as fast as it is in a process that runs for
 * days.
 */
const WARM_UP_MS = 300;
/** Written over and over. The page cache must hold it, or the loop would wait for reads. */
const LOOP_FILE_BYTES = 67_108_864;
/** No disk that this is for commits more often. */
const COMMITS_PER_SECOND_MAX = 10_000;

/** Where and how long is measured. */
export interface AppendsOptions {
  readonly directory: string;
  readonly rounds: number;
  readonly roundMs: number;
}

/** One way to append, beside the loop in C. */
export interface AppendsRow {
  readonly entriesPerAppend: number;
  readonly name: string;
  readonly barePerSecond: number;
  readonly appendsPerSecond: number;
  /**
   * Of what the loop reached right before and after: a disk is not the same from one second to the
   * next.
   */
  readonly share: number;
  readonly p99Ms: number;
}

interface Way {
  readonly name: string;
  readonly diskCalls: DiskCalls;
  /** Whether all goes into one segment, filled with zeros before, as the loop's file is. */
  readonly isPrepared: boolean;
}

const WAYS: readonly Way[] = [
  { name: "blocking", diskCalls: "blocking", isPrepared: true },
  { name: "background", diskCalls: "background", isPrepared: true },
  { name: "auto", diskCalls: "auto", isPrepared: true },
  { name: "auto sustained", diskCalls: "auto", isPrepared: false },
];

/** All ways with all sizes of appends, each told as soon as it is known. */
export async function* measureAppends(options: AppendsOptions): AsyncGenerator<AppendsRow> {
  const program = await buildAppendLoop(options.directory);
  for (const entriesPerAppend of [1, 16, 256]) {
    const commitBytes = recordBytes(entriesPerAppend);
    await using loop = await startAppendLoop(program, { fileBytes: LOOP_FILE_BYTES, commitBytes });
    for (const way of WAYS) yield await measureWay(way, entriesPerAppend, loop, options);
  }
}

async function measureWay(
  { name, diskCalls, isPrepared }: Way,
  entriesPerAppend: number,
  loop: AppendLoop,
  options: AppendsOptions,
): Promise<AppendsRow> {
  const { rounds, roundMs } = options;
  const directory = join(options.directory, "store");
  const segmentBytes = isPrepared
    ? preparedBytes(entriesPerAppend, options)
    : SEGMENT_BYTES_DEFAULT;
  const store = await openFileStore({ directory, diskCalls, segmentBytes });
  const task = { entriesPerAppend, entryBytes: ENTRY_BYTES, nowMs: () => performance.now() };
  let { next } = await benchAppends(store, 1, { ...task, durationMs: WARM_UP_MS });
  const loops = [await loop.measure(roundMs)];
  const results = [];
  for (let round = 0; round < rounds; round += 1) {
    const result = await benchAppends(store, next, { ...task, durationMs: roundMs });
    next = result.next;
    results.push(result);
    loops.push(await loop.measure(roundMs));
  }
  await store.close();
  await rm(directory, { recursive: true });
  const shares = results.map(
    ({ appendsPerSecond }, at) =>
      (2 * appendsPerSecond) / ((loops[at] ?? 0) + (loops[at + 1] ?? 0)),
  );
  return {
    entriesPerAppend,
    name,
    barePerSecond: median(loops),
    appendsPerSecond: median(results.map(({ appendsPerSecond }) => appendsPerSecond)),
    share: median(shares),
    p99Ms: median(results.map(({ p99Ms }) => p99Ms)),
  };
}

/**
 * Bytes of one record: its header, a hard state, and the entries, of which the first says 17 bytes
 * more than the others.
 */
function recordBytes(entriesPerAppend: number): number {
  return Math.ceil((24 + 25 + 17 + entriesPerAppend * (5 + ENTRY_BYTES)) / 8) * 8;
}

/** Twice of what is written in all rounds: in the second half of a segment the next one is made. */
function preparedBytes(entriesPerAppend: number, { rounds, roundMs }: AppendsOptions): number {
  const commits = (COMMITS_PER_SECOND_MAX * (WARM_UP_MS + rounds * roundMs)) / 1_000;
  const wanted = Math.ceil((2 * commits * recordBytes(entriesPerAppend)) / 4_096) * 4_096;
  return Math.min(Math.max(SEGMENT_BYTES_DEFAULT, wanted), SEGMENT_BYTES_MAX);
}

export function median(numbers: readonly number[]): number {
  return numbers.toSorted((left, right) => left - right)[Math.floor(numbers.length / 2)] ?? 0;
}
