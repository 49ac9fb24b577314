// In a terminal, each command that deletes data names them with their size, and asks. Scripts are not asked.
import type { Client, VolumeRestores, PinnedVolumeJson, VolumeCopyJson } from "@waggle/client";
import { isNotFound } from "@waggle/client/internal";
import type { CliIo } from "../../io/cli-io.ts";
import { counted, oneLine, renderLines, sizeText } from "../../io/output.ts";
import { copiesOf, nodeText } from "./volume-table.ts";

/** The help of `--yes`. */
export const SKIP_QUESTION = "do not prompt for confirmation";

/** What the questions need of a command. */
export interface Asking {
  readonly client: {
    readonly volumes: Pick<Client["volumes"], "list"> & Partial<Pick<VolumeRestores, "history">>;
    readonly nodes: Pick<Client["nodes"], "inspect">;
  };
  readonly io: Pick<CliIo, "err" | "confirm">;
  /** The option `--yes`. */
  readonly yes: boolean;
}

/** Whether the command asks before it deletes. */
export function asks({ io, yes }: Pick<Asking, "io" | "yes">): boolean {
  return !yes && io.confirm !== undefined;
}

/** Before all copies of these volumes are deleted. Resolves to whether there was something to ask. @throws after a no. */
export async function confirmVolumeRemoval(
  asking: Asking,
  names: readonly string[],
  question = "Delete these data?",
): Promise<boolean> {
  const volumes = await measuredVolumes(asking);
  const lines = volumes
    .filter(({ Name }) => names.includes(Name) && !isPath(Name))
    .flatMap((volume) => [...copyLines(volume), ...standbyLines(volume), ...earlierLines(volume)]);
  lines.push(...(await storeLines(asking, volumes, names)));
  await confirm(asking, { heading: "This permanently deletes:", lines, question });
  return lines.length > 0;
}

/** Before the copies of these volumes on one node are deleted. @throws after a no. */
export async function confirmCopyRemoval(
  asking: Asking,
  names: readonly string[],
  node: string,
): Promise<void> {
  if (!asks(asking)) return;
  const { ID: nodeId } = await asking.client.nodes.inspect(node);
  const lines = (await measuredVolumes(asking))
    // The managers refuse to delete the present data in this way.
    .filter(({ Name, Node }) => names.includes(Name) && Node?.ID !== nodeId)
    .flatMap((volume) => copyLines(volume, nodeId));
  await confirm(asking, {
    heading: "This permanently deletes:",
    lines,
    question: "Delete these data?",
  });
}

/** Before `volume move --replace`, which also applies to the volumes that move with this one. @throws after a no. */
export async function confirmReplacingMove(
  asking: Asking,
  name: string,
  node: string,
): Promise<void> {
  if (!asks(asking)) return;
  const { ID: nodeId } = await asking.client.nodes.inspect(node);
  const volumes = await measuredVolumes(asking);
  const group = volumes.find(({ Name }) => Name === name)?.Group;
  const lines = volumes
    .filter(({ Name, Group }) => Name === name || (group !== undefined && Group === group))
    .filter(({ Node }) => Node?.ID !== nodeId)
    .flatMap((volume) => copyLines(volume, nodeId));
  await confirm(asking, {
    heading: "The move permanently deletes:",
    lines,
    question: "Replace these data?",
  });
}

/** Before `volume import --replace`. Without `node`, the import goes to the volume's node. @throws after a no. */
export async function confirmReplacingImport(
  asking: Asking,
  name: string,
  node: string | undefined,
): Promise<void> {
  if (!asks(asking)) return;
  const target =
    node === undefined || node === "" ? undefined : await asking.client.nodes.inspect(node);
  const lines = (await measuredVolumes(asking))
    .filter(({ Name }) => Name === name)
    .flatMap((volume) => copyLines(volume, target?.ID ?? volume.Node?.ID));
  await confirm(asking, {
    heading: "The import permanently deletes:",
    lines,
    question: "Replace these data?",
  });
}

/** Before a node is removed by force. Its files stay on its disk, but the swarm cannot reach them. @throws after a no. */
export async function confirmNodeRemoval(asking: Asking, node: string): Promise<void> {
  if (!asks(asking)) return;
  const { ID: nodeId } = await asking.client.nodes.inspect(node);
  const volumes = await measuredVolumes(asking).catch(emptyIfUnsupported);
  const lines = volumes.flatMap((volume) => {
    if (volume.Node?.ID === nodeId)
      return [
        lineOf(volume, copyOn(volume, nodeId) ?? { Node: volume.Node }),
        ...pointLines(volume, nodeId),
      ];
    const isHomeLost = ["down", "removed"].includes(volume.Node?.State ?? "removed");
    const isLastCopy = isHomeLost && volume.Standby?.Copy?.Node.ID === nodeId;
    return [
      ...new Set([...(isLastCopy ? standbyLines(volume) : []), ...pointLines(volume, nodeId)]),
    ];
  });
  const heading = "The swarm loses these data, which stay on the disk of the machine:";
  await confirm(asking, { heading, lines, question: "Remove the node?" });
}

