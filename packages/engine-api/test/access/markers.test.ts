import { defaultTaskSpec, type ServiceSpec } from "@waggle/swarm-state";
import { toStackService } from "@waggle/swarm-state/internal";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createSwarmRouter } from "../../src/handlers/all-handlers.ts";
import { filters } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { BEE, idOf } from "../support/swarm.ts";
import { inStack, openUsers, UNTIL, type UserName, type Users } from "./users.ts";

/** An administrator finds each of these in some answer. */
const PLACES = [
  "env",
  "previous",
  "command",
  "args",
  "dir",
  "hostname",
  "health",
  "hosts",
  "sysctl",
  "label",
  "containerlabel",
  "log",
  "volumeoption",
  "volumelabel",
  "endpointoption",
  "networkoption",
  "networklabel",
  "filelabel",
  "taskerror",
  "updateerror",
  "deployerror",
  "proxy",
] as const;

const mark = (place: (typeof PLACES)[number] | "secret" | "registry"): string => `marker${place}x`;
const CONFIG = btoa("content of a config");

function markedSpec(env: string, networkId: string): ServiceSpec {
  const volume = {
    labels: { a: mark("volumelabel") },
    driver: { name: "local", options: { o: mark("volumeoption") } },
  };
  const task = defaultTaskSpec({
    image: "nginx",
    env: [`KEY=${env}`],
    command: [mark("command")],
    args: [mark("args")],
    dir: `/${mark("dir")}`,
    hostname: mark("hostname"),
    labels: { a: mark("containerlabel") },
    hosts: [`192.0.2.1 ${mark("hosts")}`],
    sysctls: { a: mark("sysctl") },
    registryAuth: mark("registry"),
    healthCheck: {
      test: ["CMD", mark("health")],
      intervalMs: 0,
      timeoutMs: 0,
      startPeriodMs: 0,
      startIntervalMs: 0,
      retries: 0,
    },
    mounts: [{ type: "volume", source: "shop_data", target: "/d", readOnly: false, volume }],
  });
  return serviceSpec("shop_web", {
    labels: { ...inStack("shop"), password: mark("label") },
    task: {
      ...task,
      logDriver: { name: "splunk", options: { token: mark("log") } },
      networks: [{ networkId, aliases: [], driverOptions: { a: mark("endpointoption") } }],
    },
  });
}

async function plant({ engine: { swarm }, docker }: Users): Promise<void> {
  const { control, store } = swarm;
  const labelled = (label: string) => ({
    name: "shop_web",
    labels: { ...inStack("shop"), a: label },
  });
  await control.createSecret({
    spec: { ...labelled(mark("filelabel")), data: btoa(mark("secret")) },
  });
  await control.createConfig({ spec: { ...labelled(mark("filelabel")), data: CONFIG } });
  const driver = { name: "overlay", options: { a: mark("networkoption") } } as const;
  const network = {
    ...labelled(mark("networklabel")),
    driver,
    internal: false,
    attachable: false,
    ingress: false,
  };
  const { id: networkId } = await control.createNetwork({ spec: network });
  const { id, version } = await control.createService({
    spec: markedSpec(mark("previous"), networkId),
  });
  const spec = markedSpec(mark("env"), networkId);
  await control.updateService({ id, version, spec });
  const services = [{ ...toStackService(spec, () => "shop_web"), preStart: [] }];
  await control.deployStack({
    name: "shop",
    spec: { services, networks: [], secrets: [], configs: [] },
  });
  const own = {
    service: { name: spec.name, labels: spec.labels },
    spec: spec.task,
    specVersion: 2,
  };
  await addTasks(
    store,
    taskDraft("failed", id, own),
    taskDraft("running", id, { ...own, slot: 2 }),
  );
  await store.update((tx) => {
    const task = tx.get("task", idOf("failed"))!;
    tx.update({
      ...task,
      status: { ...task.status, state: "failed", error: `unhealthy: ${mark("taskerror")}` },
    });
    const failure = { taskId: task.id, nodeId: BEE, error: mark("updateerror"), atMs: 1 };
    const updateStatus = {
      state: "paused",
      startedAtMs: 1,
      completedAtMs: undefined,
      message: "paused",
      failure,
    } as const;
    tx.update({ ...tx.get("service", id)!, updateStatus });
    const stack = tx.byName("stack", "shop")!;
    const failed = { service: "shop_web", message: `task 1 failed: ${mark("deployerror")}` };
    const progress = stack.progress.map((each) => ({ ...each, failure: failed }));
    tx.update({
      ...stack,
      progress,
      deployment: { ...stack.deployment, state: "failed", failure: failed },
    });
  });
  docker.answer = ({ url }, response) =>
    response
      .writeHead(url === "/info" ? 200 : 404)
      .end(JSON.stringify({ HttpProxy: mark("proxy") }));
}

