// Confirmation prompts that list the data a command would delete, with its size. They appear only
// in a terminal.
import type { Client, PinnedVolumeJson, VolumeCopyJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { counted, oneLine, renderLines, sizeText } from "../../io/output.ts";
import { nodeText } from "./volume-table.ts";

/** The help of `--yes`. */
export const YES_OPTION_HELP = "do not prompt for confirmation";

/** The parts of a command that a confirmation prompt needs. */
export interface PromptContext {
  readonly client: {
    readonly volumes: Pick<Client["volumes"], "list" | "history">;
    readonly nodes: Pick<Client["nodes"], "inspect">;
  };
  readonly io: Pick<CliIo, "err" | "confirm">;
  /** The option `--yes`. */
  readonly yes: boolean;
}

/** Whether the command asks before it deletes. */
export function shouldPrompt({ io, yes }: Pick<PromptContext, "io" | "yes">): boolean {
  return !yes && io.confirm !== undefined;
}

/**
 * Confirms the deletion of all copies of these volumes. Resolves to whether it prompted.
 * @throws if the user declines.
 */
export async function confirmVolumeRemoval(
  promptContext: PromptContext,
  names: readonly string[],
  question = "Delete this data?",
): Promise<boolean> {
  const volumes = await listVolumesWithSizes(promptContext);
  const lines = volumes
    .filter(({ Name }) => names.includes(Name) && !isPath(Name))
    .flatMap((volume) => [...copyLines(volume), ...standbyLines(volume), ...earlierLines(volume)]);
  lines.push(...(await storeLines(promptContext, volumes, names)));
  await confirm(promptContext, { heading: "This permanently deletes:", lines, question });
  return lines.length > 0;
}

/** Confirms the deletion of these volumes' copies on one node. @throws if the user declines. */
export async function confirmCopyRemoval(
  promptContext: PromptContext,
  names: readonly string[],
  node: string,
): Promise<void> {
  if (!shouldPrompt(promptContext)) return;
  const { ID: nodeId } = await promptContext.client.nodes.inspect(node);
  const lines = (await listVolumesWithSizes(promptContext))
    // The managers refuse to delete the current data in this way.
    .filter(({ Name, Node }) => names.includes(Name) && Node?.ID !== nodeId)
    .flatMap((volume) => copyLines(volume, nodeId));
  await confirm(promptContext, {
    heading: "This permanently deletes:",
    lines,
    question: "Delete this data?",
  });
}

/**
 * Confirms `volume move --replace`, including the volumes that move with this one.
 * @throws if the user declines.
 */
export async function confirmReplacingMove(
  promptContext: PromptContext,
  name: string,
  node: string,
): Promise<void> {
  if (!shouldPrompt(promptContext)) return;
  const { ID: nodeId } = await promptContext.client.nodes.inspect(node);
  const volumes = await listVolumesWithSizes(promptContext);
  const group = volumes.find(({ Name }) => Name === name)?.Group;
  const lines = volumes
    .filter(({ Name, Group }) => Name === name || (group !== undefined && Group === group))
    .filter(({ Node }) => Node?.ID !== nodeId)
    .flatMap((volume) => copyLines(volume, nodeId));
  await confirm(promptContext, {
    heading: "The move permanently deletes:",
    lines,
    question: "Replace this data?",
  });
}

/**
 * Confirms `volume import --replace`. `node` defaults to the volume's node.
 * @throws if the user declines.
 */
export async function confirmReplacingImport(
  promptContext: PromptContext,
  name: string,
  node: string | undefined,
): Promise<void> {
  if (!shouldPrompt(promptContext)) return;
  const target =
    node === undefined || node === "" ? undefined : await promptContext.client.nodes.inspect(node);
  const lines = (await listVolumesWithSizes(promptContext))
    .filter(({ Name }) => Name === name)
    .flatMap((volume) => copyLines(volume, target?.ID ?? volume.Node?.ID));
  await confirm(promptContext, {
    heading: "The import permanently deletes:",
    lines,
    question: "Replace this data?",
  });
}

/**
 * Confirms the forced removal of a node. Its files stay on its disk, but the swarm cannot reach
 * them.
 * @throws if the user declines.
 */
export async function confirmNodeRemoval(
  promptContext: PromptContext,
  node: string,
): Promise<void> {
  if (!shouldPrompt(promptContext)) return;
  const { ID: nodeId } = await promptContext.client.nodes.inspect(node);
  const volumes = await listVolumesWithSizes(promptContext);
  const lines = volumes.flatMap((volume) => {
    if (volume.Node?.ID === nodeId) {
      return [
        lineOf(volume, copyOn(volume, nodeId) ?? { Node: volume.Node }),
        ...pointLines(volume, nodeId),
      ];
    }
    const isHomeLost = ["down", "removed"].includes(volume.Node?.State ?? "removed");
    const isLastCopy = isHomeLost && volume.Standby?.Copy?.Node.ID === nodeId;
    return [
      ...new Set([...(isLastCopy ? standbyLines(volume) : []), ...pointLines(volume, nodeId)]),
    ];
  });
  const heading = "The swarm loses this data, which stays on the machine's disk:";
  await confirm(promptContext, { heading, lines, question: "Remove the node?" });
}

/** Describes the copies on the node that contain recovery points of the volume. */
export function pointLines(volume: PinnedVolumeJson, nodeId: string): string[] {
  const OtherStores = volume.OtherStores?.filter(({ Node }) => Node.ID === nodeId);
  const current = volume.Standby?.Points?.Node.ID === nodeId ? standbyLines(volume) : [];
  return [...current, ...earlierLines({ ...volume, OtherStores })];
}

interface Deletion {
  readonly heading: string;
  /** One line per copy. If there are none, the prompt is skipped. */
  readonly lines: readonly string[];
  readonly question: string;
}

async function confirm(
  { io }: PromptContext,
  { heading, lines, question }: Deletion,
): Promise<void> {
  if (lines.length === 0) return;
  io.err(renderLines([heading]) + lines.map((line) => `  ${oneLine(line)}\n`).join(""));
  if ((await io.confirm?.(question)) !== true) {
    throw new Error("the answer was no. Nothing changed.");
  }
}

/**
 * Lists volumes with their sizes. Measuring is slow, so the list is empty if the command will not
 * prompt.
 */
async function listVolumesWithSizes(
  promptContext: PromptContext,
): Promise<readonly PinnedVolumeJson[]> {
  return shouldPrompt(promptContext)
    ? promptContext.client.volumes.list({ all: true, size: true })
    : [];
}

/** The copy on one node, or all copies. */
function copyLines(volume: PinnedVolumeJson, nodeId?: string): string[] {
  return volume.Copies.filter(({ Node }) => nodeId === undefined || Node.ID === nodeId).map(
    (copy) => lineOf(volume, copy),
  );
}

function copyOn(volume: PinnedVolumeJson, nodeId: string): VolumeCopyJson | undefined {
  return volume.Copies.find(({ Node }) => Node.ID === nodeId);
}

function lineOf({ Name, Node: home }: PinnedVolumeJson, { Node, Bytes }: VolumeCopyJson): string {
  const isOldCopy = home !== undefined && home.ID !== Node.ID;
  const what = `${isOldCopy ? "the old copy of " : ""}${isPath(Name) ? "path" : "volume"} ${Name}`;
  return `${what} on ${nodeText(Node)}, ${Bytes === undefined ? "size not known" : sizeText(Bytes)}`;
}

function standbyLines({ Name, Standby }: PinnedVolumeJson): string[] {
  const { Copy: copy, Points: points } = Standby ?? {};
  const ofPoints = points && `${counted(points.Count, "point")} in time`;
  if (copy === undefined) {
    return points ? [`${ofPoints} of ${Name} on ${nodeText(points.Node)}`] : [];
  }
  const size = sizeText(copy.Bytes + (points?.Bytes ?? 0));
  return [
    `the standby copy of ${Name} on ${nodeText(copy.Node)}${points ? `, with ${ofPoints}` : ""}, ${size}`,
  ];
}

/**
 * Describes the volume's earlier standby copies. Omits copies that the swarm merely discovered on a
 * node, because they are not deleted.
 */
function earlierLines({ Name, OtherStores = [] }: PinnedVolumeJson): string[] {
  return OtherStores.filter(({ Until }) => Until !== undefined).map(
    ({ Node }) =>
      `an earlier standby copy of ${Name} on ${nodeText(Node)}, with its points in time`,
  );
}

/** Describes the standby copies among the names, such as `waggle-copy-ID`. */
async function storeLines(
  { client }: PromptContext,
  volumes: readonly PinnedVolumeJson[],
  names: readonly string[],
): Promise<string[]> {
  const lines: string[] = [];
  for (const store of names) {
    const owners = volumes.filter(({ OtherStores }) =>
      OtherStores?.some(({ Name }) => Name === store),
    );
    const [first] = owners;
    if (first === undefined) continue;
    const { Entries: entries } = await client.volumes.history(first.Name);
    const points = entries.filter(({ Store }) => Store === store);
    const size = sizeText(points.reduce((sum, { OwnBytes = 0 }) => sum + OwnBytes, 0));
    const copied = owners.map(({ Name }) => Name).join(", ");
    lines.push(
      `${store}, a standby copy of ${copied} with ${counted(points.length, "point")} in time, ${size}`,
    );
  }
  return lines;
}

/** Whether the name is a pinned host path. No command deletes its files. */
function isPath(name: string): boolean {
  return name.includes(":");
}
