import type { Client, PinnedVolumeJson, VolumeHistoryEntryJson } from "@waggle/client";
import { type CliIo, confirmStart } from "../../io/cli-io.ts";
import { formatAge, renderLines } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { ALONE_OPTION_HELP } from "./volume-cluster.ts";
import { DETACH_OPTION_HELP, followVolumeMove } from "./volume-follow.ts";
import { nodeText } from "./volume-table.ts";

interface FailoverOptions {
  readonly allowDamage: boolean;
  readonly alone?: true;
  readonly yes: boolean;
  readonly detach: boolean;
}

/** The copy that a failover would use. `Store` is absent if it is the standby's own. */
type Copy = Pick<VolumeHistoryEntryJson, "Node" | "Time" | "AgeMs" | "Others" | "Store">;

/** `volume failover` */
export function addFailoverCommand(volume: CliCommand, nameHelp: string, io: CliIo): void {
  volume
    .subcommand(
      "failover",
      "start the tasks of a volume from its standby copy, after its node was lost. Writes since that copy are lost",
    )
    .argument("<volume>", nameHelp)
    .flag("--allow-damage", "use the copy even if some of its files differ from their originals")
    .option("--alone", ALONE_OPTION_HELP)
    .flag("-y, --yes", "do not prompt for confirmation; required without a terminal")
    .flag("-d, --detach", DETACH_OPTION_HELP)
    .clientAction(async (client, name: string, options: FailoverOptions) => {
      const store = await confirmFailover(client, { name, yes: options.yes }, io);
      const { allowDamage, alone } = options;
      await followVolumeMove(
        client,
        await client.volumes.failover(name, { store, allowDamage, alone }),
        options,
        io,
      );
    });
}

/**
 * Shows what a failover would lose, and prompts for confirmation. Resolves to the copy store shown,
 * unless it is the standby's own.
 */
export async function confirmFailover(
  { volumes }: { readonly volumes: Pick<Client["volumes"], "history" | "list"> },
  { name, yes }: { readonly name: string; readonly yes: boolean },
  io: Pick<CliIo, "err" | "confirm">,
): Promise<string | undefined> {
  const all = await volumes.list();
  const { Node: node, Standby: standby } = all.find(({ Name }) => Name === name) ?? {};
  const history = await volumes.history(name);
  const copy = copyOf(name, all, history.Entries);
  if (copy === undefined) {
    const reason =
      history.Warnings[0] ?? standby?.Problem ?? "See `swarm-node volume ls` for other copies.";
    throw new Error(`volume ${name} has no standby copy. Nothing changed. ${reason}`);
  }
  const { Others: others, Time = "", AgeMs = 0 } = copy;
  const group = all.filter(({ Name }) => Name === name || others.includes(Name));
  const services = [...new Set(group.flatMap(({ Services }) => Services))].join(", ");
  const [to, time] = [copy.Node.Hostname, Time.replace("T", " ").slice(0, 19)];
  const isElsewhere = node !== undefined && node.ID !== copy.Node.ID;
  const hasFence = standby?.AutoFailover?.HasFence === true && copy.Store === undefined;
  const lines = [
    `The standby copy of ${name} is on node ${to}. It is from ${time} UTC, ${formatAge(AgeMs)} ago.`,
    others.length > 0 && `These volumes are in the same copy, and come too: ${others.join(", ")}.`,
    `${services ? `New tasks of ${services}` : "The next task"} will start on ${to}, without all that was written after that time.`,
    isElsewhere &&
      (["down", "removed"].includes(node.State)
        ? lostNodeText(nodeText(node), hasFence)
        : `Warning: node ${node.Hostname} is not down. If it has the data, this loses no write: \`swarm-node volume move ${name} ${to}\`.`),
    ...(copy.Store === undefined ? [] : history.Warnings),
  ];
  io.err(renderLines(lines.filter((line) => line !== false)));
  if (!yes) await confirmStart(io, "failover", "Start from this copy?");
  return copy.Store;
}

function lostNodeText(node: string, hasFence: boolean): string {
  return hasFence
    ? `The failover waits until the lease of node ${node} has run out, so that its tasks cannot answer any more.`
    : `Warning: if node ${node} has only lost its network, it may still be writing, and answering the clients that reach it. Turn that machine off first.`;
}

/**
 * The copy of the standby, with the time that its node reports. Without one, the newest that a node
 * has.
 */
function copyOf(
  name: string,
  all: readonly PinnedVolumeJson[],
  entries: readonly VolumeHistoryEntryJson[],
): Copy | undefined {
  const copies = entries.filter(({ WholeCopy }) => WholeCopy === true);
  const recorded = all.find(({ Name }) => Name === name)?.Standby?.Copy;
  if (recorded === undefined) return copies[0];
  const others = all.filter(
    ({ Name, Standby }) => Name !== name && Standby?.Copy?.ID === recorded.ID,
  );
  const { Node, Time, AgeMs } =
    copies.find(({ Store }) => Store?.endsWith(recorded.ID)) ?? recorded;
  return { Node, Time, AgeMs, Others: others.map(({ Name }) => Name) };
}
