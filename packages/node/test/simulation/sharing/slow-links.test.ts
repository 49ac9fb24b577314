// A slow link is only slow: no source is given up, and nothing is sent twice.
import { expect, test } from "vitest";
import { BLOB_DOWNLOADS_AT_ONCE } from "../../../src/protocols/blobs/limits.ts";
import { startScenario } from "../scenario.ts";
import { Rollout, uploadImage, uploadImages } from "./rollout.ts";

test("several images reach all workers over 1 Mbit/s, and the manager sends three copies", async () => {
  const run = await startScenario(1, 5);
  const rollout = new Rollout(run.swarm, await uploadImages(run.swarm, 4, 300_000), 1_200_000);
  const { links, managers, workers } = rollout;
  links.limit(run.swarm.hosts, 1);
  await rollout.start();
  // The manager's link needs 29 s.
  await rollout.untilRunning(workers, 45_000);
  expect(rollout.copiesSentBy(managers)).toBeCloseTo(3, 1);
  expect(rollout.copiesSentBy(run.swarm.hosts)).toBeCloseTo(workers.length, 1);
  expect(Math.max(...workers.map((host) => links.down(host).streamsMax))).toBe(
    BLOB_DOWNLOADS_AT_ONCE,
  );
  expect(run.everDown.size).toBe(0);
});

test("a task waits for any time while other images fill the link", async () => {
  const run = await startScenario(1, 1);
  const rollout = new Rollout(run.swarm, await uploadImages(run.swarm, 4, 1_000_000), 4_000_000);
  // The fourth download starts after 400 s.
  rollout.links.limit(rollout.managers, 0.06, 1_000);
  const [worker] = rollout.workers;
  await rollout.start();
  await rollout.untilRunning();
  expect(rollout.tasks).toHaveLength(4);
  expect(rollout.links.down(worker!).bytes).toBeLessThan(4_001_000);
});

test("a manager copies a few layers at a time from another, each once", async () => {
  const { swarm } = await startScenario(2, 0);
  const { links, managers } = new Rollout(swarm, [await uploadImage(swarm, [1_000])], 1_000);
  links.limit(managers, 1);
  const names = Array.from("abcdefgh");
  await Promise.all(names.map((name) => uploadImage(swarm, [300_000], name)));
  const { bytes, streamsMax } = links.up(managers[0]!);
  expect(bytes).toBeLessThan(names.length * 302_000);
  expect(streamsMax).toBe(BLOB_DOWNLOADS_AT_ONCE);
});
