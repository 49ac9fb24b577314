import type { Client, NodeSpecJson, RestoreJson } from "@waggle/client";
import { callEndpoint, endpoints } from "@waggle/client/internal/endpoints";
import { parseUnlockKey } from "../base/identity/autolock.ts";
import { type BackupHeader, sealBackup } from "../membership/backup/backup-file.ts";
import { VOLUMES } from "./layout.ts";
import { RESTORE_TIMEOUT_MS, type RestoreSwarmOptions } from "./options.ts";
import { withBorrowedParts, type BackupParts } from "./parts.ts";

/** Yields the parts that come before the volumes. The caller has read the first one already. */
export async function* stateParts(first: Buffer, rest: BackupParts): BackupParts {
  yield first;
  for (;;) {
    const { value: part } = await rest.next();
    if (part === undefined) return;
    const endsSection = part.length === 0;
    const nextTitle = endsSection ? (await rest.next()).value : undefined;
    if (nextTitle?.toString() === VOLUMES) return;
    yield part;
    if (nextTitle !== undefined) yield nextTitle;
  }
}

/**
 * Sends the node a backup without the volumes. The node first leaves an empty swarm, such as
 * `machine add` creates.
 */
export async function restoreState(
  client: Client,
  { swarmId, ...header }: BackupHeader,
  state: BackupParts,
  options: RestoreSwarmOptions,
): Promise<RestoreJson> {
  const { key, listenAddr, availability, withoutNodes, dryRun, signal } = options;
  const former = await leaveEmptySwarm(client, options);
  const formerAddress = listenAddr === undefined ? former?.address : undefined;
  const hasVolumes = swarmId !== undefined;
  const restored = await withBorrowedParts(state, (source) =>
    client.swarm.restore(sealBackup(header, parseUnlockKey(key), source), {
      key,
      listenAddr,
      advertiseAddr: options.advertiseAddr ?? formerAddress,
      availability,
      withoutNodes,
      dryRun,
      signal,
      timeoutMs: options.timeoutMs ?? RESTORE_TIMEOUT_MS,
      awaitVolumes: hasVolumes ? true : undefined,
    }),
  );
  // Keep the node's own labels: one of them is its SSH destination, and the value in the backup
  // refers to the lost machine.
  if (former?.labels !== undefined) {
    await client.nodes.update(restored.NodeID, (spec) => ({
      ...spec,
      Labels: { ...spec.Labels, ...former.labels },
    }));
  }
  return restored;
}

/** What a node had in the swarm that it has left. */
interface FormerNode {
  readonly address: string;
  readonly labels: NodeSpecJson["Labels"];
}

/**
 * Leaves the swarm if it is empty and this is its only node. Otherwise changes nothing, and
 * resolves to `undefined`.
 */
async function leaveEmptySwarm(
  client: Client,
  { dryRun, say }: RestoreSwarmOptions,
): Promise<FormerNode | undefined> {
  const { NodeID: id, NodeAddr: address, Nodes: nodeCount } = (await client.info()).Swarm;
  if (dryRun === true || nodeCount !== 1 || (await hasObjects(client))) return undefined;
  const { Labels: labels } = (await client.nodes.inspect(id)).Spec;
  say(`The node leaves its empty swarm, in which it had --advertise-addr ${address}.`);
  await client.swarm.leave({ force: true });
  return { address, labels };
}

async function hasObjects(client: Client): Promise<boolean> {
  const { services, secrets, configs, volumes } = client;
  const lists = await Promise.all([
    callEndpoint(client, endpoints.listStacksWithVariables, {}),
    ...[services, secrets, configs, volumes].map((kind) => kind.list()),
  ]);
  return lists.some((objects) => objects.length > 0);
}
