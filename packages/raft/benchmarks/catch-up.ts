import type { LoadReport } from "./load/order.ts";
import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { MemberProcess } from "./clusters/member-process.ts";
import { startWaggle, statusOf, type WaggleCluster } from "./clusters/waggle.ts";
import { KeyValueClient } from "./kv/client.ts";
import { Status } from "./kv/protocol.ts";
import { runLoad } from "./load/run-load.ts";
import { KEYS, VALUE_BYTES } from "./throughput.ts";

const WRITERS = 64;
/** Bytes of one value of the state that is to be caught up. */
const STATE_VALUE_BYTES = 65_536;
const SNAPSHOT_TIMEOUT_MS = 120_000;
/** Requests under way while the state is made. */
const FILL_DEPTH = 64;
/** All of a state of some GiB must fit, and its copy on the way to the disk. */
const execArgv = ["--max-old-space-size=12288"];

/** A fresh member that joins under load. */
export interface CatchUp {
  readonly mib: number;
  /** From the call of `addMember` until the new member votes. */
  readonly tookMs: number;
  /** What the writers saw before, meanwhile (in the worst window) and afterwards. */
  readonly before: LoadReport;
  readonly during: LoadReport;
  readonly after: LoadReport;
}

/**
 * Lets a member with an empty disk join a group of three that holds so much, while 64 writers go
 * on.
 */
export async function measureCatchUp(options: {
  readonly directory: string;
  readonly mib: number;
  /** Milliseconds over which the writers are watched at a time. */
  readonly windowMs: number;
  readonly onProgress: (line: string) => void;
}): Promise<CatchUp> {
  const { mib, windowMs, onProgress } = options;
  const directory = await mkdtemp(join(options.directory, "catch-up-"));
  const values = Math.ceil((mib * 1_048_576) / STATE_VALUE_BYTES);
  const config = { snapshotIntervalEntries: Math.max(1, values - 1), trailingEntries: 0 };
  const cluster = await startWaggle({ directory, config, execArgv });
  const fresh = await MemberProcess.start({
    config: { id: 4, directory: join(directory, "waggle-4"), ...config },
    execArgv,
  });
  try {
    await cluster.onLeader(({ clientPort }) => fill(clientPort, values, onProgress));
    const { members } = cluster;
    // The writers that follow must not have all of it written again and again.
    for (const member of members) member.tell({ type: "snapshot-interval", entries: 1e9 });
    const before = await load(cluster, windowMs);
    onProgress(`before: ${describe(before)}`);
    const all = [...members, fresh];
    const ports = all.map(({ id, peerPort }) => [id, peerPort] as const);
    for (const member of all) member.tell({ type: "addresses", ports });
    const startedMs = performance.now();
    let tookMs: number | undefined;
    const joining = cluster
      .onLeader((leader) => leader.addMember(fresh.id))
      .then(() => (tookMs = performance.now() - startedMs));
    const windows: LoadReport[] = [];
    const watch = async (): Promise<void> => {
      do {
        windows.push(await load(cluster, windowMs));
        onProgress(`meanwhile: ${describe(windows.at(-1)!)}`);
      } while (tookMs === undefined);
    };
    // A member that is refused ends the windows, too: they find no group any more.
    const [joinedMs] = await Promise.all([joining, watch()]);
    const after = await load(cluster, windowMs);
    onProgress(`after: ${describe(after)}`);
    const during = windows.toSorted((left, right) => right.p99Ms - left.p99Ms)[0]!;
    return { mib, tookMs: joinedMs, before, during, after };
  } finally {
    await Promise.all([cluster.stop(), fresh.stop()]);
    await rm(directory, { recursive: true, force: true });
  }
}

export function describe({ perSecond, p50Ms, p99Ms }: LoadReport): string {
  return `${perSecond.toFixed(0)} writes/s, p50 ${p50Ms.toFixed(2)} ms, p99 ${p99Ms.toFixed(2)} ms`;
}

function load({ name, onLeader }: WaggleCluster, windowMs: number): Promise<LoadReport> {
  return onLeader(({ clientPort }) =>
    runLoad({
      system: name,
      ports: [clientPort],
      kind: "write",
      clients: WRITERS,
      connections: 12,
      warmUpMs: 200,
      measureMs: windowMs,
      valueBytes: VALUE_BYTES,
      keys: KEYS,
    }),
  );
}

/**
 * Writes the state, and waits until a snapshot of it was taken: the log is short then, and a fresh
 * member needs that.
 */
async function fill(
  port: number,
  values: number,
  onProgress: (line: string) => void,
): Promise<void> {
  const client = await KeyValueClient.open(port);
  const value = Buffer.alloc(STATE_VALUE_BYTES, "s");
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < values) {
      next += 1;
      if (next % 4_096 === 0) onProgress(`state: ${next} of ${values} values of 64 KiB`);
      const key = Buffer.from(`state-${next}`);
      const status = await new Promise<Status>((resolve) => {
        client.put(key, value, (answer) => {
          resolve(answer.status);
        });
      });
      if (status !== Status.done) throw new RangeError(`filling the state: answer ${status}`);
    }
  };
  await Promise.all(Array.from({ length: FILL_DEPTH }, writer)).finally(() => client.close());
  const deadlineMs = performance.now() + SNAPSHOT_TIMEOUT_MS;
  for (;;) {
    if (performance.now() > deadlineMs) throw new RangeError("no snapshot was taken in time");
    const { core } = (await statusOf(port)) as { core: { firstIndex: number } };
    if (core.firstIndex > 2) break;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}
