import type { RestartLoop, Task } from "@waggle/swarm-state";
import { failureOf } from "./causes.ts";
import { RESTART_LOOP_OVER_MS } from "./limits.ts";
import { isAtFault } from "./restart-policy.ts";

/**
 * The value of `Task.restartLoop` for the task that replaces `old`. Each task passes it to its
 * replacement, so the reaper does not have to retain the earlier tasks.
 */
export function restartLoopAfter(old: Task, endedAtMs: number): RestartLoop | undefined {
  const ranMs = endedAtMs - (old.runningSinceMs ?? endedAtMs);
  const loop = ranMs < RESTART_LOOP_OVER_MS ? old.restartLoop : undefined;
  if (!isAtFault(old)) return loop;
  return { first: loop?.first ?? failureOf(old), count: (loop?.count ?? 0) + 1 };
}
