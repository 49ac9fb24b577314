// The clients of one round, as a process of their own. The members are the other children of its
// parent. Prints the figures as JSON.
// Usage: clients.ts SYSTEM PORTS MILLISECONDS. The leader's port is the first.
import {
  handoversPerSecond,
  measureWrites,
  perSecond,
  watchDelayMs,
  writeAllKeys,
} from "./loads.ts";
import { SYSTEMS } from "./targets.ts";

const [name = "", portList = "", duration] = process.argv.slice(2);
const { openBare, open } = SYSTEMS[name]!;
const setup = { ports: portList.split(",").map(Number), measureMs: Number(duration) };

await writeAllKeys({ ...setup, open: openBare ?? open! });
const figures: Record<string, number> = {};
for (const [label, openWriter] of Object.entries({ "bare clients": openBare, clients: open })) {
  if (openWriter === undefined) continue;
  Object.assign(figures, await measureWrites({ ...setup, open: openWriter }, label));
}
if (open !== undefined) {
  const load = { ...setup, open };
  figures["writes/s, clients: 1"] = await perSecond(load, "write", 1);
  for (const clients of [64, 1]) {
    figures[`linearizable reads/s, clients: ${clients}`] = await perSecond(load, "read", clients);
  }
  for (const clients of [1, 64]) {
    figures[`delay of a watch in ms, clients: ${clients}`] = await watchDelayMs(load, clients);
  }
  const handovers = await handoversPerSecond(load, 16);
  if (handovers !== undefined) figures["handovers/s of one lock, waiters: 16"] = handovers;
}
console.log(JSON.stringify(figures));
process.exit(0);
