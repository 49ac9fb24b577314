// Workers pass images on to each other.
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { PROTOCOLS } from "../../src/peer/network/protocols.ts";
import { SHARED_BLOB_KEEP_MS } from "../../src/protocols/blob-sharing/limits.ts";
import { TrackerClient } from "../../src/protocols/blob-sharing/tracker-client.ts";
import { readRemoteBlob } from "../../src/protocols/blobs/client.ts";
import { BLOB_READERS_AT_ONCE } from "../../src/protocols/blobs/limits.ts";
import { LinkDelay } from "../../src/protocols/blobs/link-delay.ts";
import { DATA_DIRECTORY, type SimulatedHost } from "../../src/testing/host.ts";
import { startScenario } from "../simulation/scenario.ts";
import { Rollout, uploadImage } from "../simulation/sharing/rollout.ts";
import { runSharingSeed } from "../simulation/sharing/sharing-simulation.ts";

const FIRST_SEED = Number(process.env["TEST_SEED"] ?? 1);
const never = new AbortController().signal;

/** One link carries the image in 0.8 s. */
async function prepare(managers: number, workers: number, layerBytes = 2_000_000) {
  const run = await startScenario(managers, workers);
  const rollout = new Rollout(run.swarm, [await uploadImage(run.swarm, [layerBytes])], 100e6);
  const sharedFiles = async (hosts = rollout.workers) => {
    const lists = hosts.map(({ disk }) => disk.list(`${DATA_DIRECTORY}/shared-blobs`));
    return (await run.settle(Promise.all(lists))).flat();
  };
  return { run, rollout, sharedFiles };
}

const dialerOf = ({ member }: SimulatedHost) => ({
  network: member!.network,
  gossip: { addressOf: () => undefined, stateOf: () => "alive" as const },
  linkDelay: new LinkDelay(member!.network.clock),
  logger: console,
  managers: () => member!.knownManagers(),
});

test("every task starts with the right content while sources die, slow down and lie", async () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + 5; seed++) {
    const outcome = await runSharingSeed(seed);
    if (!outcome.ok) expect.fail(`seed ${seed}: ${outcome.violation}`);
    expect(outcome.facts.coverage.has("shared")).toBe(true);
  }
}, 600_000);

test("the managers send three copies, and `explain` counts the nodes that have one", async () => {
  const { run, rollout } = await prepare(3, 14);
  const { managers, workers, links, term } = rollout;
  links.down(workers[0]!).bytesPerMs = 10_000;
  await rollout.start();
  await rollout.untilRunning(workers.slice(1), 6 * rollout.copyMs);
  await run.advance(1_000);
  const explain = async () =>
    JSON.stringify(await run.call(1, (client) => client.request("GET", "/services/web/explain")));
  expect(await explain()).toContain("13 of 14 nodes have the image.");
  await rollout.untilRunning();
  await run.advance(1_000);
  expect(await explain()).not.toContain("have the image");
  expect(rollout.copiesSentBy(managers)).toBeLessThan(4.5);
  expect(rollout.term).toBe(term);
});

test("slow links of the managers do not send the readers there", async () => {
  const { rollout } = await prepare(1, 12);
  const { managers, links } = rollout;
  links.up(managers[0]!).bytesPerMs = 25_000;
  await rollout.start();
  await rollout.untilRunning();
  expect(rollout.copiesSentBy(managers)).toBeLessThan(6.5);
});

test("a worker that joins later gets the image from another one", async () => {
  const { run, rollout } = await prepare(1, 6);
  await rollout.start();
  await rollout.untilRunning();
  const before = rollout.copiesSentBy(rollout.managers);
  const late = run.swarm.addHost();
  await run.settle(run.swarm.join(late, "worker"));
  await rollout.untilRunning([late]);
  expect(rollout.copiesSentBy(rollout.managers)).toBe(before);
});

test("in a small swarm, workers read from the managers and keep nothing", async () => {
  const { rollout, sharedFiles } = await prepare(3, 3);
  await rollout.start();
  await rollout.untilRunning();
  expect(rollout.copiesSentBy(rollout.workers)).toBe(0);
  expect(await sharedFiles()).toEqual([]);
});

