import type { Connection } from "./connection.ts";
import { requestTo } from "./endpoints/endpoint.ts";
import { endpoints } from "./endpoints/table.ts";
import { parseJson } from "./errors.ts";
import { readLines } from "./frames.ts";
import type { CallOptions } from "./options.ts";
import { type LogOptions, toUnixSeconds, type Time } from "./streams.ts";
import type { FoundLineJson, MissingLogsJson, PrunedLogsJson } from "./types/logs.ts";

/** A line of a log has up to 1 MiB, and JSON needs up to six characters for a byte. */
const JSON_LINE_LENGTH_MAX = 8 * 1024 * 1024;

/**
 * Log search options. Either `stack` or `names` is required. `tail` counts lines across all tasks.
 */
export interface LogSearchOptions extends LogOptions {
  readonly stack?: string | undefined;
  /** Names of services, or ids of services and tasks with at least 12 characters. */
  readonly names?: readonly string[] | undefined;
  /** Literal, case-sensitive text that a line must contain. At most 250 bytes. */
  readonly grep?: string | undefined;
  readonly until?: Time | undefined;
  /** With `follow`: also yields an entry when the logs of a node can be read again. */
  readonly resumed?: boolean | undefined;
}

/** The logs of current tasks, and the retained logs of removed tasks. */
export interface Logs {
  /**
   * Yields the lines in the order of time, and an entry for each node or task that cannot be read.
   */
  search(options: LogSearchOptions): AsyncIterable<FoundLineJson | MissingLogsJson>;
  /** Deletes the logs of removed tasks, on all nodes or on one. Only for administrators. */
  prune(options?: CallOptions & { readonly node?: string | undefined }): Promise<PrunedLogsJson[]>;
}

export function createLogs(http: Connection): Logs {
  return {
    async *search(options) {
      const { stack, names, grep, follow, resumed, tail, since, until } = options;
      const times = { since: toUnixSeconds(since), until: toUnixSeconds(until) };
      const query = { stack, names: names?.join(), grep, follow, resumed, tail, ...times };
      try {
        const { chunks } = await http.open(
          ...requestTo(endpoints.searchLogs, { ...options, query }),
        );
        for await (const json of readLines(chunks, JSON_LINE_LENGTH_MAX)) {
          yield parseJson(json) as FoundLineJson | MissingLogsJson;
        }
      } catch (error) {
        if (options.signal?.aborted !== true) throw error;
      }
    },
    prune: (options) =>
      http.call(endpoints.pruneLogs, { ...options, query: { node: options?.node } }),
  };
}
