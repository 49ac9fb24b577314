import type { Client, PinnedVolumeJson } from "@waggle/client";
import type { SavedVolume } from "@waggle/swarm-state";
import { pathOfPin, storedImageDigest } from "@waggle/swarm-state/internal";
import { parseUnlockKey } from "../base/identity/autolock.ts";
import { SectionReader } from "../membership/backup/backup-blobs.ts";
import { openBackup, type BackupPart, sealBackup } from "../membership/backup/backup-file.ts";
import { type ArchiveOptions, archivesOfGroup, VolumeBackupError } from "./archives.ts";
import { groupsOf } from "./groups.ts";
import { EMPTY, plainParts, VOLUMES } from "./layout.ts";

/** Options of {@link backUpAll}. */
export interface BackUpAllOptions extends ArchiveOptions {
  /** The encryption key in its user-facing format. Empty: the swarm's unlock key. */
  readonly key: string;
  /** Whether to encrypt images and volumes. The state is always encrypted. Default: yes. */
  readonly encryptData?: boolean | undefined;
  /** The volumes to leave out. */
  readonly exclude?: readonly string[] | undefined;
  /** Gets the lines about what the backup lacks, in place of `say`. */
  readonly onOmission?: ((line: string) => void) | undefined;
  readonly onVolumeStart?: ((name: string) => void) | undefined;
  /** Gets each volume whose archive has been written. */
  readonly onVolume?: ((volume: SavedVolume) => void) | undefined;
}

/**
 * The bytes of a backup with the state, the stored images and the pinned volumes. After an error,
 * the output is truncated.
 */
export async function* backUpAll(
  client: Client,
  options: BackUpAllOptions,
): AsyncGenerator<Uint8Array> {
  const { signal, encryptData = true, say } = options;
  const { onOmission = (line: string) => say(`Not in the backup: ${line}`) } = options;
  // Fail early if a volume is unreadable, before gigabytes have been written.
  groupsToSave(await client.volumes.list({ signal }), options);
  const { ID: swarmId } = await client.swarm.inspect({ signal });
  const typed = options.key || (await client.swarm.unlockKey({ signal }));
  // An empty key needs no check here, because the manager rejects the request.
  const key = typed && parseUnlockKey(typed);
  const state = client.swarm.backup({ key: options.key, withLayers: true, signal });
  const { header, parts: stateParts } = await openBackup(state, key);
  const stored = (data: AsyncIterable<Uint8Array>) => (encryptData ? data : plainParts(data));
  async function* parts(): AsyncGenerator<BackupPart> {
    const sections = new SectionReader(stateParts);
    yield* sections.next();
    while (sections.hasNext) {
      const blob = sections.next();
      yield* [EMPTY, (await blob.next()).value ?? EMPTY];
      yield* stored(blob);
    }
    yield* [EMPTY, Buffer.from(VOLUMES)];
    // Listed after the state snapshot, so that the list covers every volume in the snapshot.
    const volumes = await client.volumes.list({ all: true, signal });
    for (const names of groupsToSave(volumes, options)) {
      for await (const { name, archive, copiedAtMs } of archivesOfGroup(client, names, options)) {
        const saved = { name, bytes: 0, ...(copiedAtMs !== undefined && { copiedAtMs }) };
        options.onVolumeStart?.(name);
        yield Buffer.from(name);
        yield* stored(counted(archive, saved));
        yield EMPTY;
        options.onVolume?.(saved);
      }
    }
    for (const line of await findOmissions(client, volumes, options)) onOmission(line);
    yield EMPTY;
  }
  yield* sealBackup({ ...header, swarmId }, key, parts());
}

async function* counted(
  chunks: AsyncIterable<Uint8Array>,
  total: { bytes: number },
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    total.bytes += chunk.length;
    yield chunk;
  }
}

/** Whether a backup with volumes takes this one, unless it is excluded. */
export function isPinned({ Name, Node }: PinnedVolumeJson): boolean {
  return Node !== undefined && pathOfPin(Name) === undefined;
}

/**
 * Returns the names of the volumes to back up, in groups that are exported together.
 * @throws NodeError if a volume cannot be read.
 */
function groupsToSave(volumes: readonly PinnedVolumeJson[], options: BackUpAllOptions): string[][] {
  const { exclude = [], asIs = [], unreadable } = options;
  const saved = volumes.filter((volume) => isPinned(volume) && !exclude.includes(volume.Name));
  for (const volume of saved) {
    const obstacle = obstacleOf(volume);
    if (obstacle === undefined) continue;
    if (unreadable === undefined) throw new VolumeBackupError([volume.Name], obstacle);
    unreadable.set(volume.Name, obstacle);
  }
  return groupsOf(
    saved.filter(({ Name }) => unreadable?.has(Name) !== true),
    asIs,
  );
}

/** Why the volume cannot be read, as far as the state shows it. */
function obstacleOf({ Node: node, Blocked: isBlocked }: PinnedVolumeJson): string | undefined {
  if (isBlocked === true) return "it is blocked; see `swarm-node volume ls`";
  const isLost = node?.State === "down" || node?.State === "removed";
  return isLost ? `its node ${node.Hostname || node.ID} is ${node.State}` : undefined;
}

async function findOmissions(
  client: Client,
  volumes: readonly PinnedVolumeJson[],
  { exclude = [], signal }: BackUpAllOptions,
): Promise<string[]> {
  const named = (keep: (volume: PinnedVolumeJson) => boolean): string[] =>
    volumes.filter(keep).map(({ Name }) => Name);
  const images = (await client.services.list({ signal }))
    .map(({ Spec }) => Spec.TaskTemplate.ContainerSpec.Image)
    .filter((image) => image !== "process" && storedImageDigest(image) === undefined);
  return Object.entries({
    "excluded volumes": named(({ Name }) => exclude.includes(Name)),
    "paths of hosts": named(({ Name }) => pathOfPin(Name) !== undefined),
    "volumes without a pin": named(({ Node, Services }) => !Node && Services.length > 0),
    "images of registries": [...new Set(images.map((image) => image.replace(/@.*/, "")))],
  }).flatMap(([kind, names]) => (names.length === 0 ? [] : [`${kind}: ${names.join(", ")}`]));
}
