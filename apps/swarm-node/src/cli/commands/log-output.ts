// Prints the lines of logs, and names the logs that are missing.
import type { FoundLineJson, MissingLogsJson } from "@waggle/client";
import type { CliIo, FormatOptions } from "../../io/cli-io.ts";
import { oneLine, shortId } from "../../io/output.ts";
import { escapeJsonForTerminal, sanitizeForTerminal } from "../../io/terminal-text.ts";

export interface LogOptions extends FormatOptions {
  readonly follow: boolean;
  readonly tail?: number | "all";
  readonly since?: string;
  readonly until?: string;
  readonly grep?: string;
  readonly timestamps: boolean;
  readonly raw?: boolean;
  /** `false` after `--no-color`. */
  readonly color?: boolean;
  /** Returns the prefix of a line. Default: replica, task and node. */
  readonly prefixOf?: (line: FoundLineJson) => string;
  /** Whether to print a line. Default: all. */
  readonly includes?: (line: FoundLineJson) => boolean;
  /** The warnings that the command has printed, if it reads several logs. */
  readonly warnings?: Set<string>;
}

/**
 * Prints each line to the stream that its task used. JSON is one object per line, on standard
 * output. Resolves to whether there was a line.
 * @throws Error at the end, if logs of current tasks are missing.
 */
export async function printLogEntries(
  entries: AsyncIterable<FoundLineJson | MissingLogsJson>,
  options: LogOptions,
  io: CliIo,
): Promise<boolean> {
  const { warnings = new Set() } = options;
  const warnOnce = (text: string, key = text): void => {
    if (!warnings.has(key)) io.err(`${text}\n`);
    warnings.add(key);
  };
  const failedNodes = new Set<string>();
  const awaitedNodes = new Set<string>();
  let hasLines = false;
  for await (const entry of entries) {
    const node = oneLine(entry.node);
    if ("text" in entry) {
      hasLines = true;
      if (options.includes?.(entry) !== false) printLine({ ...entry, node }, options, io);
      continue;
    }
    const what = entry.missing === "kept" ? "Logs of removed tasks" : "Logs";
    const warning = `${what} on node ${node} cannot be read: ${oneLine(entry.reason)}`;
    // The stream of each service reports the same interruption.
    const awaited = `awaited ${node}`;
    if (entry.interruption === "began") {
      awaitedNodes.add(node);
      warnOnce(`${warning}. Trying again.`, awaited);
    } else if (entry.interruption === "ended") {
      awaitedNodes.delete(node);
      if (warnings.delete(awaited)) io.err(`Logs on node ${node} are back.\n`);
    } else {
      if (entry.missing === "tasks") failedNodes.add(node);
      warnOnce(warning);
    }
  }
  const missing = new Set([...failedNodes, ...awaitedNodes]);
  if (missing.size === 0) return hasLines;
  throw new Error(`incomplete log stream: logs on ${[...missing].join(", ")} are missing.`);
}

function printLine(line: FoundLineJson, options: LogOptions, io: CliIo): void {
  const { timestamps, raw, format, prefixOf = fullPrefixOf } = options;
  if (format === "json") {
    const json = `${JSON.stringify(line)}\n`;
    io.out(io.terminals?.out === true ? escapeJsonForTerminal(json) : json);
    return;
  }
  const start = `${timestamps ? `${line.time} ` : ""}${raw === true ? "" : `${prefixOf(line)} | `}`;
  const stream = line.stream === "stderr" ? "err" : "out";
  const text = `${start}${line.text}\n`;
  io[stream](io.terminals?.[stream] === true ? sanitizeForTerminal(text, options) : text);
}

function fullPrefixOf({ service, replica, taskId, node }: FoundLineJson): string {
  return `${service}${replica === undefined ? "" : `.${replica}`}.${shortId(taskId)}@${node}`;
}
