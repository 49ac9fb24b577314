import { type HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { messageOf } from "@waggle/node/internal";
import type { Random } from "@waggle/simkit";
import { STANDBY_EVERY_LABEL, STANDBY_KEEP_LABEL } from "@waggle/swarm-state/internal";
import { type Database, recover, volumesOf } from "./databases.ts";
import { startWriter, TRAVEL_MS } from "./writer.ts";

const EVERY = "2s";
/** The store gets this many points for each one that is restored. */
const POINTS_PER_CHOICE = 1.2;
/** One restore runs in each lane at a time. These texts begin the names of its volumes. */
const LANES = ["left-", "right-"];

interface PointOptions {
  readonly count: number;
  readonly random: Random;
  readonly signal: AbortSignal;
}

/**
 * Takes points of a database while it writes, and restores `count` of them in a random order.
 * Resolves to a summary.
 * @throws at the first wrong point.
 */
export async function checkPoints(
  swarm: HostSwarm,
  database: Database,
  { count, random, signal }: PointOptions,
): Promise<string> {
  const { name } = database;
  const confirmedAt = await startWriter(swarm, database, signal);
  const points = await takePoints(swarm, database, Math.ceil(count * POINTS_PER_CHOICE), signal);
  const found: { readonly atMs: number; readonly counter: number }[] = [];
  // All lanes take their points from this one iterator.
  const chosen = random.shuffle(points).slice(0, count).values();
  const restoreInTurn = async (prefix: string): Promise<void> => {
    for (const { ID: id, Time: time = "" } of chosen) {
      signal.throwIfAborted();
      try {
        const point = {
          atMs: Date.parse(time),
          counter: await restore(swarm, database, { point: id, prefix }),
        };
        requireWritesOfItsTime(point, confirmedAt);
        const isOutOfOrder = ({ atMs, counter }: typeof point): boolean =>
          (atMs - point.atMs) * (counter - point.counter) < 0;
        if (found.some(isOutOfOrder)) throw new Error("a later point has fewer writes");
        found.push(point);
      } catch (cause) {
        throw new Error(`point ${id} of ${name}, from ${time}: ${messageOf(cause)}`, { cause });
      }
      if (found.length % 10 === 0) console.log(`${name}: ${found.length} points are right`);
    }
  };
  await Promise.all(LANES.map(restoreInTurn));
  const counters = found.map(({ counter }) => counter);
  const writes = `${Math.min(...counters)} to ${Math.max(...counters)} writes`;
  return `${name}: ${found.length} of ${points.length} points recovered, with ${writes}`;
}

/**
 * Resolves to at least `count` points. It ends the copies and the writer then, so that the points
 * stay as they are.
 */
async function takePoints(
  swarm: HostSwarm,
  database: Database,
  count: number,
  signal: AbortSignal,
) {
  const { services, volumes } = swarm.managers[0]!.node.client;
  const [volume] = volumesOf(database);
  const setEvery = (every: string) =>
    services.update(database.name, (spec) => ({
      ...spec,
      Labels: { ...spec.Labels, [STANDBY_EVERY_LABEL]: every, [STANDBY_KEEP_LABEL]: "1d" },
    }));
  const list = async () => (await volumes.history(volume!)).Entries;
  await setEvery(EVERY);
  const points = await waitUntil(
    `${count} points of ${database.name}`,
    async () => {
      const entries = await list();
      return entries.length >= count ? entries : undefined;
    },
    { signal, pollMs: 2_000, timeoutMs: 60_000 + count * 30_000 },
  );
  await setEvery("24h");
  await services.scale(database.name, 0);
  const kept = new Set((await list()).map(({ ID }) => ID));
  return points.filter(({ ID }) => kept.has(ID));
}

/** Restores a point into new volumes, and resolves to the counter of the database there. */
async function restore(
  swarm: HostSwarm,
  database: Database,
  { point, prefix }: { readonly point: string; readonly prefix: string },
): Promise<number> {
  const { volumes } = swarm.managers[0]!.node.client;
  const names = volumesOf(database);
  const arrived = await Promise.all(
    names.map(async (name) =>
      volumes.waitForMove(await volumes.restore(name, point, { into: prefix + name })),
    ),
  );
  const counter = await recover(swarm.hosts.get(arrived[0]!.Node!.Hostname), database, prefix);
  await Promise.all(names.map((name) => volumes.remove(prefix + name)));
  return counter;
}

/**
 * The writer begins a write when the one before is confirmed. So only the last write of a point may
 * be confirmed after its time.
 */
function requireWritesOfItsTime(
  { atMs, counter }: { readonly atMs: number; readonly counter: number },
  confirmedAt: ReadonlyMap<number, number>,
): void {
  const earlyMs = atMs - (confirmedAt.get(counter + 1) ?? Infinity);
  if (earlyMs > TRAVEL_MS) {
    throw new Error(`it lacks a write that was confirmed ${earlyMs} ms before its time`);
  }
  const lateMs = counter > 1 ? (confirmedAt.get(counter - 1) ?? Infinity) - atMs : 0;
  if (lateMs > TRAVEL_MS) throw new Error(`it has a write that began ${lateMs} ms after its time`);
}
