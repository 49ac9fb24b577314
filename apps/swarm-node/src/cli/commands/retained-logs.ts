// Log searches by name, which include the retained logs of removed services and stacks.
import type { Command } from "commander";
import type { Client, LogSearchOptions, PrunedLogsJson } from "@waggle/client";
import { type CliIo, type FormatOptions, print } from "../../io/cli-io.ts";
import { oneLine, sizeText } from "../../io/output.ts";
import { givenStack, requireStack } from "../project.ts";
import { type LogOptions, printLogEntries } from "./log-output.ts";

/**
 * Whether the options request a search of past logs. Otherwise a name that is in use selects only
 * its current services.
 */
export function isSearch({ follow, grep, since, tail = "all" }: LogOptions): boolean {
  return !follow && (grep !== undefined || (since !== undefined && tail === "all"));
}

/** Prints the results of a log search. Resolves to whether there was a line. */
export function printSearch(
  client: Client,
  selection: Pick<LogSearchOptions, "stack" | "names">,
  options: LogOptions,
  io: CliIo,
): Promise<boolean> {
  const { follow, since, grep } = options;
  const tail = options.tail === "all" ? undefined : options.tail;
  // As in Docker, `--tail` of a plain log counts before `--until`.
  const until = isSearch(options) ? options.until : undefined;
  const search = {
    ...selection,
    follow,
    resumed: follow,
    since,
    until,
    grep,
    tail,
    signal: io.signal,
  };
  return printLogEntries(client.logs.search(search), options, io);
}

/**
 * Prints the retained logs for a name that no service or task has. Resolves to whether there was a
 * line.
 */
export async function printRemoved(
  client: Client,
  { name, command }: { readonly name: string; readonly command: Command },
  options: LogOptions,
  io: CliIo,
): Promise<boolean> {
  const project = await requireStack(command, io).catch(() => undefined);
  const names = project === undefined ? [name] : [name, `${project}_${name}`];
  const selection = { stack: givenStack(command), names };
  return printSearch(client, selection, { ...options, follow: false }, io);
}

/** `logs --prune` */
export async function pruneLogs(
  client: Client,
  options: FormatOptions & { readonly node?: string },
  io: CliIo,
): Promise<void> {
  const nodes = await client.logs.prune({ node: options.node });
  const describe = ({ node, bytes, error }: PrunedLogsJson): string =>
    `${oneLine(`${node}: ${error ?? `deleted ${sizeText(bytes)}`}`)}\n`;
  print(nodes, () => nodes.map(describe).join(""), options, io);
  if (nodes.some(({ error }) => error !== undefined)) {
    throw new Error(
      "some nodes may still have retained logs. Repeat the command when they respond.",
    );
  }
}
