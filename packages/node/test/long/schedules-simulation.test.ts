// Scheduled jobs with real cron texts, while leaders and clocks change. The checker of the state
// fails for a repeated time.
import { createRandom } from "@waggle/simkit";
import { expect, test } from "vitest";
import { EPOCH_MS } from "../../src/testing/host.ts";
import { type Scenario, startScenario } from "../simulation/scenario.ts";

const MINUTE_MS = 60_000;
const YEAR_MS = 365 * 86_400_000;
const SEED = Number(process.env["TEST_SEED"] ?? 1);

async function create(run: Scenario, Name: string, cron: string, more = {}): Promise<void> {
  const Labels = { "waggle.schedule": cron, ...more };
  const TaskTemplate = { ContainerSpec: { Image: "process", Args: ["true"] } };
  const spec = { Name, Labels, TaskTemplate, Mode: { ReplicatedJob: {} } };
  await run.call(1, ({ services }) => services.create(spec));
  // The leader stores the first time in a write of its own.
  await run.advance(1_000);
}

/** Oldest first, as `DAY HH:MM STATE` in UTC. */
async function history(run: Scenario, name: string): Promise<string[]> {
  await run.timeUntil(() => run.swarm.leader !== undefined);
  const runs = await run.call(run.swarm.leader!.number, ({ jobs }) => jobs.runs(name));
  const short = (time = ""): string => time.slice(2, 16).replace("T", " ");
  return runs
    .toReversed()
    .map(({ ScheduledAt, SkippedUntil, State }) =>
      [short(ScheduledAt), ...(SkippedUntil ? ["to", short(SkippedUntil)] : []), State].join(" "),
    );
}

/** The time of a host whose clock was not set. */
const trueMs = (run: Scenario): number => EPOCH_MS + run.swarm.nowMs;

/** Sets the clocks of all hosts. */
function setClocks(run: Scenario, time: string): void {
  for (const host of run.swarm.hosts) host.clockAheadMs = Date.parse(time) - trueMs(run);
}

test.each([SEED, SEED + 1])(
  "a job starts once each minute while leaders with wrong clocks crash and are cut off, with seed %i",
  async (seed) => {
    const run = await startScenario(3, 0, seed);
    const random = createRandom(seed);
    setClocks(run, "2030-06-01T12:00:30Z");
    await create(run, "tick", "* * * * *", { "waggle.schedule.overlap": "replace" });
    for (const host of run.swarm.hosts) host.clockAheadMs += random.range(-15_000, 15_000);
    for (let minute = 1; minute <= 5; minute++) {
      const leader = run.swarm.leader!;
      // The fault comes while the run is being written, or just before or after that.
      const dueInMs =
        Date.parse(`2030-06-01T12:0${minute}:00Z`) - trueMs(run) - leader.clockAheadMs;
      await run.advance(Math.max(0, dueInMs + random.range(-5, 15)));
      const isCut = random.chance(0.5);
      if (isCut) run.cutOff(leader.number);
      else leader.crash("power");
      await run.advance(8_000);
      if (isCut) run.swarm.network.heal();
      else await run.start(leader.number);
      await run.advance(5_000);
    }
    await run.timeUntil(async () => (await history(run, "tick")).length === 6, 1_000);
    expect((await history(run, "tick")).map((line) => line.slice(9, 14))).toEqual(
      [1, 2, 3, 4, 5, 6].map((minute) => `12:0${minute}`),
    );
  },
);

test("on the days when daylight saving begins and ends, a nightly job runs once, and an hourly job each hour", async () => {
  const run = await startScenario(1, 0, SEED);
  const berlin = { "waggle.schedule.timezone": "Europe/Berlin" };
  const night = async (day: string): Promise<string[][]> => {
    setClocks(run, `${day}T00:05:00Z`);
    await create(run, `nightly-${day}`, "30 2 * * *", berlin);
    await create(run, `hourly-${day}`, "30 * * * *", berlin);
    for (const time of ["00:30", "01:00", "01:30", "02:30"]) {
      setClocks(run, `${day}T${time}:00Z`);
      // A new leader is asked in the middle of the repeated hour.
      if (time === "01:00") await run.restart(1);
      await run.advance(20_000);
    }
    return [await history(run, `nightly-${day}`), await history(run, `hourly-${day}`)];
  };
  const hours = (day: string) => ["00", "01", "02"].map((hour) => `${day} ${hour}:30 succeeded`);
  // 02:30 does not exist, so the run starts at 03:00.
  expect(await night("2030-03-31")).toEqual([["30-03-31 01:00 succeeded"], hours("30-03-31")]);
  expect(await night("2030-10-27")).toEqual([["30-10-27 00:30 succeeded"], hours("30-10-27")]);
});

test("after an outage, only the latest missed run starts, and only within its deadline", async () => {
  const run = await startScenario(1, 0, SEED);
  setClocks(run, "2030-06-01T12:05:00Z");
  await create(run, "patient", "0 * * * *");
  await create(run, "punctual", "0 * * * *", { "waggle.schedule.deadline": "10m" });
  run.kill(1);
  setClocks(run, "2030-06-01T15:20:00Z");
  await run.start(1);
  await run.advance(20_000);
  expect(await history(run, "patient")).toEqual([
    "30-06-01 13:00 to 30-06-01 14:00 skipped",
    "30-06-01 15:00 succeeded",
  ]);
  expect(await history(run, "punctual")).toEqual(["30-06-01 13:00 to 30-06-01 15:00 skipped"]);
});

test.each(["runs on", "restarts"])(
  "a leader that %s with a clock that jumps by a year and back neither repeats a time nor stops the job",
  async (leader) => {
    const run = await startScenario(1, 0, SEED);
    const host = run.host(1);
    setClocks(run, "2030-06-01T12:00:20Z");
    await create(run, "tick", "* * * * *");
    for (const jumpMs of [0, YEAR_MS, -YEAR_MS, -3 * MINUTE_MS, 3 * MINUTE_MS]) {
      host.clockAheadMs += jumpMs;
      // After a restart, the times of the state stay a year ahead.
      if (leader === "restarts") await run.restart(1);
      await run.advance(MINUTE_MS);
    }
    expect(await history(run, "tick")).toEqual([
      "30-06-01 12:01 succeeded",
      "30-06-01 12:02 to 31-06-01 12:00 skipped",
      "31-06-01 12:01 succeeded",
      "31-06-01 12:02 succeeded",
      "30-06-01 12:03 succeeded",
      "30-06-01 12:02 to 30-06-01 12:03 skipped",
      "30-06-01 12:04 succeeded",
      "30-06-01 12:05 succeeded",
    ]);
  },
);
