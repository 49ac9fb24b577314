import type {
  OtherStoreJson,
  PinnedVolumeJson,
  VolumeCopyJson,
  VolumeNodeJson,
} from "@waggle/client";

/** Data with which a waiting volume can go on. */
export interface Choice {
  /** Where the data are, and how new. */
  readonly Data: string;
  readonly Command: string;
}

export function nameOf({ ID, Hostname }: VolumeNodeJson): string {
  return Hostname || ID;
}

/** `the copy on node b, last changed 2027-01-15T08:01:30Z` */
export function copyText({ Node, Empty, ChangedAt }: VolumeCopyJson): string {
  const change =
    ChangedAt === undefined
      ? "last change unknown"
      : `last changed ${inSeconds(Date.parse(ChangedAt))}`;
  return `the copy on node ${nameOf(Node)}, ${Empty === true ? "empty" : change}`;
}

/** The copies that may have writes which a backup of this time lacks. */
export function newerThanBackup(
  { Copies = [] }: PinnedVolumeJson,
  backupAtMs: number,
): VolumeCopyJson[] {
  return Copies.filter(
    ({ Empty, ChangedAt }) =>
      Empty !== true && (ChangedAt === undefined || Date.parse(ChangedAt) > backupAtMs),
  );
}

/** One choice for each copy of the volume, and for the backup if it can be used. */
export function choicesOf(volume: PinnedVolumeJson, backupAtMs?: number): Choice[] {
  const { Name: name, Copies: copies = [], Standby: standby } = volume;
  const choices = copies.map((copy) => ({
    Data: copyText(copy),
    Command: `swarm-node volume move ${name} ${argumentOf(copy.Node, copies)} --no-copy`,
  }));
  const found = foundStandbyOf(volume);
  if (found !== undefined)
    choices.push({
      Data: `a point of the standby copy on node ${nameOf(found.Node)}, as \`swarm-node volume history ${name}\` lists them`,
      Command: `swarm-node volume restore ${name} latest`,
    });
  if (standby?.Copy !== undefined)
    choices.push({
      Data: `the standby copy on node ${nameOf(standby.Copy.Node)}, made ${inSeconds(Date.parse(standby.Copy.Time))}`,
      Command: `swarm-node volume failover ${name}`,
    });
  if (backupAtMs !== undefined)
    choices.push({
      Data: `the backup, made ${inSeconds(backupAtMs)}`,
      Command: "swarm-node restore FILE --force",
    });
  return choices;
}

/** Why the answers of the nodes do not allow a start. `undefined` if they do. */
export function doubtAboutNodes(
  newer: readonly VolumeCopyJson[],
  silent: readonly VolumeNodeJson[] = [],
): string | undefined {
  if (newer.length > 0)
    return `node ${newer.map(({ Node }) => nameOf(Node)).join(", ")} may have newer data`;
  if (silent.length === 0) return undefined;
  return `node ${silent.map(nameOf).join(", ")} does not answer, and may have newer data. Start it, or remove it with \`swarm-node node rm --force NODE\``;
}

/** The id, if the host name is ambiguous, or means something to a shell. */
function argumentOf({ ID, Hostname }: VolumeNodeJson, copies: readonly VolumeCopyJson[]): string {
  const isUnique = copies.filter(({ Node }) => Node.Hostname === Hostname).length === 1;
  return isUnique && /^\w[\w.-]*$/.test(Hostname) ? Hostname : ID;
}

function inSeconds(unixMs: number): string {
  return new Date(unixMs).toISOString().replace(/\.\d+/, "");
}

/** A standby copy that a node has, and the restored state does not know of. It was begun after the backup, or by another swarm. */
export function foundStandbyOf({ OtherStores }: PinnedVolumeJson): OtherStoreJson | undefined {
  return OtherStores?.find(({ Until }) => Until === undefined);
}
