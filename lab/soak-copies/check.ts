import { type HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { messageOf } from "@waggle/node/internal";
import { STANDBY_EVERY_LABEL } from "@waggle/swarm-state/internal";
import { median } from "../bench/figures.ts";
import { takeCopy } from "../support/stores.ts";
import { type Database, recover, volumesOf } from "./databases.ts";
import { startWriter, TRAVEL_MS } from "./writer.ts";

export const CHECKER = "checker";

const EVERY = "5s";

/**
 * Runs a database with a standby, and recovers `count` different copies of it. Resolves to a
 * summary.
 * @throws at the first wrong copy.
 */
export async function checkCopies(
  swarm: HostSwarm,
  database: Database,
  { count, signal }: { readonly count: number; readonly signal: AbortSignal },
): Promise<string> {
  const { name } = database;
  const { client } = swarm.managers[0]!.node;
  const names = volumesOf(database);
  const confirmedAt = await startWriter(swarm, database, signal);
  await client.services.update(name, (spec) => ({
    ...spec,
    Labels: { ...spec.Labels, [STANDBY_EVERY_LABEL]: EVERY },
  }));
  const [pauses, counters] = [[] as number[], [0]];
  let [late, takenMs] = [0, 0];
  for (let number = 1; number <= count; number++) {
    const standby = async () => (await client.volumes.inspect(names[0]!)).Standby;
    const isNext = async () => {
      const { Copy: copy, State: state } = (await standby()) ?? {};
      return copy !== undefined && Date.parse(copy.Time) > takenMs ? { copy, state } : undefined;
    };
    const describe = async (): Promise<string> => JSON.stringify(await standby());
    const { copy, state } = await waitUntil(`copy ${number} of ${name}`, isNext, {
      signal,
      describe,
      timeoutMs: 300_000,
    });
    try {
      const store = { host: swarm.hosts.get(copy.Node.Hostname), id: copy.ID };
      await takeCopy(store, names, swarm.hosts.get(CHECKER));
      takenMs = Date.now();
      const counter = await recover(swarm.hosts.get(CHECKER), database);
      const earlyMs = Date.parse(copy.Time) - (confirmedAt.get(counter + 1) ?? Infinity);
      if (earlyMs > TRAVEL_MS) {
        throw new Error(`it lacks a write that was confirmed ${earlyMs} ms before its time`);
      }
      if (counter <= counters.at(-1)!) {
        throw new Error(`it has no more than the copy before: ${counter} writes`);
      }
      counters.push(counter);
    } catch (cause) {
      throw new Error(`copy ${number} of ${name}: ${messageOf(cause)}`, { cause });
    }
    pauses.push(copy.PauseMs);
    if (state !== "fresh") late++;
  }
  await client.services.remove(name);
  const pause = `pause: median ${median(pauses).toFixed()} ms, worst ${Math.max(...pauses).toFixed()} ms`;
  return `${name}: ${count} copies recovered, the last with ${counters.at(-1)} writes; ${late} late; ${pause}`;
}
