// Runs the churn on a simulated manager and a simulated worker, in virtual time. Prints the
// megabytes of the live heap of this process after each batch of rounds. Arguments: the number of
// batches, and of rounds in each.
import { createSimulatedSwarm } from "@waggle/node/testing";
import { Churn, specOf } from "./churn.ts";

const [batches = 0, batchSize = 0] = process.argv.slice(2).map(Number);
const swarm = await createSimulatedSwarm({ managers: 1, workers: 1 });
const api = swarm.host(1).client;
const churn = new Churn(api, {
  // Simulated writes are slow. These still fill the list of events in the second hour.
  labelChanges: 20,
  untilRunning: () => swarm.sleep(1_500),
  use: () => Promise.resolve(),
});
const crashing = { Env: ["SIMULATED_RUN_MS=100", "SIMULATED_EXIT_CODE=1"] };
await swarm.settle(churn.start(specOf("crashing", "", crashing)));
for (let round = 1; round <= batches * batchSize; round++) {
  await swarm.settle(churn.round(round));
  // The log of the simulation is no part of a node.
  (swarm.trace as string[]).length = 0;
  if (round % batchSize !== 0) continue;
  globalThis.gc!();
  // Without buffers, because the simulated disks are buffers.
  console.log(process.memoryUsage().heapUsed / 1e6);
}
