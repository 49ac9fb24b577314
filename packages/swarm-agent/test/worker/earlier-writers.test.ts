import { expect, test } from "vitest";
import type { Task } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { Executor, RunningContainer } from "../../src/index.ts";
import { ISOLATED_AFTER_MS, STEP_SILENCE_MS_MAX } from "../../src/limits.ts";
import { WRITERS_CHECK_MS } from "../../src/worker/earlier-writers.ts";
import { setup, untilState } from "../support/agent.ts";
import { createScriptedController } from "../support/controllers.ts";
import { id, testTask } from "../support/tasks.ts";

const service = { name: "shop_db", labels: { [STACK_LABEL]: "shop" } };
const mountsOf = (source: string) => [
  { type: "volume", source, target: "/data", readOnly: false } as const,
];
const writer = (name: string, volume = "data"): Task =>
  testTask({ id: id(name), service }, { mounts: mountsOf(volume), stopGracePeriodMs: 3_600_000 });
const [old, next] = [writer("old"), writer("next")];
const FOR_OLD = `ready: waits for task shop_db.3.${old.id}, which still uses volume data, to stop`;

/** Its tasks stop only after `endStops`. */
async function slowNode(more: Partial<Executor> = {}, directory?: string) {
  const stops = Promise.withResolvers<undefined>();
  const shutdown = ({ signal }: { signal: AbortSignal }): Promise<undefined> =>
    new Promise((resolve) => {
      signal.addEventListener("abort", () => resolve(undefined));
      void stops.promise.then(resolve);
    });
  const executor: Executor = {
    name: "process",
    supports: () => true,
    controller: () => Promise.resolve(createScriptedController({ shutdown })),
    ...more,
  };
  const node = await setup({
    executors: [executor],
    resumeTasks: "all",
    ...(directory && { directory }),
  });
  const shown = (): string => {
    const status = node.agent.taskStatuses().find(({ taskId }) => taskId === next.id)?.status;
    return `${status?.state}: ${status?.message}`;
  };
  const session = await node.session(0);
  const assign = (...tasks: Task[]): void =>
    session.send({ type: "assignments", mode: "complete", tasks });
  return { ...node, session, shown, assign, endStops: () => stops.resolve(undefined) };
}

test.for<[string, Task[]]>([
  ["should stop", [{ ...old, version: 2, desiredState: "shutdown" }]],
  ["is no longer assigned", []],
])("a task waits, beyond the deadline of a step, for a writer that %s", async ([, rest]) => {
  const { agent, assign, clock, endStops, session, shown } = await slowNode();
  session.accept([old]);
  await untilState(agent, old.id, "running");
  assign(next, writer("other", "other"), ...rest);
  await untilState(agent, id("other"), "running");
  await clock.advance(STEP_SILENCE_MS_MAX + 10_000);
  expect(shown()).toBe(FOR_OLD);
  endStops();
  await untilState(agent, next.id, "running");
});

test("tasks that should run share a volume", async () => {
  const { agent, assign, session } = await slowNode();
  session.accept([old]);
  await untilState(agent, old.id, "running");
  assign(old, next);
  await untilState(agent, next.id, "running");
});

test("a task waits for a process without a record, and can be stopped meanwhile", async () => {
  const { agent, assign, endStops, session, shown, events } = await slowNode({
    heldTaskIds: () => Promise.resolve([old.id]),
  });
  session.accept([next]);
  await expect.poll(shown).toMatch(`waits for task ${old.id}, which has no record`);
  assign({ ...next, version: 2, desiredState: "shutdown" });
  endStops();
  await untilState(agent, next.id, "shutdown");
  expect(JSON.stringify(events)).not.toContain("starting");
});

test("an agent that restarts without managers still waits for a task that was unassigned", async () => {
  const first = await slowNode();
  first.session.accept([old]);
  await untilState(first.agent, old.id, "running");
  first.assign(next, writer("other", "other"));
  await untilState(first.agent, id("other"), "running");
  await first.agent.stop({ tasks: "leave-running" });

  const { agent, clock, endStops, shown } = await slowNode({}, first.directory);
  await clock.advance(2 * ISOLATED_AFTER_MS);
  await expect.poll(shown).toBe(FOR_OLD);
  endStops();
  await untilState(agent, next.id, "running");
});

const compose = (project: string, name: string) => ({
  "com.docker.compose.project": project,
  "com.docker.compose.service": name,
});

test.for<[string, Partial<RunningContainer>, string]>([
  ["a task without a record", { taskId: old.id, name: `shop_db.3.${old.id}` }, FOR_OLD],
  [
    "its own service under Docker Compose",
    { labels: compose("shop", "db") },
    "ready: waits for container db-1 of Docker Compose, which uses volume data: run `docker stop db-1` on the task's node",
  ],
])("a task waits for the container of %s", async ([, container, message]) => {
  const base = { name: "db-1", labels: {}, mounts: mountsOf("data") };
  const running: RunningContainer[] = [
    base,
    { ...base, labels: compose("shop", "backup") },
    { ...base, labels: compose("blog", "db") },
    { ...base, labels: compose("shop", "db"), mounts: mountsOf("other") },
    { ...base, ...container },
  ];
  const { agent, clock, session, shown } = await slowNode({
    runningContainers: () => Promise.resolve(running),
  });
  session.accept([next]);
  await expect.poll(shown).toBe(message);
  running.pop();
  await clock.advance(WRITERS_CHECK_MS);
  await untilState(agent, next.id, "running");
});
