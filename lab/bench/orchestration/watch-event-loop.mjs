// Loaded into a manager with `--import`. On SIGUSR2, logs the longest time between two turns of its
// event loop since the previous signal, in CPU time of the main thread. Plain JavaScript, because
// the manager may run on Node 20.
import { openSync, readSync } from "node:fs";

const schedule = process.threadCpuUsage ? undefined : openSync("/proc/thread-self/schedstat");
const text = Buffer.alloc(64);

function threadMs() {
  // Before Node 23.9, only Linux has this time. It updates the file every few milliseconds.
  if (schedule !== undefined) {
    return parseInt(text.latin1Slice(0, readSync(schedule, text, 0, text.length, 0))) / 1e6;
  }
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

let longestMs = 0;
let lastMs = threadMs();
function onTurn() {
  const nowMs = threadMs();
  longestMs = Math.max(longestMs, nowMs - lastMs);
  lastMs = nowMs;
  // Without a reference, it does not wake the event loop. So an idle manager spends no CPU time on
  // it.
  setImmediate(onTurn).unref();
}
onTurn();
process.on("SIGUSR2", () => {
  console.error(`longest pause: ${longestMs.toFixed(0)} ms`);
  longestMs = 0;
});
