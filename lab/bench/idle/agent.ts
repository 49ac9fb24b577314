/**
 * Runs one agent that offers overlay networks. Its tasks are simulated. Prints a line when it has a
 * session.
 *
 *   agent.ts JOIN_TOKEN MANAGER_HOST
 */
import { startAgents } from "../fleet-agent.ts";

const [token = "", host = ""] = process.argv.slice(2);
const done = (): Promise<void> => Promise.resolve();
await startAgents([token, "127.0.0.1:2377", "1"], ({ description }) => ({
  // The simulated disk is too slow for thousands of tasks.
  recordFiles: {
    ...{ makeFolder: done, replace: done, removeFolder: done },
    ...{ list: () => Promise.resolve([]), read: () => Promise.resolve("") },
  },
  describe: () => ({
    ...description,
    address: `${host}:2378`,
    engine: { ...description.engine, networks: ["overlay"] },
  }),
}));
console.log("ready");
