import type { Client } from "@waggle/client";
import { findNode } from "../cli/objects.ts";
import { DOCTOR_PATHS_AT_ONCE } from "../limits.ts";
import type { Finding } from "@waggle/node/host";

/**
 * Lets a manager check the path between two nodes, or those between one node and all others.
 * @param first Default: the manager.
 */
export async function checkSwarmNetwork(
  client: Client,
  first: string | undefined,
  second: string | undefined,
): Promise<Finding[]> {
  const idOf = async (name: string): Promise<string> => (await findNode(client, name)).ID;
  const all = async (): Promise<string[]> => (await client.nodes.list()).map(({ ID }) => ID);
  const ends = second === undefined ? await all() : [await idOf(second)];
  const from = await idOf(first ?? "self");
  const others = ends.filter((id) => id !== from);
  const queue = (others.length === 0 ? [from] : others).entries();
  const results: Finding[][] = [];
  const work = async (): Promise<void> => {
    for (const [index, to] of queue) results[index] = await client.nodes.checkPath(from, to);
  };
  await Promise.all(Array.from({ length: DOCTOR_PATHS_AT_ONCE }, work));
  // The findings on the first node come with each path.
  return [...new Map(results.flat().map((each) => [JSON.stringify(each), each])).values()];
}
