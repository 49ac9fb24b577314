import { mapLimited } from "@waggle/client/internal";
import { SimulatedTasks } from "../../packages/node/src/testing/tasks.ts";
import { createRandom } from "@waggle/simkit";
import { type Agent, type AgentOptions, createAgent } from "@waggle/swarm-agent";
import { parseAddress } from "@waggle/transport";
import { type FleetNode, joinFleetNode } from "./fleet-node.ts";

/** Agents that join at the same time. */
const JOINING = 32;
const JOIN_ATTEMPTS = 5;

/** Agents encode their records as usual. They never restart here, so nothing is kept. */
export const NO_DISK: NonNullable<AgentOptions["recordFiles"]> = {
  makeFolder: () => Promise.resolve(),
  list: () => Promise.resolve([]),
  read: (path) => Promise.reject(Object.assign(new Error(`no file ${path}`), { code: "ENOENT" })),
  replace: () => Promise.resolve(),
  removeFolder: () => Promise.resolve(),
};

/** Options of one agent that replace the usual ones. */
type Overrides = (node: FleetNode) => Partial<AgentOptions>;

/**
 * Joins a swarm with many agents in this process. Their connections and sessions are real; their
 * tasks are simulated. Resolves with them when all have a session.
 * @param args The join token, a manager's address and the number of agents.
 */
export async function startAgents(args: readonly string[], overrides: Overrides): Promise<Agent[]> {
  const [token = "", manager = "", count = "1"] = args;
  const sessions: Promise<Agent>[] = [];
  const numbers = Array.from({ length: Number(count) }, (_, at) => at + 1);
  await mapLimited(numbers, JOINING, async (number) => {
    const node = await retried(() =>
      joinFleetNode(token, parseAddress(manager), `agent-${number}`),
    );
    const agent = createAgent({ ...optionsOf(node, number), ...overrides(node) });
    sessions.push(untilSession(agent));
    await agent.start();
  });
  return Promise.all(sessions);
}

/**
 * On a busy machine, this process may answer the manager's check too late, or the leader may
 * change.
 */
async function retried<T>(join: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await join();
    } catch (error) {
      if (attempt === JOIN_ATTEMPTS) throw error;
      console.error(`an agent joins again: ${String(error)}`);
    }
  }
}

function untilSession(agent: Agent): Promise<Agent> {
  return new Promise((resolve) => {
    const unsubscribe = agent.subscribe(({ type }) => {
      if (type !== "session:opened") return;
      unsubscribe();
      resolve(agent);
    });
  });
}

function optionsOf({ nodeId, managers, description, dial }: FleetNode, seed: number): AgentOptions {
  let swarmSize = 0;
  const random = createRandom(seed);
  const setTimer = (delayMs: number, run: () => void): (() => void) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  };
  const tasks = new SimulatedTasks({
    hostname: description.hostname,
    random,
    setTimer,
    isTroubled: () => false,
    onProgram: () => undefined,
  });
  const call = <T>(work: () => T): Promise<T> => Promise.resolve(work());
  return {
    nodeId,
    directory: "/agent",
    recordFiles: NO_DISK,
    executors: tasks.executors({ call }).slice(0, 1),
    dial: ({ address }, { signal }) => dial(address, signal),
    initialManagers: () => managers,
    describe: () => description,
    onTrust: (trust) => (swarmSize = trust.swarmSize),
    swarmSize: () => swarmSize,
  };
}
