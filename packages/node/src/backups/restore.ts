import type {
  Client,
  NodeSpecJson,
  PinnedVolumeJson,
  RestoreJson,
  RestoreOptions,
} from "@waggle/client";
import { messageOf, NodeError } from "../base/errors.ts";
import { parseUnlockKey } from "../base/identity/lock.ts";
import { Sections } from "../membership/backup/backup-blobs.ts";
import { type BackupHeader, openBackup, sealBackup } from "../membership/backup/backup-file.ts";
import { damaged } from "../membership/backup/frames.ts";
import { VOLUMES } from "./layout.ts";

/** Options of {@link restoreSwarm}. The deadline is that of the state and the images. */
export interface RestoreSwarmOptions extends RestoreOptions {
  /** The node that gets the volumes. Default: the one that answers. */
  readonly node?: string | undefined;
  /** Restores a volume of a lost node also if newer data may exist. */
  readonly force?: boolean | undefined;
  /** Gets one line about the progress. */
  readonly say: (line: string) => void;
}

/** What a restore has done with a volume. */
interface VolumeOutcome {
  readonly Name: string;
  /** `waiting`: it is in the backup, and still lacks its data. `missing`: it lacks them, and is not in the backup. */
  readonly State: "restored" | "intact" | "kept" | "waiting" | "missing";
  readonly Detail: string;
}

/** The fields of the state are absent if the swarm ran already. `Volumes` is absent if the backup is without volumes. */
export type Restored = (RestoreJson | { readonly NodeID?: undefined }) & {
  readonly Volumes?: readonly VolumeOutcome[];
};

type Parts = AsyncGenerator<Buffer, void>;

/**
 * Restores the state, and then imports the volumes whose machines are lost. If the backup's swarm runs already, it only
 * imports those volumes. So the same call continues an interrupted restore.
 */
export async function restoreSwarm(
  client: Client,
  file: AsyncIterable<Uint8Array>,
  options: RestoreSwarmOptions,
): Promise<Restored> {
  const { header, parts } = await openBackup(file, parseUnlockKey(options.key));
  try {
    // This proves the key.
    const { value: origin } = await parts.next();
    if (origin === undefined) throw damaged("it is empty");
    const state = stateParts(origin, parts);
    const { Cluster: cluster } = (await client.info()).Swarm;
    const runs = cluster !== undefined && cluster.ID === header.swarmId;
    let restored = {};
    if (runs && options.dryRun !== true) await skip(state);
    else restored = await restoreState(client, header, state, options);
    if (header.swarmId === undefined) return restored;
    const isLive = runs || options.dryRun !== true;
    return {
      ...restored,
      Volumes: await restoreVolumes(client, parts, { ...options, header, isLive }),
    };
  } finally {
    await parts.return();
  }
}

async function* stateParts(origin: Buffer, parts: Parts): Parts {
  yield origin;
  for (;;) {
    const { value: part } = await parts.next();
    if (part === undefined) return;
    const title = part.length === 0 ? (await parts.next()).value : undefined;
    if (title?.toString() === VOLUMES) return;
    yield* title === undefined ? [part] : [part, title];
  }
}

/** The node gets a backup without volumes. It first leaves a swarm that has nothing, such as `machine add` creates. */
async function restoreState(
  client: Client,
  { swarmId, ...header }: BackupHeader,
  state: Parts,
  options: RestoreSwarmOptions,
): Promise<RestoreJson> {
  const { key, listenAddr, availability, withoutNodes, dryRun, signal, timeoutMs } = options;
  let { advertiseAddr } = options;
  const { NodeID: id, NodeAddr: address, Nodes: nodes } = (await client.info()).Swarm;
  const kinds = [client.services, client.secrets, client.configs, client.volumes];
  let labels: NodeSpecJson["Labels"] | undefined;
  if (
    dryRun !== true &&
    nodes === 1 &&
    (await Promise.all(kinds.map((kind) => kind.list()))).flat().length === 0
  ) {
    labels = (await client.nodes.inspect(id)).Spec.Labels;
    if (listenAddr === undefined) advertiseAddr ??= address;
    options.say(`The node leaves its empty swarm, in which it had --advertise-addr ${address}.`);
    await client.swarm.leave({ force: true });
  }
  const how = { key, listenAddr, advertiseAddr, availability, withoutNodes, dryRun };
  const restored = await feed(state, (source) =>
    client.swarm.restore(sealBackup(header, parseUnlockKey(key), source), {
      ...how,
      signal,
      timeoutMs,
      awaitVolumes: swarmId === undefined ? undefined : true,
    }),
  );
  // A label says how ssh reaches the node. That of the backup names the lost machine.
  if (labels !== undefined)
    await client.nodes.update(restored.NodeID, (spec) => ({
      ...spec,
      Labels: { ...spec.Labels, ...labels },
    }));
  return restored;
}

/** `isLive`: whether the node is in the backup's swarm. */
type Run = RestoreSwarmOptions & { readonly header: BackupHeader; readonly isLive: boolean };

