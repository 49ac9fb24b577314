import type {
  Client,
  NodeJson,
  PinnedVolumeJson,
  StandbyCopyJson,
  TaskJson,
  VolumeMoveJson,
} from "@waggle/client";
import { waitFor } from "@waggle/client/internal";
import { MachineError } from "../errors.ts";
import { DRAIN_WAIT_MS } from "../limits.ts";
import { type Session, withProgress } from "../session.ts";
import { findDegradedClusters } from "./clusters.ts";
import { isStranded, listVolumesAtRisk } from "./former-nodes.ts";
import { nameOf } from "./inventory.ts";

const ENDED = ["complete", "shutdown", "failed", "rejected", "orphaned", "remove"];

/** Waits for the moves of volumes from and to the node. Each takes as long as its data needs. */
export async function awaitMoves(client: Client, node: NodeJson, session: Session): Promise<void> {
  for (const begun of await listVolumesAtRisk(client, node)) {
    if (begun.Move === undefined) continue;
    session.say(`Waiting for the move of the volume ${begun.Name}.`);
    let move: VolumeMoveJson | undefined = begun.Move;
    const moved = client.volumes.waitForMove(begun, { onProgress: ({ Move }) => (move = Move) });
    const describe = (): string =>
      `${move?.Phase}, ${Math.round((move?.CopiedBytes ?? 0) / 1e6)} MB`;
    await withProgress(session, describe, moved);
  }
}

/**
 * What services would lose with the node: their quorum, their data, or their only eligible node.
 * One line each.
 */
export async function findLosses(client: Client, node: NodeJson): Promise<string[]> {
  const volumes = await listVolumesAtRisk(client, node);
  if (volumes.length > 0) {
    return [
      ...(await findDegradedClusters(client, node)),
      ...volumes.map((volume) => lossOf(volume, node)),
    ];
  }
  const { Problems: problems } = await client.plan({ Action: "drain", Node: node.ID });
  // `awaitPoints` waits for the recovery points that are moving.
  return problems
    .filter(({ Cause }) => Cause !== "points-moving")
    .map(({ Text, Advice }) => [Text, ...Advice].join(" "));
}

function lossOf(volume: PinnedVolumeJson, { ID: id }: NodeJson): string {
  const { Name: name } = volume;
  if (name.includes(":")) {
    return `It has the files of ${name}. Copy them to another node, and run: swarm-node volume release ${name}`;
  }
  const copy = volume.Standby?.Copy;
  const [move, failover] = [`volume move ${name} NODE`, `volume failover ${name}`];
  if (copy === undefined) return `It has the volume ${name}. Run: swarm-node ${move}`;
  if (isStranded(volume) && copy.Node.ID === id) {
    return `It has the only copy of the volume ${name} (${ageOf(copy)}), whose node is lost. Run: swarm-node ${failover}, and then: swarm-node ${move}`;
  }
  return `It has the volume ${name}, with a standby copy on ${copy.Node.Hostname} (${ageOf(copy)}). Run: swarm-node ${isStranded(volume) ? failover : move}`;
}

/** The standby copies on the node whose volumes are safe. One line each. */
export async function findStandbys(
  client: Pick<Client, "volumes">,
  { ID: id }: NodeJson,
): Promise<string[]> {
  return (await client.volumes.list()).flatMap((volume) => {
    const copy = volume.Standby?.Copy;
    if (copy?.Node.ID !== id || isStranded(volume)) return [];
    return `It has the standby copy of the volume ${volume.Name} (${ageOf(copy)}). The volume has none until another node has a new one.`;
  });
}

function ageOf({ AgeMs: ms }: StandbyCopyJson): string {
  return ms < 120_000 ? `${Math.round(ms / 1_000)} s old` : `${Math.round(ms / 60_000)} min old`;
}

/**
 * Resolves when the node's tasks have ended. With `awaitsOthers`, their replacements must run too.
 */
export async function drain(
  client: Client,
  node: NodeJson,
  awaitsOthers: boolean,
  session: Session,
): Promise<void> {
  const isLive = ({ Status }: TaskJson): boolean => !ENDED.includes(Status.State);
  const listOwnTasks = async (): Promise<TaskJson[]> =>
    (await client.tasks.list({ filters: { node: node.ID } })).filter(isLive);
  const serviceIds = new Set((await listOwnTasks()).map((task) => task.ServiceID).filter(Boolean));
  const listStartingTasks = async (): Promise<TaskJson[]> => {
    if (!awaitsOthers || serviceIds.size === 0) return [];
    const wanted = await client.tasks.list({ filters: { "desired-state": ["running", "ready"] } });
    return wanted.filter(
      (task) => serviceIds.has(task.ServiceID) && isLive(task) && task.Status.State !== "running",
    );
  };
  session.say(`Draining ${nameOf(node)}.`);
  await client.nodes.update(node.ID, (spec) => ({ ...spec, Availability: "drain" }));
  let state = "";
  const isDone = async (): Promise<true | undefined> => {
    const starting = await listStartingTasks();
    const stopping = await listOwnTasks();
    state = `tasks that still have to stop there: ${stopping.length}; to start elsewhere: ${starting.length}`;
    return stopping.length === 0 && starting.length === 0 ? true : undefined;
  };
  const whenDone = waitFor({ signal: session.signal, timeoutMs: DRAIN_WAIT_MS }, isDone);
  if (await withProgress(session, () => state, whenDone)) return;
  throw new MachineError(
    "not-ready",
    `${nameOf(node)} is drained, and still in the swarm (${state}). \`swarm-node service ls\` shows the services that are not ready.` +
      ` To undo the drain: swarm-node node update --availability active ${node.ID}`,
  );
}
