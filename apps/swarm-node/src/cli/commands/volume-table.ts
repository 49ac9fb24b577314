import type { PinnedVolumeJson, VolumeCopyJson, VolumeNodeJson } from "@waggle/client";
import { ago, formatAge, sizeText } from "../../io/output.ts";
import { isForTerminal, renderTable, type TableOptions } from "../../io/table.ts";

/** The cell of a volume in each column, by its heading. */
const CELLS = {
  NAME: ({ Name }) => Name,
  NODE: ({ Node }) => nodeText(Node),
  SIZE: ownSizeText,
  SERVICES: ({ Services }) => Services.join(", "),
  STANDBY: standbyText,
  "FORMER NODES": (volume) => formerNodesOf(volume).map(nodeText).join(", "),
  "OTHER COPIES": otherCopiesText,
  CHANGED: changeTimesText,
  STATUS: (volume) => (volume.Unpinned === true ? unpinnedText(volume) : statusOf(volume)),
} satisfies Record<string, (volume: PinnedVolumeJson) => string>;

type Heading = keyof typeof CELLS;

/** The cells in a terminal, which show each copy with its age. */
const TERMINAL_CELLS: typeof CELLS = {
  ...CELLS,
  CHANGED: (volume) => changeAgeText(ownCopyOf(volume)),
  "OTHER COPIES": (volume) => otherCopiesOf(volume).map(copyWithAgeText).join(", "),
};

/** The columns of piped output. Scripts rely on their positions, so add new ones at the end. */
const SCRIPT_HEAD: readonly Heading[] = [
  "NAME",
  "NODE",
  "SERVICES",
  "FORMER NODES",
  "STATUS",
  "SIZE",
  "STANDBY",
  "OTHER COPIES",
  "CHANGED",
];

/** Renders the table of `volume ls`. */
export function renderVolumes(
  volumes: readonly PinnedVolumeJson[],
  options?: TableOptions,
): string {
  const [head, cells] = isForTerminal(options)
    ? [terminalHead(volumes), TERMINAL_CELLS]
    : [SCRIPT_HEAD, CELLS];
  const rows = volumes.map((volume) => head.map((heading) => cells[heading](volume)));
  return renderTable(head, rows, options);
}

/** The columns in a terminal. The status comes last, because only the last column is never cut. */
function terminalHead(volumes: readonly PinnedVolumeJson[]): Heading[] {
  const hasStandbys = volumes.some(
    ({ Standby, OtherStores }) => (Standby ?? OtherStores) !== undefined,
  );
  const standby: Heading[] = hasStandbys ? ["STANDBY"] : [];
  // The time matters only in comparison with another copy.
  const hasOtherCopies = volumes.some((volume) => otherCopiesOf(volume).length > 0);
  const changed: Heading[] = hasOtherCopies ? ["CHANGED"] : [];
  return ["NAME", "NODE", "SIZE", ...changed, "SERVICES", ...standby, "OTHER COPIES", "STATUS"];
}

function formerNodesOf({ FormerNodes }: PinnedVolumeJson): VolumeNodeJson[] {
  return FormerNodes.filter(({ State }) => State !== "removed");
}

function ownCopyOf(volume: PinnedVolumeJson): VolumeCopyJson | undefined {
  return volume.Copies.find(({ Node }) => Node.ID === volume.Node?.ID);
}

function otherCopiesOf(volume: PinnedVolumeJson): VolumeCopyJson[] {
  return volume.Copies.filter(({ Node }) => Node.ID !== volume.Node?.ID);
}

function changeAgeText(copy: VolumeCopyJson | undefined): string {
  if (copy?.Empty === true) return "empty";
  return copy?.ChangedAt === undefined ? "" : ago(copy.ChangedAt);
}

/** `b (3 kB, 2 minutes ago)` */
function copyWithAgeText(copy: VolumeCopyJson): string {
  const facts = [copy.Bytes === undefined ? "" : sizeText(copy.Bytes), changeAgeText(copy)].filter(
    Boolean,
  );
  return nodeText(copy.Node) + (facts.length === 0 ? "" : ` (${facts.join(", ")})`);
}

