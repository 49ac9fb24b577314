import { createSimulatedSwarm } from "../../packages/node/src/testing/index.ts";
import { Rollout, uploadImage } from "../../packages/node/test/simulation/sharing/rollout.ts";
import { type PartOptions, type Report, seconds, textRow } from "./figures.ts";
import { countJoins } from "./workers/notes.ts";

/** The real size of the layer. Each of its bytes counts many times on the links. */
const LAYER_BYTES = 2_500_000;

const PROGRESS_INTERVAL_MS = 15_000;

/** Brings an image to many whole nodes in virtual time, over links of 1 Gbit/s. */
export async function measureSharingModel(options: PartOptions): Promise<Report> {
  const { isQuick, say, agents: workers = isQuick ? 12 : 1_000, megabytes = 500 } = options;
  const swarm = await createSimulatedSwarm({ managers: 3 });
  const progress = countJoins(say);
  for (let joined = 0; joined < workers; joined++) {
    await swarm.settle(swarm.join(swarm.addHost(), "worker"));
    progress();
  }
  const rollout = new Rollout(swarm, await uploadImage(swarm, [LAYER_BYTES]), megabytes * 1e6);
  const { managers, links, term } = rollout;
  const showing = setInterval(() => say(describeProgress(rollout)), PROGRESS_INTERVAL_MS);
  await rollout.start();
  const figures = {
    ms: await rollout.untilRunning().finally(() => clearInterval(showing)),
    managerCopies: rollout.copiesSentBy(managers),
    elections: rollout.term - term,
    longestQueueMs: Math.max(...managers.map(({ ip }) => links.longestQueueMs.get(ip) ?? 0)),
    replacedTasks: rollout.tasks.length - workers,
  };
  const text =
    `${seconds(figures.ms)}; the managers sent ${figures.managerCopies.toFixed(1)} copies, and their packets waited up to` +
    ` ${figures.longestQueueMs.toFixed(0)} ms; ${figures.elections} elections, ${figures.replacedTasks} tasks replaced`;
  return {
    rows: [textRow(`simulated: ${megabytes} MB to ${workers} workers`, text)],
    json: { sharingModel: figures },
  };
}

function describeProgress(rollout: Rollout): string {
  const { elapsedMs, managers, workers } = rollout;
  const copies = rollout.copiesSentBy([...managers, ...workers]).toFixed(0);
  const running = workers.filter(({ tasks }) => tasks.running().length > 0).length;
  return `after ${seconds(elapsedMs)}: ${copies} copies sent, ${running} tasks run`;
}
