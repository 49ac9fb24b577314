/**
 * Compares the CPU time of a write beside 10,000 unrelated watches with that beside none.
 *
 *   node --conditions=@waggle/source benchmarks/watches.ts
 */
import { createLocalLog, createObjectStore } from "@waggle/swarm-state/store";
import { z } from "zod";

const ROUNDS = 9;
const WRITES = 5_000;

const sides = [0, 10_000].map((watches) => {
  const store = createObjectStore({ kinds: { note: { schema: z.int() } } });
  store.connect(createLocalLog(store));
  for (let n = 0; n < watches; n++) void store.watch({ kind: "note", prefix: `user/${n}/` }).next();
  return { watches, store, samples: [] as number[] };
});

for (let round = 0; round < ROUNDS; round++) {
  for (const { store, samples } of sides) {
    const before = process.cpuUsage();
    for (let n = 0; n < WRITES; n++) await store.update((tx) => tx.put("note", `user/x${n}/a`, n));
    const { user, system } = process.cpuUsage(before);
    samples.push((user + system) / WRITES);
  }
}

for (const { watches, samples } of sides) {
  const median = samples.sort((a, b) => a - b)[Math.floor(ROUNDS / 2)]!;
  console.log(`${watches} watches: ${median.toFixed(1)} µs of CPU time per write`);
}