test("without a tracker, all workers read from the manager, a few at a time", async () => {
  const run = await startScenario(1, 2 * BLOB_READERS_AT_ONCE);
  const rollout = new Rollout(run.swarm, [await uploadImage(run.swarm, [1_000_000])], 50e6);
  const [manager] = rollout.managers;
  manager!.member!.network.stopServing(PROTOCOLS.blobTracker.name);
  await rollout.start();
  let streamsMax = 0;
  await run.timeUntil(() => {
    streamsMax = Math.max(streamsMax, rollout.links.up(manager!).streams);
    return run.processes().length === rollout.workers.length;
  });
  expect(streamsMax).toBe(BLOB_READERS_AT_ONCE);
  expect(rollout.copiesSentBy(rollout.workers)).toBe(0);
}, 120_000);

test("a worker gets no blob that its tasks do not need, from a manager or from a worker", async () => {
  const { run, rollout } = await prepare(1, 6);
  const [stranger, reader, ...others] = rollout.workers as SimulatedHost[];
  await rollout.start([`node.hostname!=${stranger!.name}`]);
  await rollout.untilRunning([reader!, ...others]);
  const { digest, size, bytes } = rollout.images[0]!.layers[0]!;
  const askTracker = (host: SimulatedHost) => {
    const blob = { artifact: rollout.images[0]!.digest, digest, size };
    const tracker = new TrackerClient(blob, dialerOf(host));
    return run.settle(tracker.report({ offset: 0, gain: 0, isWaiting: true }));
  };
  expect(await askTracker(stranger!)).toBeUndefined();

  const { ticket, ...source } = (await askTracker(reader!))!;
  const server = { ...source, protocol: PROTOCOLS.sharedBlobs.name, silenceMs: 3_000 };
  const read = (host: SimulatedHost, ticket: string | undefined) =>
    run.settle(
      readRemoteBlob(dialerOf(host), server, { digest, offset: 0, ticket }, never).then(
        ({ chunks }) => buffer(chunks),
      ),
    );
  expect(bytes.equals(await read(reader!, ticket))).toBe(true);
  for (const given of [ticket, undefined, ""]) {
    await expect(read(stranger!, given)).rejects.toThrow("it has no copy for this ticket");
  }
});

test("shared blobs go when the disk fills, when the node restarts, and after a while", async () => {
  const { run, rollout, sharedFiles } = await prepare(1, 4, 300_000);
  const [full, killed, ...others] = rollout.workers as SimulatedHost[];
  await rollout.start();
  await rollout.untilRunning();
  expect(await sharedFiles()).toHaveLength(4);
  full!.disk.freeBytes = 1e9;
  await run.restart(killed!.number);
  await run.advance(2_000);
  expect(await sharedFiles([full!, killed!])).toEqual([]);
  expect(await sharedFiles(others)).toHaveLength(2);
  await run.advance(SHARED_BLOB_KEEP_MS);
  expect(await sharedFiles()).toEqual([]);
  expect(run.processes()).toHaveLength(4);
}, 120_000);

test("workers that can store nothing still get the image", async () => {
  const { rollout, sharedFiles } = await prepare(1, 6);
  for (const { disk } of rollout.workers) disk.freeBytes = 0;
  await rollout.start();
  await rollout.untilRunning();
  expect(await sharedFiles()).toEqual([]);
});

test("a worker that reaches no other waits for them once, not for each layer", async () => {
  const { swarm } = await startScenario(1, 8);
  const image = await uploadImage(swarm, Array(5).fill(300_000));
  const rollout = new Rollout(swarm, [image], 20e6);
  await rollout.start();
  await rollout.untilRunning();
  const late = swarm.addHost();
  for (const other of rollout.workers) swarm.network.cut(late, other);
  await swarm.settle(swarm.join(late, "worker"));
  await rollout.untilRunning([late], rollout.elapsedMs + 12_000);
});

test("workers that cannot reach each other get the image from the managers", async () => {
  const { run, rollout } = await prepare(1, 6);
  for (const from of rollout.workers) {
    for (const to of rollout.workers) if (from !== to) run.swarm.network.cut(from, to);
  }
  await rollout.start();
  await rollout.untilRunning(rollout.workers, 6 * rollout.copyMs + 15_000);
  expect(rollout.tasks).toHaveLength(6);
});