/** `a 2027-01-15T08:01:30Z, b 2027-01-14T23:00:02Z` */
function changeTimesText(volume: PinnedVolumeJson): string {
  return volume.Copies.flatMap(({ Node, ChangedAt }) =>
    ChangedAt === undefined ? [] : `${nodeText(Node)} ${ChangedAt.replace(/\.\d+/, "")}`,
  ).join(", ");
}

/** Says which nodes have, or may have, newer data than the tasks get. */
function newerDataText({ Copies: copies, SilentNodes: silent = [] }: PinnedVolumeJson): string {
  const newer = copies
    .filter(({ MayBeNewer }) => MayBeNewer === true)
    .map(({ Node }) => nodeText(Node));
  if (newer.length > 0) return `; the copy on ${newer.join(", ")} may be newer`;
  return silent.length === 0 ? "" : `; no answer from ${silent.map(nodeText).join(", ")}`;
}

function ownSizeText(volume: PinnedVolumeJson): string {
  const own = ownCopyOf(volume);
  return own?.Bytes === undefined ? "" : sizeText(own.Bytes);
}

function otherCopiesText(volume: PinnedVolumeJson): string {
  return otherCopiesOf(volume)
    .map(({ Node, Bytes }) => nodeText(Node) + (Bytes === undefined ? "" : ` (${sizeText(Bytes)})`))
    .join(", ");
}

function standbyText({ Standby: standby, OtherStores: [other] = [] }: PinnedVolumeJson): string {
  if (standby === undefined && other !== undefined) {
    return `${nodeText(other.Node)}, ${other.Until === undefined ? "found" : `kept until ${other.Until.slice(0, 10)}`}`;
  }
  if (standby?.Copy === undefined) return standby?.State ?? "";
  const copy = `${nodeText(standby.Copy.Node)}, ${formatAge(standby.Copy.AgeMs)} old`;
  if (standby.AutoFailover === undefined) return copy;
  if (standby.AutoFailover.InProgress === true) return `${copy}, failing over`;
  return `${copy}, failover ${standby.AutoFailover.Armed ? "armed" : "not armed"}`;
}

function unpinnedText({ Name, OtherStores }: PinnedVolumeJson): string {
  if (OtherStores === undefined) return "not pinned";
  return `not pinned; to use the standby copy: swarm-node volume failover ${Name}`;
}

export function nodeText(node: VolumeNodeJson | undefined): string {
  return node === undefined ? "" : node.Hostname || node.ID;
}

export function statusOf(volume: PinnedVolumeJson): string {
  const { Node: node, Move: move, Failure: failure, Blocked, Waiting = [] } = volume;
  if (move !== undefined) {
    const copied = move.CopiedBytes === 0 ? "" : `, ${sizeText(move.CopiedBytes)}`;
    const problem =
      move.Problem === undefined || move.Phase !== "checking"
        ? ""
        : ` (last attempt: ${move.Problem})`;
    if (move.Restore === true) {
      return `restoring on ${nodeText(move.To)}: ${move.Phase}${move.TasksRun === true ? " while its tasks run" : ""}${copied}${problem}`;
    }
    const verb = move.Failover === true ? "failing over" : "moving";
    const early =
      move.Phase === "copying" ? " while its tasks run" : " the nodes, and loading images";
    return `${verb} to ${nodeText(move.To)}: ${move.Phase}${move.TasksRun === true ? early : ""}${copied}${problem}`;
  }
  const pin =
    node === undefined
      ? "released"
      : Blocked === true
        ? "blocked"
        : node.State === "active"
          ? "pinned"
          : `pinned; node: ${node.State}`;
  const state = pin + newerDataText(volume);
  if (volume.Standby?.AutoFailover?.InProgress === true) return `${state}; fails over by itself`;
  if (failure !== undefined) return `${state}; last move failed: ${failure}`;
  if (volume.Standby?.Copy !== undefined && ["down", "removed"].includes(node?.State ?? "")) {
    return `${state}; to start from the standby copy: swarm-node volume failover ${volume.Name}`;
  }
  const stuck = Waiting.find(({ Problem }) => Problem !== undefined);
  if (stuck?.Problem !== undefined) {
    return `${state}; ${stuck.Service} does not run: ${stuck.Problem}`;
  }
  const problem = volume.Standby?.Problem ?? volume.Standby?.AutoFailover?.Reason;
  return problem === undefined ? state : `${state}; standby: ${problem}`;
}
