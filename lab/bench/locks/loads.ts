// The loads of the benchmark. Each warms up before it is measured.
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { applyLoad } from "../../../packages/raft/benchmarks/load/apply-load.ts";
import {
  succeeding,
  type Target,
  type WatchingTarget,
} from "../../../packages/raft/benchmarks/load/target.ts";
import { allPids, statusOf } from "../../support/processes.ts";
import { median } from "../figures.ts";

interface Load<T = Target> {
  readonly open: (port: number) => Promise<T>;
  /** The leader's port is the first. */
  readonly ports: readonly number[];
  readonly measureMs: number;
}

const VALUE = Buffer.alloc(256, "v");
const KEYS = 10_000;
const WRITERS = 64;
/** Between the writes that are watched, so that each one finds the members idle. */
const PAUSE_MS = 3;

export async function writeAllKeys(load: Load): Promise<void> {
  let written = 0;
  await Promise.all(
    (await connect(load, WRITERS)).map(async (target) => {
      while (written < KEYS) await put(target, Buffer.from(`key-${written++}`));
    }),
  );
}

export async function perSecond(
  load: Load,
  kind: "write" | "read",
  clients: number,
  warmUpMs = load.measureMs,
): Promise<number> {
  const { ports, measureMs } = load;
  const targets = await connect(load, clients, kind === "write" ? ports.slice(0, 1) : ports);
  const sizes = { clients, valueBytes: VALUE.length, keys: KEYS };
  const report = await applyLoad(targets, { ...sizes, kind, warmUpMs, measureMs });
  if (report.failed > 0) throw new Error(`${report.failed} requests failed`);
  return report.perSecond;
}

/** The rate of concurrent writes, and the CPU time that each costs the members and this process. */
export async function measureWrites(load: Load, label: string): Promise<Record<string, number>> {
  const warmUpMs = 3 * load.measureMs;
  const members = allPids().filter(
    (pid) => pid !== process.pid && statusOf(pid)?.parent === process.ppid,
  );
  const busyCores = async (pids: readonly number[]) => {
    const cpuMs = () => pids.reduce((sum, pid) => sum + (statusOf(pid)?.cpuMs ?? 0), 0);
    await sleep(warmUpMs);
    const [before, startMs] = [cpuMs(), performance.now()];
    await sleep(load.measureMs);
    return (cpuMs() - before) / (performance.now() - startMs);
  };
  const [rate, ofMembers, ofClients] = await Promise.all([
    perSecond(load, "write", WRITERS, warmUpMs),
    busyCores(members),
    busyCores([process.pid]),
  ]);
  return {
    [`writes/s, ${label}: ${WRITERS}`]: rate,
    [`  CPU µs/write of members with ${label}`]: (1e6 * ofMembers) / rate,
    [`  CPU µs/write of ${label}`]: (1e6 * ofClients) / rate,
  };
}

/**
 * The time from the start of a write on the leader until the last watcher has it. The first watcher
 * is on a follower.
 */
export async function watchDelayMs(load: Load<WatchingTarget>, clients: number): Promise<number> {
  const key = Buffer.from(`watched-by-${clients}.`);
  const writer = await load.open(load.ports[0]!);
  let onChange = (): void => undefined;
  for (const target of await connect(load, clients, load.ports.toReversed())) {
    await target.watch(key, () => onChange());
  }
  const delays: number[] = [];
  for (const endMs = performance.now() + 2 * load.measureMs; performance.now() < endMs;) {
    const startMs = performance.now();
    let missing = clients;
    const seen = new Promise<number>((resolve) => {
      onChange = () => {
        if (--missing === 0) resolve(performance.now() - startMs);
      };
    });
    await put(writer, key);
    delays.push(await seen);
    await sleep(PAUSE_MS);
  }
  return median(delays.slice(delays.length / 2));
}

/**
 * How often one lock changes hands. Each client holds it for one turn of the event loop, releases
 * it, and queues again. Undefined if the target has no locks.
 */
export async function handoversPerSecond(
  load: Load<WatchingTarget>,
  clients: number,
): Promise<number | undefined> {
  const locks = [];
  for (const [at, target] of (await connect(load, clients)).entries()) {
    if (target.openLock === undefined) return undefined;
    locks.push(await target.openLock("contended", at + 1));
  }
  const startMs = performance.now() + 3 * load.measureMs;
  const endMs = startMs + load.measureMs;
  let holders = 0;
  let handovers = 0;
  await Promise.all(
    locks.map(async (lock) => {
      while (performance.now() < endMs) {
        await lock.acquire();
        if (++holders > 1) throw new Error("two clients hold the lock");
        const nowMs = performance.now();
        if (nowMs >= startMs && nowMs < endMs) handovers += 1;
        await nextTurn();
        holders -= 1;
        await lock.release();
      }
    }),
  );
  return (1_000 * handovers) / load.measureMs;
}

/** Gives each client its own connection, as separate programs have. */
function connect<T>({ open, ports }: Load<T>, clients: number, among = ports): Promise<T[]> {
  return Promise.all(Array.from({ length: clients }, (_, at) => open(among[at % among.length]!)));
}

function put(target: Target, key: Buffer): Promise<void> {
  return succeeding("a write", (done) => target.put(key, VALUE, done));
}
