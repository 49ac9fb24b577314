import type {
  OtherStoreJson,
  PinnedVolumeJson,
  VolumeCopyJson,
  VolumeNodeJson,
} from "@waggle/client";

/** A source of data with which a waiting volume can resume. */
export interface RestoreChoice {
  /** Where the data are, and how new. */
  readonly Data: string;
  readonly Command: string;
}

export function nameOf({ ID, Hostname }: VolumeNodeJson): string {
  return Hostname || ID;
}

/** Describes a copy, such as `the copy on node b, last changed 2027-01-15T08:01:30Z` */
export function copyText(copy: VolumeCopyJson): string {
  return `the copy on node ${nameOf(copy.Node)}, ${changeText(copy)}`;
}

function changeText({ Empty, ChangedAt }: VolumeCopyJson): string {
  if (Empty === true) return "empty";
  return ChangedAt === undefined
    ? "last change unknown"
    : `last changed ${formatTimestamp(Date.parse(ChangedAt))}`;
}

/** The copies that may have writes which a backup of this time lacks. */
export function newerThanBackup(
  { Copies }: PinnedVolumeJson,
  backupAtMs: number,
): VolumeCopyJson[] {
  return Copies.filter(
    ({ Empty, ChangedAt }) =>
      Empty !== true && (ChangedAt === undefined || Date.parse(ChangedAt) > backupAtMs),
  );
}

/**
 * One choice for each copy of the volume, and for the backup if it can be used. Old copies come
 * last.
 */
export function choicesOf(volume: PinnedVolumeJson, backupAtMs?: number): RestoreChoice[] {
  const { Name: name, Copies: copies, Standby: standby } = volume;
  const old = copies.filter((copy) => isOldCopy(volume, copy));
  const choiceOf = (copy: VolumeCopyJson): RestoreChoice => ({
    Data: old.includes(copy)
      ? `the old copy on node ${nameOf(copy.Node)}, from before the volume moved, ${changeText(copy)}`
      : copyText(copy),
    Command: `swarm-node volume move ${name} ${argumentOf(copy.Node, copies)} --no-copy`,
  });
  const choices = copies.filter((copy) => !old.includes(copy)).map(choiceOf);
  const found = foundStandbyOf(volume);
  if (found !== undefined) {
    choices.push({
      Data: `a point of the standby copy on node ${nameOf(found.Node)}, as \`swarm-node volume history ${name}\` lists them`,
      Command: `swarm-node volume restore ${name} latest`,
    });
  }
  if (standby?.Copy !== undefined) {
    choices.push({
      Data: `the standby copy on node ${nameOf(standby.Copy.Node)}, made ${formatTimestamp(Date.parse(standby.Copy.Time))}`,
      Command: `swarm-node volume failover ${name}`,
    });
  }
  if (backupAtMs !== undefined) {
    choices.push({
      Data: `the backup, made ${formatTimestamp(backupAtMs)}`,
      Command: "swarm-node restore FILE --force",
    });
  }
  return [...choices, ...old.map(choiceOf)];
}

/** Whether the volume has left the node of this copy, and that node reports no later change. */
function isOldCopy(
  { FormerNodes }: PinnedVolumeJson,
  { Node, ChangedAt, MayBeNewer }: VolumeCopyJson,
): boolean {
  const hasChanged = MayBeNewer === true && ChangedAt !== undefined;
  return !hasChanged && FormerNodes.some(({ ID }) => ID === Node.ID);
}

/** Why the nodes' reports do not allow the volume to be used yet. `undefined` if they do. */
export function nodeReportProblem(
  newer: readonly VolumeCopyJson[],
  silent: readonly VolumeNodeJson[] = [],
): string | undefined {
  if (newer.length > 0) {
    return `node ${newer.map(({ Node }) => nameOf(Node)).join(", ")} may have newer data`;
  }
  if (silent.length === 0) return undefined;
  return `node ${silent.map(nameOf).join(", ")} does not answer, and may have newer data. Start it, or remove it with \`swarm-node machine rm NODE --force\``;
}

/**
 * The command-line argument that names a node: its id if the host name is ambiguous or not
 * shell-safe.
 */
function argumentOf({ ID, Hostname }: VolumeNodeJson, copies: readonly VolumeCopyJson[]): string {
  const isUnique = copies.filter(({ Node }) => Node.Hostname === Hostname).length === 1;
  return isUnique && /^\w[\w.-]*$/.test(Hostname) ? Hostname : ID;
}

function formatTimestamp(unixMs: number): string {
  return new Date(unixMs).toISOString().replace(/\.\d+/, "");
}

/**
 * A standby copy that a node has, and the restored state does not know of. It was begun after the
 * backup, or by another swarm.
 */
export function foundStandbyOf({ OtherStores }: PinnedVolumeJson): OtherStoreJson | undefined {
  return OtherStores?.find(({ Until }) => Until === undefined);
}
