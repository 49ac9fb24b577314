import type { LogFinding, LogSearch, NodeLogs } from "@waggle/swarm-state";
import { logOriginOf, selectsLog } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { AgentError, textOf } from "../errors.ts";
import type { LogLine, LogOptions } from "../executor.ts";
import { hasLog } from "./log-retainer.ts";
import { createMatcher } from "./scan.ts";
import { type LogSource, searchSources } from "./search.ts";
import {
  findRetainedSource,
  withFailureReporting,
  type HeldTask,
  heldSource,
  retainedSource,
  meansNoLog,
  withRetainedFallback,
  filterPermittedLogs,
} from "./sources.ts";
import type { RetainedLogStore } from "./store.ts";

export interface AgentLogsOptions {
  /** The store of retained logs. Without it, a log is deleted with its task. */
  readonly store: RetainedLogStore | undefined;
  /** Includes the tasks that are being removed. */
  readonly held: () => readonly HeldTask[];
  readonly clock: AgentClock;
}

/** A node's logs: those of its current tasks, and the retained logs of removed ones. */
export class AgentLogs implements NodeLogs {
  readonly #options: AgentLogsOptions;

  constructor(options: AgentLogsOptions) {
    this.#options = options;
  }

  async prune(): Promise<number> {
    return (await this.#options.store?.prune()) ?? 0;
  }

  async *search(search: LogSearch, signal: AbortSignal): AsyncGenerator<LogFinding> {
    const { clock } = this.#options;
    const problems = new Set<string>();
    const sources = await this.#select(search, signal, problems);
    // Fix the end time, so that no lines are added between counting the tail and reading it.
    const untilMs = search.untilMs ?? (search.tail === undefined ? undefined : clock.now() + 1);
    const readable = sources.map((source) =>
      withFailureReporting(source, { clock, signal, problems }),
    );
    yield* searchSources(readable, { ...search, untilMs });
    for (const problem of problems) yield { problem };
  }

  /** The log of one task. @throws AgentError `task-unknown`. */
  read(taskId: string, options: LogOptions & Pick<LogSearch, "text">): AsyncGenerator<LogLine> {
    return withRetainedFallback(this.#readHeld(taskId, options), async () => {
      const kept = await findRetainedSource(this.#options.store, taskId).catch(() => undefined);
      return kept && linesOf(kept, options);
    });
  }

  async *#readHeld(taskId: string, options: LogOptions & Pick<LogSearch, "text">) {
    const { store, clock } = this.#options;
    const held = this.#options.held().find((each) => each.task().id === taskId);
    if (held === undefined) throw new AgentError("task-unknown", `this node has no task ${taskId}`);
    const log = await held.controller().catch((error: unknown) => {
      // No executor supports this task, so it has no output. An error would end the logs of the
      // whole service.
      if (!meansNoLog(error)) throw error;
    });
    if (log === undefined) return;
    if (options.text === undefined) {
      yield* log.logs(options);
      return;
    }
    const nowMs = Math.min(clock.now(), options.untilMs ?? Infinity);
    yield* linesOf(heldSource(held, store, options.signal), { ...options, untilMs: nowMs });
    if (!options.follow) return;
    const matches = createMatcher(options);
    const later = { ...options, sinceMs: nowMs, tail: undefined, onBacklog: undefined };
    for await (const line of log.logs(later)) if (matches(line)) yield line;
  }

  /**
   * Selects the logs to search. A task that is being removed may already have a retained log, and
   * is included only once.
   */
  async #select(
    search: LogSearch,
    signal: AbortSignal,
    problems: Set<string>,
  ): Promise<LogSource[]> {
    const { store } = this.#options;
    const { rights, except } = search;
    const taken = new Set(except?.taskIds);
    const sources: LogSource[] = [];
    for (const held of this.#options.held()) {
      const task = held.task();
      const origin = logOriginOf(task);
      const isExcepted =
        taken.has(task.id) || task.createdAtMs > (except?.createdAfterMs ?? Infinity);
      const isPermitted =
        filterPermittedLogs([{ origin, createdAtMs: task.createdAtMs }], rights).length > 0;
      taken.add(task.id);
      if (isPermitted && !isExcepted && hasLog(task) && selectsLog(search, origin)) {
        sources.push(heldSource(held, store, signal));
      }
    }
    if (store === undefined) return sources;
    const kept = await store.list({ refresh: true }).catch((error: unknown) => {
      problems.add(`retained logs: ${textOf(error)}`);
      return [];
    });
    for (const log of filterPermittedLogs(kept, rights)) {
      if (!taken.has(log.name) && selectsLog(search, log.origin)) {
        sources.push(retainedSource(store, log));
      }
    }
    return sources;
  }
}

async function* linesOf(source: LogSource, options: LogOptions): AsyncGenerator<LogLine> {
  const { tail = Infinity, signal } = options;
  async function* read(...part: Parameters<LogSource["read"]>) {
    for await (const lines of source.read(...part)) {
      if (signal.aborted) return;
      yield lines.filter(({ stream }) => options[stream]);
    }
  }
  let surplus = 0;
  for await (const found of searchSources([{ ...source, read }], options)) {
    if ("backlog" in found) {
      surplus = Math.max(0, found.backlog - tail);
      options.onBacklog?.(found.backlog - surplus);
    } else if ("lines" in found) {
      yield* found.lines.slice(surplus);
      surplus = Math.max(0, surplus - found.lines.length);
    }
  }
}
