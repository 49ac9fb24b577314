import { setTimeout as delay } from "node:timers/promises";
import type { Client, WaitingTaskJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { oneLine } from "../../io/output.ts";

const POLL_MS = 250;
/** A task that cannot read its data often ends right after its start. */
const STEADY_MS = 1_500;
/** A task may fail once while it waits for another one. */
const PROBLEM_MS = 20_000;
/** Includes the pull of an image, and the health check. */
const WAIT_MS = 600_000;

/** Resolves when the tasks of these volumes run. Rejects with the reason if they do not. */
export async function untilUsersRun(
  { volumes }: { readonly volumes: Pick<Client["volumes"], "list"> },
  names: readonly string[],
  io: Pick<CliIo, "err" | "signal">,
  pause: (ms: number) => Promise<void> = (ms) => delay(ms, undefined, { signal: io.signal }),
): Promise<void> {
  let [steadyMs, problemMs, shown] = [0, 0, ""];
  let waiting: readonly WaitingTaskJson[] = [];
  for (let waitedMs = 0; waitedMs < WAIT_MS && problemMs < PROBLEM_MS; waitedMs += POLL_MS) {
    // The tasks also start during an election.
    const all = await volumes.list({ signal: io.signal }).catch((error: unknown) => {
      if ((problemMs += POLL_MS) >= PROBLEM_MS) throw error;
    });
    if (all !== undefined) {
      const own = all.filter(({ Name }) => names.includes(Name));
      waiting = own.flatMap(({ Waiting = [] }) => Waiting);
      steadyMs = waiting.length === 0 ? steadyMs + POLL_MS : 0;
      const isUnused = waiting.length === 0 && own.every(({ Services }) => Services.length === 0);
      if (steadyMs > STEADY_MS || isUnused) return;
      if (waiting.some(({ Problem }) => Problem !== undefined)) problemMs += POLL_MS;
    }
    const line = [...new Set(waiting.map(({ Service }) => Service))].join(", ");
    if (line !== shown && line !== "") io.err(`Waiting for ${(shown = line)} to run.\n`);
    await pause(POLL_MS);
  }
  const first = waiting.find(({ Problem }) => Problem !== undefined) ?? waiting[0];
  if (first === undefined) return;
  throw new Error(
    `the data have arrived, but ${first.Service} does not run: ${oneLine(first.Problem ?? `its task is still ${first.State}`)}.` +
      ` The managers keep trying. See \`swarm-node explain service ${first.Service}\`.`,
  );
}
