import { Option } from "commander";
import {
  type Client,
  ClientError,
  type Filters,
  isClientError,
  type NodeJson,
} from "@waggle/client";
import type { CliIo, FormatOptions } from "../io/cli-io.ts";
import { formatOption, renderJson } from "../io/output.ts";
import { collectFilters } from "./arguments.ts";
import type { CliCommand } from "./context.ts";

/** How commands identify a service, secret, config or network. */
export const OBJECT_NAME = "name, ID, or unique ID prefix";
/** How commands identify a node. */
export const NODE_NAME = "ID, unique ID prefix, hostname, or `self` for this node";

/**
 * What the commands `ls`, `inspect` and `rm` need to know about a kind. `Options` are the kind's
 * own.
 */
export interface ObjectCommandSpec<T, Options = unknown> {
  /** How an object is named, for the help. */
  readonly naming: string;
  /** The keys of `--filter`, for the help. */
  readonly filters: string;
  /** The description of `rm`. */
  readonly removal: string;
  readonly list: (client: Client, filters: Filters | undefined) => Promise<T[]>;
  readonly inspect: (client: Client, name: string, options: Options) => Promise<T>;
  readonly remove: (client: Client, name: string, options: Options) => Promise<void>;
  /** The id that `ls` prints. */
  readonly idOf: (object: T, options: Options) => string;
  readonly printList: (
    objects: readonly T[],
    client: Client,
    options: Options & FormatOptions,
  ) => void | Promise<void>;
  /** The text of `inspect`. Default: JSON. */
  readonly renderDetails?: (objects: readonly T[], options: Options) => string;
}

interface ListOptions extends FormatOptions {
  readonly filter?: Filters;
  readonly quiet: boolean;
}

/**
 * Adds `ls`, `inspect` and `rm` to the command of a kind. Returns them, for the kind's own options.
 */
export function addObjectCommands<T, Options>(
  group: CliCommand,
  kind: ObjectCommandSpec<T, Options>,
  io: CliIo,
): Readonly<Record<"ls" | "inspect" | "rm", CliCommand>> {
  const noun = group.name();
  const ls = group
    .listCommand(`list ${noun}s`)
    .option("-f, --filter <key=value>", `${kind.filters} (repeatable)`, collectFilters)
    .addOption(new Option("-q, --quiet", "print only IDs").conflicts("json"))
    .formatOption()
    .clientAction(async (client, options: ListOptions & Options) => {
      const found = await kind.list(client, options.filter);
      if (options.quiet) io.out(found.map((each) => `${kind.idOf(each, options)}\n`).join(""));
      else if (options.format === "json") io.out(renderJson(found));
      else await kind.printList(found, client, options);
    });
  const inspect = group
    .command("inspect")
    .description(`show all details of ${noun}s as JSON`)
    .argument(`<${noun}...>`, kind.naming)
    .addOption(formatOption("-f, --format <format>"))
    .clientAction(async (client, names: string[], options: Options) => {
      const found = await Promise.all(names.map((name) => kind.inspect(client, name, options)));
      io.out(kind.renderDetails?.(found, options) ?? renderJson(found));
    });
  const rm = group
    .removeCommand(kind.removal)
    .argument(`<${noun}...>`, kind.naming)
    .clientAction((client, names: string[], options: Options) =>
      removeEach(names, io, (name) => kind.remove(client, name, options)),
    );
  return { ls, inspect, rm };
}

/** Removes objects and prints their names. As with docker, it continues if one is refused. */
export async function removeEach(
  names: readonly string[],
  io: Pick<CliIo, "out">,
  remove: (name: string) => Promise<void>,
): Promise<void> {
  const reasons = new Set<string>();
  for (const name of names) {
    try {
      await remove(name);
      io.out(`${name}\n`);
    } catch (error) {
      // Stop if the node or the leader is unavailable: each remaining removal would only wait for
      // the same error.
      const isOfObject = isClientError(error) && error.code === "refused" && error.status !== 503;
      if (!isOfObject) throw error;
      reasons.add(error.message);
    }
  }
  if (reasons.size > 0) throw new ClientError("refused", [...reasons].join("\n"));
}

export async function findNode(client: Client, name: string): Promise<NodeJson> {
  return client.nodes.inspect(await resolveSelf(client, name));
}

/** Replaces `self`, which the API does not know, with the node's id. */
export async function resolveSelf(client: Client, name: string): Promise<string> {
  if (name !== "self") return name;
  // Outside a swarm there is no id. The next request then fails with the reason.
  return (await client.info()).Swarm.NodeID || name;
}