/** The answers of all handlers that only read, also those of higher roles, for each object. */
async function readEverything(user: UserName): Promise<string> {
  const query = `verbose=1&status=true&insertDefaults=true&stdout=1&${UNTIL}`;
  const paths = createSwarmRouter()
    .declared.filter(({ method, path }) => method === "GET" && !path.endsWith("/archive"))
    .flatMap(({ path }) =>
      ["shop", "shop_web", "shop_web.2", "shop_data", idOf("failed"), BEE].map((name) =>
        path.replaceAll(/:\w+|\*/g, name),
      ),
    );
  const answers = [JSON.stringify(await users.events(user))];
  for (const path of new Set(paths)) {
    answers.push(`${path} ${(await users.call(user, `GET ${path}?${query}`)).text}`);
  }
  return answers.join("\n");
}

let users: Users;

beforeAll(async () => {
  users = await openUsers();
  await plant(users);
});

afterAll(() => users.close());

test("an administrator finds the markers", async () => {
  const text = await readEverything("admin");
  expect(
    [...PLACES.map(mark), CONFIG, "SWMTKN"].filter((marker) => !text.includes(marker)),
  ).toEqual([]);
});

test.each(["read", "readsShop"] as const)(
  "the user %s finds no marker and no token",
  async (user) => {
    const text = await readEverything(user);
    const { joinSecrets } = await users.engine.swarm.control.getCluster();
    const hidden = [
      "marker",
      CONFIG,
      btoa(mark("secret")),
      "SWMTKN",
      ...Object.values(joinSecrets),
    ];
    expect(
      text.split("\n").filter((line) => hidden.some((marker) => line.includes(marker))),
    ).toEqual([]);
    expect(text).toContain('"Image":"nginx"');
  },
);

test("the role deploy sees the variables and errors of its own stack, but no token", async () => {
  const text = await readEverything("deploy");
  for (const marker of [mark("env"), mark("taskerror"), mark("deployerror"), CONFIG]) {
    expect(text).toContain(marker);
  }
  for (const marker of ["SWMTKN", mark("proxy"), mark("registry")]) {
    expect(text).not.toContain(marker);
  }
});

test("a filter does not confirm a guess", async () => {
  for (const [path, label] of [
    ["/services", `password=${mark("label")}`],
    ["/tasks", `password=${mark("label")}`],
    ["/secrets", `a=${mark("filelabel")}`],
    ["/networks", `a=${mark("networklabel")}`],
  ]) {
    const request = `GET ${path}?${filters({ label: [label] })}`;
    expect((await users.call("deploy", request)).json).not.toEqual([]);
    expect((await users.call("read", request)).json).toEqual([]);
  }
  const ofError = filters({ label: [`error=unhealthy: ${mark("taskerror")}`], scope: ["swarm"] });
  expect(await users.events("deploy", ofError)).toHaveLength(1);
  expect(await users.events("read", ofError)).toEqual([]);
});
