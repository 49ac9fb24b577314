import { expect, test } from "vitest";
import { translate, web } from "./support.ts";

test("a cron text makes the service a job with a label", async () => {
  const { service, notices } = await translate(web('x-schedule: "0 3 * * MON-FRI"'));
  expect(service("web")).toMatchObject({
    Labels: { "waggle.schedule": "0 3 * * MON-FRI" },
    Mode: { ReplicatedJob: { TotalCompletions: 1 } },
    TaskTemplate: { RestartPolicy: { Condition: "none" } },
  });
  expect(notices).toEqual([]);
});

test("each key of the mapping becomes a label", async () => {
  const keys =
    "timezone: Asia/Tokyo, overlap: replace, on_lost: fail, timeout: 1h30m, deadline: 1w";
  const { service } = await translate(
    web(`x-schedule: { cron: "@daily", ${keys} }, deploy: { mode: global }`),
  );
  expect(service("web").Mode).toEqual({ GlobalJob: {} });
  expect(service("web").Labels).toMatchObject({
    "waggle.schedule": "@daily",
    "waggle.schedule.timezone": "Asia/Tokyo",
    "waggle.schedule.overlap": "replace",
    "waggle.schedule.on-lost": "fail",
    "waggle.schedule.timeout": "1h30m",
    "waggle.schedule.deadline": "604800s",
  });
});

test.each(["*/5 * * * *", "* * * * *", "@daily"])("%s without quotes gets advice", async (cron) => {
  const text = `services:\n  a:\n    image: x\n    x-schedule: ${cron}\n`;
  await expect(translate(text)).rejects.toThrow("4: put the cron text in quotes");
});

test("each mistake is refused with its line", async () => {
  const text = `services:
  a:
    image: x
    x-schedule:
      cron: 61 * * * *
      timezone: Berlin
      overlap: queue
      timeout: 90
      time_zone: UTC
  b: { image: x, x-schedule: 0 0 30 2 *, depends_on: [a] }
  c: { image: x, x-schedule: 0 0 3 * * *, pre_start: [{ command: x }] }
  d: { image: x, x-schedule: { timeout: 1h }, deploy: { labels: { waggle.schedule: "@daily" } } }
  e: { image: x, x-schedule: ["@daily"] }
  f: { image: x, x-schedules: "@daily", deploy: { x-schedule: "@daily" } }
`;
  await expect(translate(text)).rejects.toThrowErrorMatchingInlineSnapshot(`
    [ComposeError: 5: services.a.x-schedule.cron: "61 * * * *" is not a cron text: Invalid value for minute: 61.
    6: services.a.x-schedule.timezone: the time zone Berlin is unknown. Write a name such as Europe/Berlin.
    7: services.a.x-schedule.overlap: queue is not supported. Write one of: skip, replace.
    8: services.a.x-schedule.timeout: write a duration from 1s to 365d, such as 1h30m.
    9: services.a.x-schedule.time_zone: unknown key. Write "timezone".
    10: services.b.depends_on.a: a deployment starts no run of a, which has a schedule. Remove this dependency.
    10: services.b.x-schedule: no date matches "0 0 30 2 *".
    11: services.c.pre_start: these steps would not run before each run of the schedule. Put them into \`command\`.
    11: services.c.x-schedule: write five fields (minute, hour, day, month, weekday), such as "0 3 * * *", or a name such as "@daily".
    12: services.d.x-schedule: the service also has labels waggle.schedule. Keep one of the two.
    12: services.d.x-schedule: needs \`cron\`, such as "0 3 * * *".
    13: services.e.x-schedule: write a cron text such as "0 3 * * *", or a mapping with \`cron\`.
    14: services.f.deploy.x-schedule: has no effect here. Move it out of \`deploy\`.
    14: services.f.x-schedules: unknown key. Write \`x-schedule\`.]
  `);
});