/** Handles a failed listing of volumes. Managers of earlier releases lack the route, and have no volumes. */
export function emptyIfUnsupported(error: unknown): PinnedVolumeJson[] {
  if (isNotFound(error)) return [];
  throw error;
}

/** The copies on the node that have points in time of the volume. */
export function pointLines(volume: PinnedVolumeJson, nodeId: string): string[] {
  const OtherStores = volume.OtherStores?.filter(({ Node }) => Node.ID === nodeId);
  const current = volume.Standby?.Points?.Node.ID === nodeId ? standbyLines(volume) : [];
  return [...current, ...earlierLines({ ...volume, OtherStores })];
}

interface Deletion {
  readonly heading: string;
  /** One for each copy. Without a line, there is no question. */
  readonly lines: readonly string[];
  readonly question: string;
}

async function confirm({ io }: Asking, { heading, lines, question }: Deletion): Promise<void> {
  if (lines.length === 0) return;
  io.err(renderLines([heading]) + lines.map((line) => `  ${oneLine(line)}\n`).join(""));
  if ((await io.confirm?.(question)) !== true)
    throw new Error("the answer was no. Nothing changed.");
}

/** Empty if the command does not ask, since the nodes need time to count. */
async function measuredVolumes(asking: Asking): Promise<readonly PinnedVolumeJson[]> {
  return asks(asking) ? asking.client.volumes.list({ all: true, size: true }) : [];
}

/** The copy on one node, or all copies. */
function copyLines(volume: PinnedVolumeJson, nodeId?: string): string[] {
  return allCopiesOf(volume)
    .filter(({ Node }) => nodeId === undefined || Node.ID === nodeId)
    .map((copy) => lineOf(volume, copy));
}

function copyOn(volume: PinnedVolumeJson, nodeId: string): VolumeCopyJson | undefined {
  return allCopiesOf(volume).find(({ Node }) => Node.ID === nodeId);
}

/** Managers of earlier releases list no copies, and then the volume's own node counts too. */
function allCopiesOf(volume: PinnedVolumeJson): readonly VolumeCopyJson[] {
  const { Node, Copies } = volume;
  return Copies === undefined && Node !== undefined
    ? [{ Node }, ...copiesOf(volume)]
    : copiesOf(volume);
}

function lineOf({ Name, Node: home }: PinnedVolumeJson, { Node, Bytes }: VolumeCopyJson): string {
  const isOldCopy = home !== undefined && home.ID !== Node.ID;
  const what = `${isOldCopy ? "the old copy of " : ""}${isPath(Name) ? "path" : "volume"} ${Name}`;
  return `${what} on ${nodeText(Node)}, ${Bytes === undefined ? "size not known" : sizeText(Bytes)}`;
}

function standbyLines({ Name, Standby }: PinnedVolumeJson): string[] {
  const { Copy: copy, Points: points } = Standby ?? {};
  const ofPoints = points && `${counted(points.Count, "point")} in time`;
  if (copy === undefined)
    return points ? [`${ofPoints} of ${Name} on ${nodeText(points.Node)}`] : [];
  const size = sizeText(copy.Bytes + (points?.Bytes ?? 0));
  return [
    `the standby copy of ${Name} on ${nodeText(copy.Node)}${points ? `, with ${ofPoints}` : ""}, ${size}`,
  ];
}

/** Copies that the swarm has only found stay. */
function earlierLines({ Name, OtherStores = [] }: PinnedVolumeJson): string[] {
  return OtherStores.filter(({ Until }) => Until !== undefined).map(
    ({ Node }) =>
      `an earlier standby copy of ${Name} on ${nodeText(Node)}, with its points in time`,
  );
}

/** For the names that mean a standby copy, such as `waggle-copy-ID`. */
async function storeLines(
  { client }: Asking,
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
    const { Entries: entries = [] } = (await client.volumes.history?.(first.Name)) ?? {};
    const points = entries.filter(({ Store }) => Store === store);
    const size = sizeText(points.reduce((sum, { OwnBytes = 0 }) => sum + OwnBytes, 0));
    const copied = owners.map(({ Name }) => Name).join(", ");
    lines.push(
      `${store}, a standby copy of ${copied} with ${counted(points.length, "point")} in time, ${size}`,
    );
  }
  return lines;
}

/** The pin of a path of the host. No command deletes its files. */
function isPath(name: string): boolean {
  return name.includes(":");
}
