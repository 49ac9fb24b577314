import { createInterface } from "node:readline";
import { runAgent } from "./run.ts";

const stop = new AbortController();
const signals = ["SIGINT", "SIGTERM"] as const;
/** Handles only the first signal, so a second one terminates the process. */
const leave = (): void => {
  for (const signal of signals) process.off(signal, leave);
  stop.abort();
};
for (const signal of signals) process.on(signal, leave);
// Leave the cluster when the reader closes standard output.
process.stdout.on("error", leave);

// Reading from a terminal would stop a background process.
const commands = process.stdin.isTTY ? undefined : createInterface({ input: process.stdin });
process.exitCode = await runAgent(process.argv.slice(2), {
  out: (line) => process.stdout.write(`${line}\n`),
  err: (line) => process.stderr.write(`${line}\n`),
  commands,
  stop: stop.signal,
});
commands?.close();
