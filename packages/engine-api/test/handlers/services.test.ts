import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { Service } from "@waggle/swarm-state";
import { type Engine, filters, inactive, openEngine, PortError } from "../support/engine.ts";
import { serviceRequest } from "../support/requests.ts";
import { addTasks, taskDraft } from "../support/samples.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine({ now: () => 1_795_000_000_460 });
});

afterEach(() => engine.close());

async function create(name = "web", change: object = {}): Promise<string> {
  const answer = await engine.call("POST", "/v1.50/services/create", {
    body: serviceRequest(name, change),
  });
  expect(answer.status, answer.text).toBe(201);
  const { ID: id, ...rest } = answer.json as { readonly ID: string };
  expect(rest).toEqual({ Warnings: null });
  return id;
}

async function message(method: string, path: string, body?: unknown): Promise<[number, string]> {
  const answer = await engine.call(method, path, { body });
  return [answer.status, (answer.json as { readonly message: string }).message];
}

async function serviceOf(id: string): Promise<Service> {
  return (await engine.swarm.control.getService(id)).service;
}

test("a service is shown as it was posted", async () => {
  const id = await create();
  const { version } = await serviceOf(id);
  const request = serviceRequest() as { readonly TaskTemplate: { readonly ContainerSpec: object } };
  const shown = {
    ID: id,
    Version: { Index: version },
    CreatedAt: "2026-11-18T11:06:40.46Z",
    UpdatedAt: "2026-11-18T11:06:40.46Z",
    Spec: {
      ...request,
      TaskTemplate: {
        ...request.TaskTemplate,
        ContainerSpec: { ...request.TaskTemplate.ContainerSpec, Isolation: "default" },
        Runtime: "container",
      },
    },
    Endpoint: { Spec: {} },
  };
  for (const path of [id, "web", id.slice(0, 10)]) {
    const answer = await engine.call("GET", `/v1.50/services/${path}?insertDefaults=false`);
    expect(answer.json).toEqual(shown);
  }
  expect((await engine.call("GET", "/services")).json).toEqual([shown]);
});

test("defaults are shown on request", async () => {
  await create("web", { UpdateConfig: { Parallelism: 2, MaxFailureRatio: 0, Order: "" } });
  const update = { FailureAction: "pause", MaxFailureRatio: 0, Order: "stop-first" };
  expect((await engine.call("GET", "/services/web?insertDefaults=true")).json).toMatchObject({
    Spec: {
      TaskTemplate: {
        ContainerSpec: { StopGracePeriod: 10_000_000_000 },
        RestartPolicy: { Condition: "any", Delay: 5_000_000_000, MaxAttempts: 0 },
      },
      UpdateConfig: { ...update, Parallelism: 2, Monitor: 5_000_000_000 },
      RollbackConfig: { ...update, Parallelism: 1, Monitor: 5_000_000_000 },
    },
  });
  const plain = await engine.call("GET", "/services/web");
  expect((plain.json as { Spec: object }).Spec).toMatchObject({
    UpdateConfig: { ...update, Parallelism: 2 },
  });
  expect(plain.text).not.toMatch(/Monitor|RollbackConfig|RestartPolicy|StopGracePeriod/);
});

test("task counts are shown on request, if the API version has them", async () => {
  const id = await create();
  await addTasks(
    engine.swarm.store,
    taskDraft("one", id),
    taskDraft("two", id, { state: "failed" }),
  );
  const counts = { RunningTasks: 1, DesiredTasks: 2, CompletedTasks: 0 };
  const listed = await engine.call("GET", "/v1.41/services?status=true");
  expect(listed.json).toMatchObject([{ ServiceStatus: counts }]);
  for (const path of [
    "/v1.41/services",
    "/v1.40/services?status=true",
    `/services/${id}?status=1`,
  ]) {
    expect((await engine.call("GET", path)).text).not.toContain("ServiceStatus");
  }
  expect(await message("GET", "/services?status=maybe")).toEqual([
    400,
    'invalid value for status: maybe: strconv.ParseBool: parsing "maybe": invalid syntax',
  ]);
});

