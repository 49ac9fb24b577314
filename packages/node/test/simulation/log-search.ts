import type { Random } from "@waggle/simkit";
import type { SimulatedSwarm } from "../../src/testing/index.ts";

/** The share of runs with a search. */
const SHARE = 0.25;

/**
 * In an idle swarm, each running node responds to a search. Its tasks print nothing, so it
 * finds no line.
 */
export async function findMissingLogs(
  swarm: SimulatedSwarm,
  random: Random,
): Promise<string | undefined> {
  if (!random.chance(SHARE)) return undefined;
  const search = async (): Promise<string | undefined> => {
    for await (const entry of swarm.leader!.client.logs.search({ stack: "shop", grep: "error" })) {
      return `a search of logs has ${JSON.stringify(entry)}`;
    }
    return undefined;
  };
  return swarm.settle(search());
}
