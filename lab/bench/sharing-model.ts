import { createSimulatedSwarm } from "../../packages/node/src/testing/index.ts";
import { Rollout, uploadImages } from "../../packages/node/test/simulation/sharing/rollout.ts";
import { type PartOptions, type Report, seconds, textRow } from "./figures.ts";
import { countJoins } from "./workers/notes.ts";

/** The greatest real size of a layer. Each byte of a larger one counts many times on the links. */
const LAYER_BYTES_MAX = 2_500_000;

const PROGRESS_INTERVAL_MS = 15_000;

/** Brings images to many whole nodes in virtual time, over limited links. */
export async function measureSharingModel(options: PartOptions): Promise<Report> {
  const { isQuick, say, agents: workers = isQuick ? 12 : 1_000, megabytes = 500 } = options;
  const { megabits, images: count = 1 } = options;
  const swarm = await createSimulatedSwarm({ managers: 3 });
  const progress = countJoins(say);
  for (let joined = 0; joined < workers; joined++) {
    await swarm.settle(swarm.join(swarm.addHost(), "worker"));
    progress();
  }
  const images = await uploadImages(swarm, count, Math.min(megabytes * 1e6, LAYER_BYTES_MAX));
  const rollout = new Rollout(swarm, images, count * megabytes * 1e6);
  const { managers, links, term } = rollout;
  if (megabits !== undefined) links.limit(swarm.hosts, megabits);
  const copyMs = (count * megabytes * 8_000) / (megabits ?? 1_000);
  const showing = setInterval(() => say(describeProgress(rollout)), PROGRESS_INTERVAL_MS);
  await rollout.start();
  const figures = {
    ms: await rollout
      .untilRunning(rollout.workers, 600_000 + 10 * copyMs)
      .finally(() => clearInterval(showing)),
    managerCopies: rollout.copiesSentBy(managers),
    copiesPerWorker: rollout.copiesSentBy(swarm.hosts) / workers,
    elections: rollout.term - term,
    longestQueueMs: Math.max(...managers.map(({ ip }) => links.longestQueueMs.get(ip) ?? 0)),
    replacedTasks: rollout.tasks.length - count * workers,
  };
  const text =
    `${seconds(figures.ms)}, and ${seconds(copyMs)} for one copy; each worker got ${figures.copiesPerWorker.toFixed(2)} copies;` +
    ` the managers sent ${figures.managerCopies.toFixed(1)} copies, and their packets waited up to` +
    ` ${figures.longestQueueMs.toFixed(0)} ms; ${figures.elections} elections, ${figures.replacedTasks} tasks replaced`;
  return {
    rows: [
      textRow(
        `simulated: ${count} × ${megabytes} MB to ${workers} workers at ${megabits ?? 1_000} Mbit/s`,
        text,
      ),
    ],
    json: { sharingModel: figures },
  };
}

function describeProgress(rollout: Rollout): string {
  const { elapsedMs, managers, workers } = rollout;
  const copies = rollout.copiesSentBy([...managers, ...workers]).toFixed(0);
  const running = workers.flatMap(({ tasks }) => tasks.running()).length;
  return `after ${seconds(elapsedMs)}: ${copies} copies sent, ${running} tasks run`;
}