test("what was read can be sent back, and changes nothing but the version", async () => {
  const id = await create("web", {
    Labels: { a: "b" },
    UpdateConfig: { Parallelism: 0, Delay: 1_500_000, MaxFailureRatio: 0.1, Order: "start-first" },
  });
  const before = await serviceOf(id);
  const read = await engine.call("GET", `/services/${id}?insertDefaults=false`);
  const { Spec: body } = read.json as { readonly Spec: object };
  const path = `/v1.50/services/${id}/update?version=${before.version}&registryAuthFrom=spec`;
  const answer = await engine.call("POST", path, { body });
  expect(answer).toMatchObject({ status: 200, json: { Warnings: null } });
  const after = await serviceOf(id);
  expect(after.spec).toEqual(before.spec);
  expect(after.specVersion).toBe(before.specVersion);
  expect(after.version).toBeGreaterThan(before.version);
});

test("an update needs the current version", async () => {
  const id = await create();
  const { version } = await serviceOf(id);
  const update = (query: string): Promise<[number, string]> =>
    message("POST", `/services/${id}/update?${query}`, serviceRequest());
  const stale = [500, "rpc error: code = Unknown desc = update out of sequence"];
  expect(await update(`version=${version - 1}`)).toEqual(stale);
  expect(await update("version=18446744073709551615")).toEqual(stale);
  expect(await update("")).toEqual([
    400,
    `invalid service version '': strconv.ParseUint: parsing "": invalid syntax`,
  ]);
  expect((await update("version=-1"))[0]).toBe(400);
  expect((await serviceOf(id)).version).toBe(version);
});

test("an update clears the status of the previous update", async () => {
  const id = await create();
  await engine.swarm.store.update((tx) =>
    tx.update({
      ...tx.get("service", id)!,
      updateStatus: {
        state: "rollback-paused",
        startedAtMs: 1_795_000_000_000,
        completedAtMs: undefined,
        message: "rollback paused",
      },
    }),
  );
  expect((await engine.call("GET", "/services/web")).json).toMatchObject({
    UpdateStatus: {
      State: "rollback_paused",
      StartedAt: "2026-11-18T11:06:40Z",
      Message: "rollback paused",
    },
  });
  const { version } = await serviceOf(id);
  const path = `/services/web/update?version=${version}`;
  const body = serviceRequest("web", { Labels: { second: "" } });
  expect((await engine.call("POST", path, { body })).status).toBe(200);
  const after = await engine.call("GET", "/services/web");
  expect(after.text).not.toContain("UpdateStatus");
  expect(after.json).toMatchObject({ PreviousSpec: { Labels: {} } });
});

test("a rollback restores the previous spec, and ignores the spec in the request", async () => {
  const id = await create();
  const rollback = async (): Promise<[number, unknown]> => {
    const { version } = await serviceOf(id);
    const path = `/services/web/update?rollback=previous&version=${version}`;
    const answer = await engine.call("POST", path, {
      body: serviceRequest("web", { Labels: { sent: "along" } }),
    });
    return [answer.status, answer.json];
  };
  const none = `rpc error: code = FailedPrecondition desc = service ${id} does not have a previous spec`;
  expect(await rollback()).toEqual([400, { message: none }]);
  const { version } = await serviceOf(id);
  const body = serviceRequest("web", { Labels: { second: "" } });
  await engine.call("POST", `/services/web/update?version=${version}`, { body });
  expect((await serviceOf(id)).spec.labels).toEqual({ second: "" });
  expect(await rollback()).toEqual([200, { Warnings: null }]);
  expect((await serviceOf(id)).spec.labels).toEqual({});
  expect(await rollback()).toEqual([200, { Warnings: null }]);
  expect((await serviceOf(id)).spec.labels).toEqual({ second: "" });
});

