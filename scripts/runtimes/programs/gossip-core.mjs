// Three cores of gossip find each other, and then notice that one has failed. Time and network are
// simulated.
import { createSwim } from "@waggle/gossip-swim";

const addressOf = (port) => ({ host: "127.0.0.1", port });
const cores = new Map(
  [1, 2, 3].map((port) => [
    port,
    createSwim({ name: `m${port}`, address: addressOf(port), random: { next: Math.random } }),
  ]),
);
const timers = new Set();
let nowMs = 0;

function execute(core, effect) {
  const peer = cores.get(effect.to?.port);
  if (effect.type === "schedule") timers.add({ core, ...effect, atMs: nowMs + effect.delayMs });
  if (effect.type === "send-packet") peer?.handlePacket(core.address, effect.bytes, nowMs);
  if (effect.type === "open-stream") {
    const answer = peer?.handleStream(effect.request, nowMs);
    if (answer === undefined) core.handleStreamFailure(effect.streamId, nowMs);
    else core.handleStreamAnswer(effect.streamId, answer, nowMs);
  }
}

function runUntil(state) {
  for (; nowMs < 600_000 && cores.get(2).member("m3")?.state !== state; nowMs += 10) {
    for (const core of cores.values()) for (const effect of core.drain()) execute(core, effect);
    for (const one of timers) {
      if (one.atMs <= nowMs && timers.delete(one)) one.core.handleTimer(one.timer, nowMs);
    }
  }
  console.log(...["m1", "m3"].map((name) => cores.get(2).member(name)?.state));
}

for (const core of cores.values()) core.start(nowMs);
for (const port of [2, 3]) cores.get(port).join([addressOf(1)], nowMs);
runUntil("alive"); // prints: alive alive
cores.delete(3);
runUntil("dead"); // prints: alive dead