async function restoreVolumes(client: Client, parts: Parts, run: Run): Promise<VolumeOutcome[]> {
  const outcomes: VolumeOutcome[] = [];
  const sections = new Sections(parts);
  async function* archive(): Parts {
    yield* sections.next();
    if (!sections.hasNext) throw damaged("it ends too early");
  }
  try {
    for (;;) {
      const { value: title } = await parts.next();
      if (title === undefined) throw damaged("it ends too early");
      if (title.length === 0) break;
      const [name, data] = [title.toString(), archive()];
      outcomes.push({ Name: name, ...(await restoreVolume(client, name, data, run)) });
      await skip(data);
    }
    await skip(parts);
  } catch (cause) {
    if (run.dryRun === true) throw cause;
    const reason = messageOf(cause).replace(/\.?( Nothing changed\..*)?$/, "");
    const message = `${reason}. The swarm runs, and tasks wait for the volumes that are not restored yet. Run the command again to continue.`;
    throw new NodeError("unavailable", message, { cause });
  }
  for (const { Name: name } of run.isLive ? (await client.volumes.list()).filter(lacksData) : [])
    if (!outcomes.some(({ Name }) => Name === name)) {
      const Detail = `not in the backup. Its tasks start without the data after \`swarm-node volume release ${name}\``;
      outcomes.push({ Name: name, State: "missing", Detail });
    }
  return outcomes;
}

async function restoreVolume(
  client: Client,
  name: string,
  data: Parts,
  { header, isLive, dryRun, force = false, node, signal, say }: Run,
): Promise<Omit<VolumeOutcome, "Name">> {
  const { volumes } = client;
  if (!isLive) return { State: "intact", Detail: "in the backup" };
  let volume = await volumes.inspect(name).catch((error: unknown) => {
    if ((error as { status?: number }).status !== 404) throw error;
  });
  // The managers go on with the import of an interrupted command.
  if (volume?.Move !== undefined && lacksData(volume)) {
    await volumes.waitForMove(volume, { signal }).catch(() => undefined);
    volume = await volumes.inspect(name);
  }
  if (volume?.Node === undefined) return { State: "kept", Detail: "removed or released since" };
  const kept = `node ${volume.Node.Hostname} keeps its own data`;
  if (!lacksData(volume)) return { State: dryRun === true ? "intact" : "kept", Detail: kept };
  const doubt = force ? undefined : doubtOf(volume, header);
  if (doubt !== undefined)
    return { State: "waiting", Detail: `${doubt}. --force uses this backup` };
  if (dryRun === true) return { State: "intact", Detail: "would be restored" };
  say(`${name}: restoring`);
  const how = { node: node ?? (await client.info()).Swarm.NodeID, replace: force, signal };
  async function* whileLacking(): Parts {
    for (let next = await data.next(); next.done !== true; next = await data.next())
      yield next.value;
    // An upload can take hours.
    if (!lacksData(await volumes.inspect(name))) throw new Error("it has got other data meanwhile");
  }
  try {
    const begun = await feed(whileLacking(), (source) => volumes.import(name, source, how));
    for (const warning of begun.Warnings ?? []) say(`Warning: ${warning}`);
    const { Node: target } = await volumes.waitForMove(begun, { signal });
    return { State: "restored", Detail: `on node ${target?.Hostname}` };
  } catch (error) {
    if (error instanceof NodeError || signal?.aborted === true) throw error;
    return { State: "waiting", Detail: messageOf(error).replace("--replace", "--force") };
  }
}

function lacksData({ AwaitsBackup, Node }: PinnedVolumeJson): boolean {
  return AwaitsBackup !== undefined || Node?.State === "removed";
}

/** Why the backup may not be the right source for a volume that lacks its data. */
function doubtOf(volume: PinnedVolumeJson, { createdAtMs }: BackupHeader): string | undefined {
  const { Name: name, AwaitsBackup: awaited, Blocked: isBlocked, Standby: standby } = volume;
  if (standby?.Copy !== undefined)
    return `the standby copy on node ${standby.Copy.Node.Hostname} may be newer: \`swarm-node volume failover ${name}\``;
  if (awaited === undefined)
    return isBlocked === true ? "another node may have newer data" : undefined;
  // The other volumes of its services may have come from that one.
  return Date.parse(awaited) === Math.floor(createdAtMs)
    ? undefined
    : `it waits for the backup of ${awaited}`;
}

/** Lets `use` read `source` without closing it. An error of the source says more than the broken upload that it causes. */
async function feed<T>(
  source: Parts,
  use: (data: AsyncIterable<Buffer>) => Promise<T>,
): Promise<T> {
  let failure: unknown;
  const next = () =>
    source.next().catch((error: unknown) => {
      throw (failure = error);
    });
  return use({ [Symbol.asyncIterator]: () => ({ next }) }).catch((error: unknown) => {
    throw failure ?? error;
  });
}

async function skip(parts: Parts): Promise<void> {
  while ((await parts.next()).done !== true);
}
