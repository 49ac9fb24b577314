import { expect, test } from "vitest";
import { Database } from "./database.ts";

test("the API and the metrics show a copy's node and age, and then its absence", async () => {
  const db = await Database.start(1, 2, "10s");
  const { run, home, standby } = db;
  const samplesOf = (metric: string) =>
    [
      ...run
        .host(1)
        .manager!.monitor.metrics.find(({ name }) => name === metric)!
        .samples(),
    ].filter(({ labels }) => labels?.["volume"] === "data");
  const node = `host-${standby.number}`;
  expect(samplesOf("standby_fresh")).toMatchObject([{ value: 1 }]);
  expect(samplesOf("standby_wanted_age_seconds")).toMatchObject([{ value: 10 }]);

  home.crash("power");
  await run.advance(60_000);
  const { Standby } = await run.call(1, ({ volumes }) => volumes.inspect("data"));
  expect(Standby).toMatchObject({
    State: "late",
    EveryMs: 10_000,
    Copy: { Node: { Hostname: node } },
  });
  const ageMs = Standby!.Copy!.AgeMs;
  expect(Math.floor(ageMs / 10_000)).toBe(6);
  expect(samplesOf("standby_age_seconds")).toEqual([
    { labels: { volume: "data", node }, value: expect.closeTo(ageMs / 1_000, 0) as number },
  ]);

  const { Move } = await run.call(1, ({ volumes }) => volumes.failover("data"));
  expect(Move).toMatchObject({ Failover: true, To: { Hostname: node } });
  await run.advance(20_000);
  expect(samplesOf("standby_age_seconds")).toEqual([]);
  expect(samplesOf("standby_fresh")).toMatchObject([{ value: 0 }]);
});
