import { expect, test } from "vitest";
import { parseSchedule } from "../../../src/rules/schedules/labels.ts";
import { spec, StagedSwarm } from "../../explain/staged-swarm.ts";
import { openControl, refused } from "../../support/control.ts";
import { job } from "./staged-job.ts";

const cron = (text: string) => job({}, { labels: { "waggle.schedule": text } });

test("the labels of a schedule have defaults", () => {
  expect(parseSchedule(cron(" 0  3 * * * "))).toEqual({
    cron: "0 3 * * *",
    timeZone: "UTC",
    overlap: "skip",
    onLost: "replace",
    deadlineMs: 3_600_000,
  });
  const restart = { ...job().task.restart, condition: "none" } as const;
  expect(
    parseSchedule(job({ timeout: "1h1.5m", deadline: "2d" }, { task: { restart } })),
  ).toMatchObject({
    onLost: "fail",
    timeoutMs: 3_690_000,
    deadlineMs: 172_800_000,
  });
});

test.each([
  [cron("0 0 30 2 *"), 'the schedule "0 0 30 2 *" is invalid: no date matches it'],
  [cron("* * * * * *"), "needs five fields"],
  [cron("2030-01-01T00:00:00"), "needs five fields"],
  [cron(""), "needs five fields"],
  [job({ timezone: "+02:00" }), "timezone needs a name such as Europe/Berlin"],
  [job({ overlap: "queue" }), "overlap must have the value skip or replace"],
  [job({ timeout: "90" }), "timeout needs a duration from 1s to 365d"],
  [job({ timeout: "500ms" }), "timeout needs a duration"],
  [job({ deadline: "1s" }), "deadline needs a duration from 10s"],
  [job({ zone: "UTC" }), "the label waggle.schedule.zone is unknown. A schedule has: timezone,"],
  [job({}, { labels: { "waggle.schedule.timeout": "1h" } }), "needs the label waggle.schedule,"],
  [spec(1, {}, { labels: job().labels }), "needs a job: create the service with the mode"],
])("a wrong schedule is refused: %#", async (wrong, message) => {
  const { api } = await StagedSwarm.start([]);
  expect(await refused(api.createService({ spec: wrong }))).toContain(message);
  const { id, version } = await api.createService({ spec: job() });
  expect(await refused(api.updateService({ id, version, spec: wrong }))).toContain(message);
});

test("a manager that cannot compute times refuses schedules", async () => {
  expect(await refused(openControl().api.createService({ spec: job() }))).toBe(
    "unimplemented: this manager does not support schedules",
  );
});
