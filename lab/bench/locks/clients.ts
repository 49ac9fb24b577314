// The clients of one round, as a process of their own.
// Usage: clients.ts SYSTEM PORTS MILLISECONDS. The leader's port is the first. Prints the figures
// as JSON.
import { setTimeout as sleep } from "node:timers/promises";
import { applyLoad } from "../../../packages/raft/benchmarks/load/apply-load.ts";
import type { WatchingTarget } from "../../../packages/raft/benchmarks/load/target.ts";
import { median } from "../figures.ts";
import { type System, TARGETS } from "./targets.ts";

const [system, portList = "", duration] = process.argv.slice(2);
const ports = portList.split(",").map(Number);
const measureMs = Number(duration);
const VALUE = Buffer.alloc(256, "v");
const order = { warmUpMs: 2 * measureMs, measureMs, valueBytes: VALUE.length, keys: 10_000 };

const open = TARGETS[system as System];
/** Between the writes that are watched, so that each one finds the members idle. */
const PAUSE_MS = 3;

/** Each client has its own connection, as separate programs have. */
function connect(clients: number, among: readonly number[]): Promise<WatchingTarget[]> {
  return Promise.all(Array.from({ length: clients }, (_, at) => open(among[at % among.length]!)));
}

function put(target: WatchingTarget, key: Buffer): Promise<void> {
  return new Promise((resolve, reject) =>
    target.put(key, VALUE, (succeeded) =>
      succeeded ? resolve() : reject(new Error("a write failed")),
    ),
  );
}

async function perSecond(kind: "write" | "read", clients: number): Promise<number> {
  const targets = await connect(clients, kind === "write" ? ports.slice(0, 1) : ports);
  const report = await applyLoad(targets, { ...order, kind, clients });
  if (report.failed > 0) throw new Error(`${report.failed} requests failed`);
  return report.perSecond;
}

/**
 * From the start of a write on the leader until the last watcher has it. The first watcher is on a
 * follower.
 */
async function watchDelayMs(clients: number): Promise<number> {
  const key = Buffer.from(`watched-by-${clients}.`);
  const writer = await open(ports[0]!);
  let onChange = (): void => undefined;
  for (const target of await connect(clients, ports.toReversed())) {
    await target.watch(key, () => onChange());
  }
  const delays: number[] = [];
  for (const endMs = performance.now() + 2 * measureMs; performance.now() < endMs;) {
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
  // The first half warms up.
  return median(delays.slice(delays.length / 2));
}

let filled = 0;
await Promise.all(
  (await connect(64, ports)).map(async (target) => {
    while (filled < order.keys) await put(target, Buffer.from(`key-${filled++}`));
  }),
);
const figures: Record<string, number> = {};
for (const clients of [64, 1]) {
  figures[`writes/s, clients: ${clients}`] = await perSecond("write", clients);
  figures[`linearizable reads/s, clients: ${clients}`] = await perSecond("read", clients);
}
for (const clients of [1, 64]) {
  figures[`delay of a watch in ms, clients: ${clients}`] = await watchDelayMs(clients);
}
console.log(JSON.stringify(figures));
process.exit(0);
