import { type FSWatcher, watch } from "node:fs";
import { runPeriodically } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import type { AgentLogger } from "../events.ts";
import { LIVENESS_POLL_MS } from "./limits.ts";
import { findMainPid } from "./process-state.ts";
import type { TaskFiles } from "./task-files.ts";

/** Reports possible changes in a task's folder, from file system events and from a slow poll. */
export interface FolderWatch {
  /** Calls `listener` on every possible change. Returns an unsubscribe function. */
  subscribe(listener: () => void): () => void;
  /** Calls all listeners now. */
  poke(): void;
  /**
   * Pauses the poll while the task's shell is a child of this process. Call the result when that
   * child has ended.
   */
  awaitChild(): () => void;
  close(): void;
}

export function watchFolder(files: TaskFiles, clock: AgentClock, logger: AgentLogger): FolderWatch {
  const listeners = new Set<() => void>();
  const poke = (): void => {
    for (const listener of [...listeners]) listener();
  };
  const watcher = openWatcher(files.directory, poke);
  const closed = new AbortController();
  const context = { clock, logger, signal: closed.signal };
  // Wake the listeners only if the command is not running, because their checks are much more
  // expensive.
  const check = (): void => void findMainPid(files).then((pid) => pid ?? poke(), poke);
  const startPoll = () => runPeriodically(context, "check a process", LIVENESS_POLL_MS, check);
  let poll = startPoll();
  return {
    subscribe: (listener) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
    poke,
    awaitChild: () => {
      if (watcher !== undefined) poll.stop();
      return () => {
        poll.stop();
        poll = startPoll();
        poke();
      };
    },
    close: () => {
      closed.abort();
      watcher?.close();
      listeners.clear();
    },
  };
}

// File watchers are limited by the system. Without one, the poll alone finds all changes, but
// later.
function openWatcher(directory: string, poke: () => void): FSWatcher | undefined {
  try {
    const watcher = watch(directory, { persistent: false }, poke);
    watcher.on("error", () => watcher.close());
    return watcher;
  } catch {
    return undefined;
  }
}
