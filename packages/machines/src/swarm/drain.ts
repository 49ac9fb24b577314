import type { Client, NodeJson, TaskJson, VolumeMoveJson } from "@waggle/client";
import { DRAIN_WAIT_MS } from "../limits.ts";
import { type Session, waitFor, withProgress } from "../session.ts";
import { pinnedTo } from "./former-nodes.ts";
import { nameOf } from "./inventory.ts";

const ENDED = ["complete", "shutdown", "failed", "rejected", "orphaned", "remove"];

/** Waits for the moves of volumes from and to the node. Each takes as long as its data needs. */
export async function awaitMoves(client: Client, node: NodeJson, session: Session): Promise<void> {
  for (const begun of await pinnedTo(client, node)) {
    if (begun.Move === undefined) continue;
    session.say(`Waiting for the move of the volume ${begun.Name}.`);
    let move: VolumeMoveJson | undefined = begun.Move;
    const moved = client.volumes.waitForMove(begun, { onProgress: ({ Move }) => (move = Move) });
    const describe = (): string =>
      `${move?.Phase}, ${Math.round((move?.CopiedBytes ?? 0) / 1e6)} MB`;
    await withProgress(session, describe, moved);
  }
}

/** What services would lose with the node: their data, or their only place. One line each. */
export async function findLosses(client: Client, node: NodeJson): Promise<string[]> {
  const volumes = await pinnedTo(client, node);
  if (volumes.length > 0)
    return volumes.map(({ Name: name }) =>
      name.includes(":")
        ? `It has the files of ${name}. Copy them to another node, and run: swarm-node volume release ${name}`
        : `It has the volume ${name}. Run: swarm-node volume move ${name} NODE`,
    );
  const { Problems: problems } = await client.plan({ Action: "drain", Node: node.ID });
  return problems.map(({ Text, Advice }) => [Text, ...Advice].join(" "));
}

/** Resolves when the node's tasks have ended. With `awaitsOthers`, their replacements must run too. */
export async function drain(
  client: Client,
  node: NodeJson,
  awaitsOthers: boolean,
  session: Session,
): Promise<void> {
  const isLive = ({ Status }: TaskJson): boolean => !ENDED.includes(Status.State);
  const own = async (): Promise<TaskJson[]> =>
    (await client.tasks.list({ filters: { node: node.ID } })).filter(isLive);
  const services = [...new Set((await own()).map(({ ServiceID }) => ServiceID))].filter(Boolean);
  session.say(`Draining ${nameOf(node)}.`);
  await client.nodes.update(node.ID, (spec) => ({ ...spec, Availability: "drain" }));
  let state = "";
  const isDone = async (): Promise<true | undefined> => {
    const filters = { "desired-state": ["running", "ready"] };
    const all = awaitsOthers && services.length > 0 ? await client.tasks.list({ filters }) : [];
    const starting = all.filter(
      (task) =>
        services.includes(task.ServiceID) && isLive(task) && task.Status.State !== "running",
    );
    const stopping = await own();
    state = `tasks that still have to stop there: ${stopping.length}; to start elsewhere: ${starting.length}`;
    return stopping.length + starting.length === 0 || undefined;
  };
  if (await withProgress(session, () => state, waitFor(session, isDone, DRAIN_WAIT_MS))) return;
  throw new Error(
    `${nameOf(node)} is drained, and still in the swarm (${state}). \`swarm-node service ls\` shows the services that are not ready.` +
      ` To undo the drain: swarm-node node update --availability active ${node.ID}`,
  );
}
