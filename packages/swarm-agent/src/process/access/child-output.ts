import type { ExecOutput } from "@waggle/swarm-state";
import type { AgentClock } from "../../clock.ts";
import type { StartedCommand } from "./start-command.ts";

/** How long the streams of an exited `docker exec` command stay open without output. */
const EXEC_OUTPUT_WAIT_MS = 1_000;

/**
 * Reads both streams of a child as fast as the result is read. Ends when they end. A process in the
 * background can keep them open, so it also ends when the child has exited and nothing more
 * arrives. Call it before the child can exit.
 */
export function readChildOutput(
  started: StartedCommand,
  clock: AgentClock,
): AsyncIterable<ExecOutput> {
  const { child } = started;
  const streams = (["stdout", "stderr"] as const).flatMap((stream) => {
    const readable = started[stream];
    return readable === null ? [] : [{ stream, readable }];
  });
  let change = Promise.withResolvers<"event" | "silence">();
  const wake = (): void => change.resolve("event");
  // With a listener for `readable`, Node keeps unread output when the child exits.
  for (const { readable } of streams) {
    readable.on("readable", wake).on("close", wake).on("error", wake);
  }
  child.once("exit", wake);
  async function* read(): AsyncGenerator<ExecOutput> {
    let silences = 0;
    while (streams.some(({ readable }) => !readable.destroyed)) {
      change = Promise.withResolvers();
      let isIdle = true;
      for (const { stream, readable } of streams) {
        const data = readable.read() as Buffer | null;
        if (data === null) continue;
        isIdle = false;
        yield { stream, data };
      }
      if (!isIdle) continue;
      const hasExited = child.exitCode !== null || child.signalCode !== null;
      const cancelTimer = hasExited
        ? clock.setTimer(EXEC_OUTPUT_WAIT_MS / 2, () => change.resolve("silence"))
        : undefined;
      silences = (await change.promise) === "silence" ? silences + 1 : 0;
      cancelTimer?.();
      // Wait twice: after an event-loop stall, the timer fires before pending output is read.
      if (silences === 2) for (const { readable } of streams) readable.destroy();
    }
  }
  return read();
}
