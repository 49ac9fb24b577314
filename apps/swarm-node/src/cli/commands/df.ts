import type { DiskJson, DiskUseJson, NodeDisksJson } from "@waggle/client";
import { type CliIo, type FormatOptions, print } from "../../io/cli-io.ts";
import { renderLines, sizeText } from "../../io/output.ts";
import { isForTerminal, renderTable, type TableOptions } from "../../io/table.ts";
import { DF_ITEM_BYTES_MIN, DF_ITEMS_MAX } from "../../limits.ts";
import type { CliCommand } from "../context.ts";

/** How to free disk space, by kind of item. */
const ADVICE: readonly (readonly [kind: string, text: string])[] = [
  [
    "volume",
    "`swarm-node volume rm NAME` deletes its data. With `--node NODE`, it deletes only an old copy",
  ],
  [
    "other-volume",
    "anonymous, or of a move. On the node, `docker volume rm NAME` deletes its data",
  ],
  ["path", "delete files there, on the node"],
  [
    "copy",
    "shorten `keep` of `x-standby`. Or deploy without `x-standby`, and run `swarm-node volume rm NAME`",
  ],
  ["images", "on the node, `docker image prune --all` deletes those that no container has"],
  ["build-cache", "on the node, `docker builder prune --all`"],
  [
    "containers",
    "files outside of volumes: `swarm-node restart NAME`, then on the node `docker container prune`",
  ],
  [
    "logs",
    "`swarm-node restart NAME`, then on the node `docker container prune`. For processes, scale to 0 and prune the kept logs",
  ],
  ["kept-logs", "`swarm-node logs --prune`"],
  [
    "uploads",
    "deleted a day after no kept revision needs them, as after `swarm-node stack rm STACK`",
  ],
  [
    "shared-blobs",
    "layers that other workers fetch from here. The node deletes them after 15 minutes, or when the disk fills",
  ],
  ["bundles", "the node deletes them when its tasks no longer need them"],
  ["state", "the manager needs it, and compacts it by itself"],
];

/** Advice for files outside the swarm, which may use most of a full disk. */
const OTHER_FILES =
  "  other files: on the node, `sudo du -xah DISK | sort -h | tail -n 30` lists the largest";

interface DfOptions extends TableOptions {
  readonly all?: boolean;
}

/** The kind of the row that sums up a node's smaller items. */
const FOLDED = "-";

/** `df` */
export function addDfCommand(program: CliCommand, io: CliIo): void {
  program
    .subcommand("df", "show disk usage, and how to free disk space")
    .argument("[node]", "only this node")
    .flag("-a, --all", "list every item (default in a terminal: only the largest of each node)")
    .tableOption()
    .formatOption()
    .clientAction(async (client, node: string | undefined, options: FormatOptions & DfOptions) => {
      print(await client.disks({ node }), (nodes) => renderDisks(nodes, options), options, io);
    });
}

/** Renders the disks, their usage, advice on freeing space, and warnings. */
export function renderDisks(reports: readonly NodeDisksJson[], options: DfOptions = {}): string {
  const isTerminal = isForTerminal(options);
  const nodes =
    isTerminal && options.all !== true
      ? reports.map((node) => ({ ...node, Uses: foldSmallItems(node.Uses) }))
      : reports;
  const table = (head: string[], rows: string[][]): string =>
    rows.length === 0 ? "" : renderTable(head, rows, options);
  const disks = nodes.flatMap(({ Hostname, Disks }) =>
    Disks.map((disk) => [Hostname, disk.MountPoint, ...diskSpaceColumns(disk)]),
  );
  const uses = nodes.flatMap(({ Hostname, Uses }) =>
    Uses.map(({ Kind, Name, Bytes, MountPoint }) => [
      Hostname,
      Kind,
      Name || "-",
      Bytes === null ? "unknown" : sizeText(Bytes),
      MountPoint || "-",
    ]),
  );
  const kinds = new Set(nodes.flatMap(({ Uses }) => Uses.map(({ Kind }) => Kind)));
  const advice = ADVICE.filter(([kind]) => kinds.has(kind)).map(
    ([kind, text]) => `  ${kind}: ${text}`,
  );
  if (disks.length > 0) advice.push(OTHER_FILES);
  const notes = nodes.flatMap(({ Hostname, Error: error, Warnings }) =>
    error === undefined
      ? Warnings.map((text) => `Node ${Hostname}: ${text}.`)
      : `Node ${Hostname} did not answer: ${error}.`,
  );
  const readOnly = nodes.flatMap(({ Hostname, Disks }) =>
    Disks.filter(({ ReadOnly }) => ReadOnly).map(
      ({ MountPoint }) => `Node ${Hostname}: the disk at ${MountPoint} is read-only.`,
    ),
  );
  // Scripts may rely on the heading in piped output.
  const heading = isTerminal ? "To free disk space:" : "To free room:";
  const parts = [
    table(["NODE", "DISK", "SIZE", "FREE", "USED", "INODES USED"], disks),
    table(["NODE", "KIND", "NAME", "SIZE", "DISK"], uses),
    kinds.has(FOLDED) ? "Add --all to list every item.\n" : "",
    renderLines(advice.length === 0 ? [] : [heading, ...advice]),
    renderLines([...readOnly, ...notes]),
  ];
  return parts.filter((part) => part !== "").join("\n");
}

/**
 * Keeps the largest items, and sums up the rest. Items of unknown size are kept, since they may be
 * large.
 */
function foldSmallItems(uses: readonly DiskUseJson[]): DiskUseJson[] {
  const sorted = uses.toSorted((a, b) => (b.Bytes ?? -1) - (a.Bytes ?? -1));
  const isShown = ({ Bytes }: DiskUseJson, rank: number): boolean =>
    Bytes === null || (rank < DF_ITEMS_MAX && Bytes >= DF_ITEM_BYTES_MIN);
  const rest = sorted.filter((use, rank) => !isShown(use, rank));
  if (rest.length < 2) return sorted;
  const [disk = "", ...otherDisks] = new Set(rest.map(({ MountPoint }) => MountPoint));
  const folded = {
    Kind: FOLDED,
    Name: `${rest.length} smaller items`,
    Bytes: rest.reduce((sum, { Bytes }) => sum + (Bytes ?? 0), 0),
    MountPoint: otherDisks.length === 0 ? disk : "",
  };
  return [...sorted.filter(isShown), folded];
}

function diskSpaceColumns({ Room: space }: DiskJson): string[] {
  if (space === null) return ["no answer", "-", "-", "-"];
  const used = (free: number, total: number): string =>
    total === 0 ? "-" : `${Math.ceil((100 * (total - free)) / total)}%`;
  return [
    ...[space.TotalBytes, space.FreeBytes].map((bytes) =>
      space.TotalBytes === 0 ? "-" : sizeText(bytes),
    ),
    used(space.FreeBytes, space.TotalBytes),
    used(space.FreeInodes, space.TotalInodes),
  ];
}