test("a rollback has a status and uses the settings for rollbacks", async () => {
  const id = await create();
  const { version } = await serviceOf(id);
  const body = serviceRequest("web", { Labels: { second: "" } });
  await engine.call("POST", `/services/web/update?version=${version}`, { body });
  const { version: seen } = await serviceOf(id);
  await engine.call("POST", `/services/web/update?rollback=previous&version=${seen}`, { body });
  expect((await engine.call("GET", "/services/web")).json).toMatchObject({
    UpdateStatus: { State: "rollback_started", Message: "manually requested rollback" },
  });
});

describe("jobs", () => {
  const job = async (mode: object, restart?: object): Promise<Service> => {
    const { TaskTemplate, ...rest } = serviceRequest() as { readonly TaskTemplate: object };
    const template = { ...TaskTemplate, RestartPolicy: restart };
    return serviceOf(await create("web", { ...rest, TaskTemplate: template, Mode: mode }));
  };

  test("have their own modes, with one completion by default", async () => {
    expect((await job({ ReplicatedJob: {} })).spec).toMatchObject({
      mode: { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 },
      task: { restart: { condition: "on-failure" } },
    });
    expect((await engine.call("GET", "/services/web?insertDefaults=true")).json).toMatchObject({
      Spec: { Mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } } },
      JobStatus: { JobIteration: { Index: 0 }, LastExecution: expect.any(String) as string },
    });
  });

  test("restart failed tasks if the client sends `any` with another restart setting", async () => {
    const { spec } = await job({ GlobalJob: {} }, { Condition: "any", MaxAttempts: 2 });
    expect(spec.task.restart).toMatchObject({ condition: "on-failure", maxAttempts: 2 });
  });

  test("end with a message if a task has failed for good, so that clients stop waiting", async () => {
    const { id } = await job({ ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 2 } });
    const done = { desiredState: "shutdown", jobIteration: 0 } as const;
    const { store } = engine.swarm;
    await addTasks(store, taskDraft("t1", id, { slot: 1, state: "complete", ...done }));
    expect((await engine.call("GET", `/services/${id}`)).text).not.toContain("UpdateStatus");
    await addTasks(store, taskDraft("t2", id, { slot: 2, state: "failed", ...done }));
    expect((await engine.call("GET", `/services/${id}`)).json).toMatchObject({
      UpdateStatus: {
        State: "paused",
        Message: expect.stringMatching(
          /^the job has ended with 1 completed tasks: task t2/,
        ) as string,
      },
    });
  });

  test("count tasks of the current run, whose slots start at 0", async () => {
    const { id } = await job({ ReplicatedJob: { MaxConcurrent: 2, TotalCompletions: 5 } });
    const done = { desiredState: "shutdown", state: "complete" } as const;
    await addTasks(
      engine.swarm.store,
      taskDraft("t1", id, { slot: 1, jobIteration: 0, ...done }),
      taskDraft("t2", id, { slot: 2, jobIteration: 0 }),
    );
    expect((await engine.call("GET", "/services?status=true")).json).toMatchObject([
      { ServiceStatus: { RunningTasks: 1, DesiredTasks: 2, CompletedTasks: 1 } },
    ]);
    const filters = encodeURIComponent('{"desired-state":["complete"]}');
    const { json } = await engine.call("GET", `/tasks?filters=${filters}`);
    expect(json).toMatchObject([
      { DesiredState: "complete", JobIteration: { Index: 0 }, Status: { State: "complete" } },
      { DesiredState: "complete", JobIteration: { Index: 0 }, Slot: 1 },
    ]);
    expect((json as readonly object[])[0]).not.toHaveProperty("Slot");
  });
});

test("unknown values of query parameters are refused", async () => {
  const id = await create();
  const { version } = await serviceOf(id);
  const path = `/services/web/update?version=${version}`;
  const post = (query: string): Promise<[number, string]> =>
    message("POST", `${path}&${query}`, serviceRequest());
  expect(await post("rollback=x")).toEqual([500, "unrecognized rollback option x"]);
  expect(await post("registryAuthFrom=x")).toEqual([500, "unsupported registryAuthFrom value"]);
});

