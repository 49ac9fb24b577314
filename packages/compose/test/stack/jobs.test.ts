import { expect, test } from "vitest";
import { findProject, loadProject, printModel } from "../../src/index.ts";
import { translateProject } from "../../src/stack/index.ts";
import { inMemory } from "../memory.ts";
import { translate, web } from "./support.ts";

const withJob = (keys: string, rest = ""): string =>
  web("", `jobs:\n  report: { image: box, ${keys} }\n${rest}`);
const DAILY = 'triggers: { schedule: ["0 6 * * *"] }';

test("a job with a schedule is a scheduled job, with its files, volumes and order", async () => {
  const { service, container, stack } = await translate(
    withJob(
      `${DAILY}, env_file: values, depends_on: [web], secrets: [key], volumes: [data:/data, ./a.conf:/a.conf]`,
      "volumes: { data: }\nsecrets: { key: { file: key } }",
    ),
    { values: "A=1", key: "k", "a.conf": "a" },
  );
  expect(service("report")).toMatchObject({
    Labels: { "waggle.schedule": "0 6 * * *", "waggle.schedule.deadline": "365d" },
    Mode: { ReplicatedJob: { TotalCompletions: 1 } },
    TaskTemplate: { RestartPolicy: { Condition: "none" } },
  });
  expect(container("report")).toMatchObject({
    Env: ["A=1"],
    Mounts: [{ Source: "shop_data" }],
    Secrets: [{ File: { Name: "key" } }],
    Configs: [{ File: { Name: "/a.conf" } }],
  });
  expect(stack.Services[0]?.DependsOn).toMatchObject([{ Service: "shop_web" }]);
});

test("a schedule has its options", async () => {
  const { service } = await translate(
    withJob(
      'triggers: { schedule: [{ cron: "@daily", timezone: Asia/Tokyo, concurrency: forbid, missed_fires: skip }] }',
    ),
  );
  expect(service("report").Labels).toMatchObject({
    "waggle.schedule": "@daily",
    "waggle.schedule.timezone": "Asia/Tokyo",
    "waggle.schedule.deadline": "30s",
  });
});

test("a job without a schedule is translated only for the command that runs it", async () => {
  const files = { "compose.yaml": withJob("triggers: { manual: true }, profiles: [tools]") };
  const namesWith = async (options: object): Promise<unknown[]> => {
    const { sources, toSpec } = await translateProject(
      await loadProject(inMemory(files, { name: "shop", ...options })),
    );
    return toSpec(new Map(sources.map((source) => [source, source.name]))).Services.map(
      ({ Spec }) => Spec.Name,
    );
  };
  expect(await namesWith({ profiles: ["tools"] })).toEqual(["shop_web"]);
  expect(await namesWith({ service: "report" })).toEqual(["shop_report", "shop_web"]);
  expect((await findProject(inMemory(files)))?.services.has("report")).toBe(true);
});

test("one notice says how to run the jobs that are not deployed", async () => {
  const { notices } = await translate(
    withJob("triggers: { manual: true }", "  b: { extends: report }"),
  );
  expect(notices).toEqual([
    "3: jobs: no deployment starts report, b. Run one with `swarm-node once report`.",
  ]);
});

test("jobs are included, extended, merged, interpolated and printed", async () => {
  const files = {
    "compose.yaml":
      "include: [other.yaml]\njobs: { a: { extends: { file: base.yaml, service: a }, user: $WHO } }",
    "base.yaml": `services: { a: { image: wrong } }\njobs: { a: { build: {}, ${DAILY} } }`,
    "other.yaml": `jobs: { b: { image: box, ${DAILY} }, off: { image: box, profiles: [x], ${DAILY} } }`,
    "compose.override.yaml": 'jobs: { b: { triggers: { schedule: !override ["@hourly"] } } }',
  };
  const { model, directory } = await loadProject(inMemory(files, { env: { WHO: "me" } }));
  expect(model.jobs).toMatchObject({
    a: {
      build: { context: directory },
      user: "me",
      triggers: { schedule: [{ cron: "0 6 * * *" }] },
    },
    b: { networks: { default: null }, triggers: { schedule: [{ cron: "@hourly" }] } },
  });
  expect(Object.keys(model.jobs!)).toHaveLength(2);
  const printed = await loadProject(inMemory({ "compose.yaml": printModel(model, "yaml") }));
  expect(printed.model).toEqual(model);
});

test.for([
  [
    "4: jobs.report.triggers.manual: false is not",
    withJob('triggers: { manual: false, schedule: ["@daily"] }'),
  ],
  [
    "jobs.report.triggers.schedule: a second",
    withJob('triggers: { schedule: ["@daily", "@hourly"] }'),
  ],
  [
    "schedule.concurrency: queue is not",
    withJob('triggers: { schedule: [{ cron: "@daily", concurrency: queue }] }'),
  ],
  ["4: jobs.report.triggers.schedule.cron: write five", withJob("triggers: { schedule: [soon] }")],
  ["4: jobs.report.uts: not supported", withJob(`${DAILY}, uts: host`)],
  [
    "jobs.report.x-schedule: not supported",
    withJob('triggers: { manual: true }, x-schedule: "@daily"'),
  ],
  [
    "jobs.report.depends_on.b: not supported",
    withJob(`${DAILY}, depends_on: [b]`, "  b: { image: box, triggers: { manual: true } }"),
  ],
  ['jobs.report needs the key "triggers"', withJob("")],
  ['jobs.report.triggers needs the key "manual" or', withJob("triggers: {}")],
  ["jobs.web has the name of a service", web("", `jobs: { web: { image: box, ${DAILY} } }`)],
  [
    "services.web.depends_on.a names a job",
    web("depends_on: [a]", `jobs: { a: { image: box, ${DAILY} } }`),
  ],
] as const)("refuses: %s", async ([message, text]) => {
  await expect(translate(text)).rejects.toThrow(message);
});
