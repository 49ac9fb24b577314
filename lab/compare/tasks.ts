import { waitUntil } from "@waggle/local-swarm/testing";
import { type Body, create, script, serviceWith, tasksIn, update } from "./objects.ts";
import type { Side } from "./side.ts";

const CONTAINER = "TaskTemplate.ContainerSpec";
const QUICK = { Parallelism: 1, Monitor: 1e8 };

/** Tasks that fail or cannot run, with the states in which they remain. */
const FAILURES: Readonly<Record<string, readonly [Body, ...string[]]>> = {
  exits: [{ [`${CONTAINER}.Args`]: ["sh", "-c", "exit 3"] }, "failed"],
  "no-command": [{ [`${CONTAINER}.Args`]: ["absent"] }, "failed"],
  "no-user": [{ [`${CONTAINER}.User`]: "absent" }, "failed"],
  "no-source": [
    { [`${CONTAINER}.Mounts`]: [{ Type: "bind", Source: "<folder:h1>/absent", Target: "/m" }] },
    "rejected",
  ],
  unhealthy: [
    { [`${CONTAINER}.Healthcheck`]: { Test: ["CMD", "false"], Interval: 1e9, Retries: 1 } },
    "failed",
  ],
  retries: [
    {
      [`${CONTAINER}.Args`]: ["false"],
      "TaskTemplate.RestartPolicy": { Condition: "on-failure", Delay: 1e8, MaxAttempts: 1 },
    },
    ...["failed", "failed"],
  ],
  "no-node": [{ "TaskTemplate.Placement.Constraints": ["node.labels.a==b"] }, "pending"],
  "no-memory": [{ "TaskTemplate.Resources.Reservations.MemoryBytes": 2 ** 50 }, "pending"],
  "no-platform": [{ "TaskTemplate.Placement.Platforms": [{ OS: "windows" }] }, "pending"],
};

export async function failures(side: Side): Promise<void> {
  for (const [name, [change]] of Object.entries(FAILURES)) {
    const never = { "TaskTemplate.RestartPolicy.Condition": "none" };
    await create(side, "service", serviceWith(name, { ...never, ...change }));
  }
  for (const [name, [, ...states]] of Object.entries(FAILURES)) {
    const { Status, DesiredState } = await waitUntil(`the last status of ${name}`, async () => {
      const task = [...(await tasksIn(side, name, ...states)).values()].at(-1)!;
      const isLast = states[0] === "pending" || task.DesiredState === "shutdown";
      return isLast && task.Status.Err !== undefined ? task : undefined;
    });
    side.note(name, { Status, DesiredState });
  }
}

/** Updates and rollbacks, and the signal that a replaced task gets. */
export async function updates(side: Side): Promise<void> {
  const signals = { image: "", term: "SIGTERM", usr1: "SIGUSR1" };
  for (const [name, StopSignal] of Object.entries(signals)) {
    const ContainerSpec = {
      ...{ Image: "<image:configured>", Args: script("echo ready"), StopSignal },
      Healthcheck: { Test: ["NONE"] },
    };
    const change = { [CONTAINER]: ContainerSpec, UpdateConfig: QUICK, RollbackConfig: QUICK };
    await create(side, "service", serviceWith(name, change));
  }
  for (const name of Object.keys(signals)) {
    await tasksIn(side, name, "running");
    await linesOf(side, `/services/${name}`, 1);
    const answer = await update(side, `/services/${name}`, { [`${CONTAINER}.Env`]: ["A=1"] });
    side.noteAnswer(`${name}/update`, answer);
  }
  for (const name of Object.keys(signals)) {
    const old = (await tasksIn(side, name, "shutdown", "running")).get(`${name}.1`)!;
    side.note(`${name}/signal`, await linesOf(side, `/tasks/${old.ID}`, 2));
    side.note(`${name}/stopped`, { Status: old.Status, DesiredState: old.DesiredState });
  }
  await noteEnd(side, "updated", "term", "completed");
  await update(side, "/services/term", {}, "&rollback=previous");
  await noteEnd(side, "rolled-back", "term", "rollback_completed");
  side.noteAnswer("again", await update(side, "/services/term", {}, "&rollback=previous"));

  await noteEnd(side, "updated", "image", "completed");
  await update(side, "/services/image", {});
  await side.ask("unchanged", "GET /services/image");
  await update(side, "/services/image", { "Mode.Replicated.Replicas": 2 });
  await tasksIn(side, "image", "shutdown", "running", "running");
  await side.ask("scaled", 'GET /services?status=true&filters={"name":["image"]}');

  await noteEnd(side, "updated", "usr1", "completed");
  await update(side, "/services/usr1", {
    [`${CONTAINER}.Command`]: ["absent"],
    "TaskTemplate.RestartPolicy": { Condition: "none" },
    "UpdateConfig.Monitor": 60e9,
  });
  await tasksIn(side, "usr1", "shutdown", "shutdown", "failed");
  await noteEnd(side, "paused", "usr1", "paused");
}

async function noteEnd(side: Side, key: string, service: string, state: string): Promise<void> {
  const ended = await waitUntil(`the update of ${service} to be ${state}`, async () => {
    const one = await side.must<{ UpdateStatus?: Body }>(`GET /services/${service}`);
    return one.UpdateStatus?.["State"] === state ? one : undefined;
  });
  side.note(`${service}/${key}`, ended);
}

function linesOf(side: Side, path: string, count: number): Promise<string[]> {
  return waitUntil(`${count} lines in the log of ${path}`, async () => {
    const lines = await side.must<string[] | "">(`GET ${path}/logs?stdout=1&stderr=1`);
    return lines !== "" && lines.length >= count ? lines : undefined;
  });
}

/** The log of a task on the other host, with each parameter. */
export async function logs(side: Side): Promise<void> {
  const service = serviceWith("talker", {
    [`${CONTAINER}.Args`]: script("echo one; echo two; echo three >&2"),
    [`${CONTAINER}.Env`]: ["COLOR=dark red"],
    [`${CONTAINER}.Labels`]: { tier: "a,b" },
    "TaskTemplate.LogDriver": { Name: "json-file", Options: { env: "COLOR", labels: "tier" } },
    "TaskTemplate.Placement.Constraints": ["node.hostname==h2"],
  });
  await create(side, "service", service);
  await tasksIn(side, "talker", "running");
  await linesOf(side, "/services/talker", 3);
  const queries = {
    stdout: "stdout=1",
    stderr: "stderr=true",
    neither: "",
    details: "stdout=1&details=1&timestamps=1",
    "tail-0": "stdout=1&tail=0",
    "tail-all": "stdout=1&tail=all",
    "tail-bad": "stdout=1&tail=some",
    since: "stdout=1&since=4000000000",
    "since-bad": "stdout=1&since=then",
  };
  for (const [key, query] of Object.entries(queries)) {
    await side.ask(key, `GET /services/talker/logs?${query}`);
  }
  await side.ask("task", "GET /tasks/<task:talker.1>/logs?stdout=1&details=1");
}