test("names are unique, and are generated if none is given", async () => {
  await create();
  expect(await message("POST", "/services/create", serviceRequest())).toEqual([
    409,
    "rpc error: code = AlreadyExists desc = name conflicts with an existing object: service web already exists",
  ]);
  const id = await create("");
  expect((await serviceOf(id)).spec.name).toMatch(/^[a-z]+_[a-z]+_\d+$/);
});

test("services are found by id, then name, then start of an id", async () => {
  const first = await create("one");
  const second = await create("two");
  const named = await create(first.slice(0, 3));
  const idAt = async (path: string): Promise<unknown> =>
    ((await engine.call("GET", `/services/${path}`)).json as { readonly ID: unknown }).ID;
  expect(await idAt(first)).toBe(first);
  expect(await idAt("two")).toBe(second);
  expect(await idAt(first.slice(0, 3))).toBe(named);
  expect(await message("GET", "/services/none")).toEqual([404, "service none not found"]);
  expect(await message("DELETE", "/services/none")).toEqual([404, "service none not found"]);
});

test("lists can be filtered", async () => {
  const web = await create("web", { Labels: { tier: "front", empty: "" } });
  const web2 = await create("web2", { Labels: { tier: "back" } });
  const found = async (filter: unknown): Promise<string[]> => {
    const answer = await engine.call("GET", `/v1.50/services?${filters(filter)}`);
    expect(answer.status, answer.text).toBe(200);
    return (answer.json as { readonly ID: string }[]).map((service) => service.ID);
  };
  expect(await found({ name: { web: true } })).toEqual([web, web2].sort());
  expect(await found({ name: ["web2"] })).toEqual([web2]);
  expect(await found({ id: { [web.slice(0, 20)]: true } })).toEqual([web]);
  expect(await found({ id: { web: true } })).toEqual([]);
  expect(await found({ label: { tier: true } })).toEqual([web, web2].sort());
  expect(await found({ label: { "tier=back": true } })).toEqual([web2]);
  expect(await found({ label: { tier: true, empty: true } })).toEqual([web]);
  expect(await found({ mode: { global: true } })).toEqual([]);
  expect(await found({ mode: { replicated: true }, name: { web2: true } })).toEqual([web2]);
  expect(await found({ runtime: { plugin: true } })).toEqual([]);
  expect(await message("GET", `/services?${filters({ foo: { a: true } })}`)).toEqual([
    400,
    "invalid filter 'foo'",
  ]);
  expect(await message("GET", "/services?filters=nope")).toEqual([400, "invalid filter"]);
});

test("a removed service is not found", async () => {
  const id = await create();
  const answer = await engine.call("DELETE", "/services/web");
  expect(answer).toMatchObject({ status: 200, text: "", headers: { "content-length": "0" } });
  expect(answer.headers["content-type"]).toBeUndefined();
  expect(engine.swarm.store.view().get("service", id)).toBeUndefined();
});

