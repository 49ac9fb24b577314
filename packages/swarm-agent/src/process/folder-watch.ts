import { watch } from "node:fs";
import type { FSWatcher } from "node:fs";
import type { AgentClock, AgentTimer } from "../clock.ts";

/** Reports possible changes in a folder, from file system events and from a slow poll. */
export interface FolderWatch {
  /** Calls `listener` on every possible change. Returns an unsubscribe function. */
  subscribe(listener: () => void): () => void;
  /** Calls all listeners now. */
  poke(): void;
  close(): void;
}

export interface FolderWatchOptions {
  readonly clock: AgentClock;
  readonly pollMs: number;
  /** A cheap check that lets a poll skip the listeners. */
  readonly isUnchanged: () => Promise<boolean>;
}

export function watchFolder(directory: string, options: FolderWatchOptions): FolderWatch {
  const listeners = new Set<() => void>();
  const poke = (): void => {
    for (const listener of [...listeners]) listener();
  };
  const watcher = openWatcher(directory, poke);
  let timer: AgentTimer | undefined;
  const schedule = (): void => {
    timer = options.clock.setTimer(options.pollMs, () => {
      options.isUnchanged().then((isUnchanged) => isUnchanged || poke(), poke);
      schedule();
    });
  };
  schedule();
  return {
    subscribe: (listener) => {
      listeners.add(listener);
      return () => {
        listeners.delete(listener);
      };
    },
    poke,
    close: () => {
      timer?.cancel();
      watcher?.close();
      listeners.clear();
    },
  };
}

// File watchers are limited by the system. Without one, the poll alone finds all changes, but later.
function openWatcher(directory: string, poke: () => void): FSWatcher | undefined {
  try {
    const watcher = watch(directory, { persistent: false }, poke);
    watcher.on("error", () => watcher.close());
    return watcher;
  } catch {
    return undefined;
  }
}
