/**
 * Joins a swarm with many agents in one process, and runs them until its input ends. Their
 * connections and sessions are real; their tasks are simulated. Prints a line when it is loaded.
 * The first line of input starts the agents. For each line, it prints the number of sessions that
 * were opened so far, once all agents have one.
 *
 *   agent-fleet.ts JOIN_TOKEN MANAGER_ADDRESS AGENTS
 */
import { once } from "node:events";
import { createInterface } from "node:readline";
import { startAgents } from "../fleet-agent.ts";

const input = createInterface({ input: process.stdin }).on("close", () => process.exit());
console.log("loaded");
await once(input, "line");
let sessions = 0;
await startAgents(process.argv.slice(2), ({ dial }) => ({
  dial: async ({ address }, { signal }) => {
    const connection = await dial(address, signal);
    sessions += 1;
    return connection;
  },
}));
console.log(String(sessions));
input.on("line", () => console.log(String(sessions)));