test.each([
  [
    "update settings for a job",
    { Mode: { GlobalJob: {} }, UpdateConfig: { Parallelism: 1 } },
    400,
    /Jobs may not have an update config/,
  ],
  [
    "two modes",
    { Mode: { Replicated: {}, Global: {} } },
    400,
    /^must specify only one service mode$/,
  ],
  [
    "an address for a port of a process",
    {
      EndpointSpec: {
        Ports: [{ TargetPort: 80, PublishedPort: 80, PublishMode: "host", HostIP: "::1" }],
      },
    },
    501,
    /not supported for image "process" with HostIP/,
  ],
  [
    "another number for a port of a process's node",
    { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 81, PublishMode: "host" }] } },
    501,
    /mode "host" are not supported for image "process" with another number.*target=80,published=80/,
  ],
  [
    "a port of a process's node, and one of the swarm",
    {
      EndpointSpec: {
        Ports: [
          { TargetPort: 80, PublishedPort: 80, PublishMode: "host" },
          { TargetPort: 81, PublishedPort: 81, PublishMode: "ingress" },
        ],
      },
    },
    501,
    /"host" are not supported for image "process" together with networks .* or ports of mode "ingress"/,
  ],
  [
    "a volume for a process",
    {
      TaskTemplate: {
        ContainerSpec: { Image: "process", Mounts: [{ Type: "volume", Target: "/tmp" }] },
      },
    },
    501,
    /mounts of type volume are not supported for image "process": use type bind or tmpfs/,
  ],
  [
    "a seccomp profile for a process",
    {
      TaskTemplate: {
        ContainerSpec: { Image: "process", Privileges: { Seccomp: { Mode: "default" } } },
      },
    },
    501,
    /seccomp, AppArmor and SELinux are not supported for image "process"/,
  ],
  [
    "a terminal for a process",
    { TaskTemplate: { ContainerSpec: { Image: "process", Command: ["top"], TTY: true } } },
    501,
    /ContainerSpec.TTY is not supported for image "process"/,
  ],
  [
    "a log driver for a process",
    {
      TaskTemplate: {
        ContainerSpec: { Image: "process", Command: ["true"] },
        LogDriver: { Name: "syslog" },
      },
    },
    501,
    /log driver "syslog" is not supported for image "process"/,
  ],
  [
    "log options for a process",
    {
      TaskTemplate: {
        ContainerSpec: { Image: "process", Command: ["true"] },
        LogDriver: { Name: "json-file", Options: { "max-size": "1m", compress: "true" } },
      },
    },
    501,
    /log option "compress" is not supported for image "process": use max-size and max-file/,
  ],
  [
    "no command for a process",
    { TaskTemplate: { ContainerSpec: { Image: "process" } } },
    400,
    /^image "process" needs a command: add one$/,
  ],
  ["an unknown endpoint", { EndpointSpec: { Mode: "x" } }, 400, /^invalid resolution mode: "x"$/],
  ["an unknown network", { Networks: [{ Target: "x" }] }, 404, /^network x not found$/],
  ["a bad name", { Name: "a b" }, 400, /InvalidArgument desc = name must be valid as a DNS name/],
  ["an unknown order", { UpdateConfig: { Order: "x" } }, 400, /^unrecognized update order x$/],
  [
    "an unknown failure action",
    { RollbackConfig: { FailureAction: "x" } },
    400,
    /^unrecognized update failure action x$/,
  ],
])("a service with %s is refused", async (_name, change, status, text) => {
  const answer = await engine.call("POST", "/services/create", {
    body: serviceRequest("web", change),
  });
  expect(answer.status).toBe(status);
  expect((answer.json as { readonly message: string }).message).toMatch(text);
  expect(await engine.swarm.control.listServices()).toEqual([]);
});

test("a node that cannot show the swarm says why", async () => {
  engine.hasControl = false;
  const { status } = engine;
  engine.status = { ...status, controlAvailable: false };
  expect((await message("GET", "/services"))[1]).toMatch(/Worker nodes can't be used to view/);
  engine.status = inactive;
  expect(await message("GET", "/services")).toEqual([
    503,
    'This node is not a swarm manager. Use "docker swarm init" or "docker swarm join" to connect this node to swarm and try again.',
  ]);
});

test("a manager without a leader still gets requests, because its control API waits for one", async () => {
  engine.status = { ...engine.status, controlAvailable: false };
  expect((await engine.call("GET", "/services")).status).toBe(200);
});

test("an error of the swarm port keeps its message", async () => {
  engine.failure = new PortError("already-member", "This node is already part of a swarm.");
  expect(await message("POST", "/swarm/init", {})).toEqual([
    503,
    "This node is already part of a swarm.",
  ]);
});
