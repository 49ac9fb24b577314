// A worker thread of `npm run soak`: runs the seeds that it receives, and returns the results.
import { setImmediate } from "node:timers/promises";
import { parentPort } from "node:worker_threads";
import { type SimulationName, simulations } from "./simulations.ts";

/** Seeds to run. */
export interface SoakOrder {
  readonly name: SimulationName;
  readonly first: number;
  readonly count: number;
}

/** The results of these seeds. */
export interface SoakReport extends SoakOrder {
  readonly failures: readonly { readonly seed: number; readonly violation: string }[];
  readonly coverage: ReadonlyMap<string, number>;
}

async function run({ name, first, count }: SoakOrder): Promise<SoakReport> {
  const coverage = new Map<string, number>();
  const failures: { readonly seed: number; readonly violation: string }[] = [];
  for (let seed = first; seed < first + count; seed += 1) {
    const fail = (what: string, error: unknown): void => {
      const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
      failures.push({ seed, violation: `${what}: ${text}` });
    };
    // It would end a real node, and here all other seeds.
    const onUncaught = (error: unknown): void => fail("nothing caught", error);
    process.on("uncaughtException", onUncaught);
    try {
      const outcome = await simulations[name].run(seed);
      for (const [what, by] of outcome.facts?.coverage ?? []) {
        coverage.set(what, (coverage.get(what) ?? 0) + by);
      }
      if (!outcome.ok) failures.push({ seed, violation: outcome.violation });
    } catch (error) {
      fail("threw", error);
    }
    // Node reports an unhandled rejection only at the end of a turn.
    await setImmediate();
    process.off("uncaughtException", onUncaught);
  }
  return { name, first, count, failures, coverage };
}

parentPort?.on("message", (order: SoakOrder) => {
  void run(order).then((report) => parentPort?.postMessage(report));
});
