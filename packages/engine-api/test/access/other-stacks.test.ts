// Every name of the stack `zebra` contains that word. Users of `shop` must find none of them.
import { defaultTaskSpec, type ServiceSpec, type Volume } from "@waggle/swarm-state";
import { toStackService, volumeId } from "@waggle/swarm-state/internal";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { createSwarmRouter } from "../../src/handlers/all-handlers.ts";
import { filters } from "../support/engine.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { BEE, idOf, QUEEN } from "../support/swarm.ts";
import { inStack, openUsers, UNTIL, type UserName, type Users } from "./users.ts";

let users: Users;
/** The names and ids of the objects of `zebra`, and its addresses. */
let markers: string[];
let zebraIds: string[];

const port = (publishedPort: number) =>
  ({ name: "", protocol: "tcp", targetPort: 80, publishedPort, publishMode: "ingress" }) as const;

/** Creates a stack with an object of each kind, and returns their ids. */
async function plant(stack: string, published: number): Promise<string[]> {
  const { control, store } = users.engine.swarm;
  const named = (name: string) => ({ name: `${stack}_${name}`, labels: inStack(stack) });
  const secret = await control.createSecret({ spec: { ...named("key"), data: "YQ==" } });
  const config = await control.createConfig({ spec: { ...named("conf"), data: "YQ==" } });
  const driver = { name: "overlay", options: {} } as const;
  const network = await control.createNetwork({
    spec: { ...named("net"), driver, internal: false, attachable: false, ingress: false },
  });
  const volume = `${stack}_data`;
  const mounts = [{ type: "volume", source: volume, target: "/d", readOnly: false }] as const;
  const route = { "waggle.route.0.host": `${stack}.test`, "waggle.route.0.port": "80" };
  const spec: ServiceSpec = serviceSpec(`${stack}_web`, {
    labels: { ...inStack(stack), ...route },
    task: {
      ...defaultTaskSpec({ image: `${stack}-image`, mounts }),
      networks: [{ networkId: network.id, aliases: [] }],
    },
    endpoint: { mode: "vip", ports: [port(published)] },
  });
  const service = await control.createService({ spec });
  await users.call("admin", "POST /services/create", {
    Name: `${stack}_job`,
    Labels: { ...inStack(stack), "waggle.schedule": "@daily" },
    Mode: { ReplicatedJob: {} },
    TaskTemplate: { ContainerSpec: { Image: "nginx" } },
  });
  const services = [{ ...toStackService(spec, () => `${stack}_net`), preStart: [] }];
  await control.deployStack({
    name: stack,
    spec: { services, networks: [], secrets: [], configs: [] },
  });
  await control.updateVariables({ stack, set: [{ name: "A", value: stack }], remove: [] });
  const [ingress] = store.view().listBy("network", "mode", "ingress");
  const address = ingress!.subnet.replace(/\d+\/\d+$/, String(published % 200));
  const own = { service: { name: spec.name, labels: spec.labels }, spec: spec.task };
  await addTasks(
    store,
    taskDraft(`${stack}run`, service.id, {
      ...own,
      nodeId: QUEEN,
      addresses: [{ networkId: ingress!.id, address }],
    }),
    taskDraft(`${stack}wait`, service.id, { ...own, slot: 2, nodeId: "", state: "pending" }),
  );
  await store.update((tx) => {
    const pin = { nodeId: BEE, sinceMs: 1, isCreated: true, owner: stack };
    tx.create<Volume>({ kind: "volume", id: volumeId(volume), name: volume, ...pin });
    const bee = tx.get("node", BEE)!;
    const { engine, conditions = [] } = bee.description!;
    const items = [volume, `${stack}_old`].map((name) => ({ name, identity: name, stack }));
    const description = {
      ...bee.description!,
      engine: { ...engine, volumes: { items: [...(engine.volumes?.items ?? []), ...items] } },
      conditions: [
        ...conditions,
        { kind: "network", subject: network.id, message: `${stack}_net fails` } as const,
      ],
    };
    tx.update({ ...bee, description });
  });
  return [
    service.id,
    network.id,
    secret.id,
    config.id,
    idOf(`${stack}run`),
    address,
    network.subnet,
  ];
}

beforeAll(async () => {
  const uses = [{ kind: "volume", name: "zebra_data", bytes: 1 }];
  users = await openUsers({
    disks: () => Promise.resolve({ disks: [], uses, warnings: ["zebra_data was not measured"] }),
    usage: (_node, { taskIds }) => Promise.reject(new Error(taskIds.join())),
    routeTraffic: () => Promise.resolve([]),
  });
  const planted = await plant("zebra", 8_077);
  await plant("shop", 8_088);
  markers = ["zebra", ...planted];
  zebraIds = planted.slice(0, 5);
});

afterAll(() => users.close());

const QUERY = `verbose=1&status=true&all=true&stdout=1&${UNTIL}`;
const namesOf = (stack: string): string[] =>
  ["", "_web", "_web.1", "_job", "_net", "_key", "_conf", "_data", "_old"].map(
    (end) => stack + end,
  );

function requestsFor(name: string, isWanted: (method: string) => boolean): string[] {
  return createSwarmRouter()
    .declared.filter(
      ({ method, path, access }) =>
        access !== "admin" && isWanted(method) && !path.endsWith("/archive"),
    )
    .map(({ method, path }) => `${method} ${path.replaceAll(/:\w+|\*/g, name)}?${QUERY}`);
}

/** The answers of all handlers that read, about the user's own objects and the shared ones. */
async function readEverything(user: UserName): Promise<string[]> {
  const names = [...namesOf("shop"), idOf("shopwait"), "ingress", BEE, QUEEN];
  const lists = ["/services", "/tasks", "/networks", "/secrets", "/configs"];
  const requests = new Set([
    ...names.flatMap((name) => requestsFor(name, (method) => method === "GET")),
    ...lists.flatMap((path) => [
      `GET ${path}?${filters({ name: ["z"] })}`,
      `GET ${path}?${filters({ id: zebraIds })}`,
      `GET ${path}?${filters({ label: ["com.docker.stack.namespace"] })}`,
    ]),
    `GET /tasks?${filters({ node: [QUEEN] })}`,
    `GET /tasks?${filters({ "desired-state": ["running"] })}`,
    `GET /events?${UNTIL}&${filters({ type: ["task"] })}`,
  ]);
  const answers = [JSON.stringify(await users.events(user))];
  for (const request of requests) {
    answers.push(`${request.split("?")[0]} ${(await users.call(user, request)).text}`);
  }
  return answers;
}

const marked = (answers: readonly string[]): string[] =>
  answers.filter((text) => markers.some((marker) => text.includes(marker)));

test("a reader of the whole swarm finds every marker", async () => {
  const text = (await readEverything("read")).join();
  expect(markers.filter((marker) => !text.includes(marker))).toEqual([]);
});

test.each(["previews", "readsShop"] as const)(
  "the user %s finds its stack, and nothing of the other",
  async (user) => {
    const answers = await readEverything(user);
    expect(marked(answers)).toEqual([]);
    for (const own of ["shop_web", "shop_job", "shop_key", "shop_conf", "shop_old", "shop.test"]) {
      expect(answers.join()).toContain(own);
    }
  },
);

test("objects of another stack get the same answers as missing ones", async () => {
  const missing = [
    ...namesOf("yaksy"),
    ...zebraIds.map((_id, at) => idOf(`none${at}`)),
    "nonexist",
  ];
  const hidden = [...namesOf("zebra"), ...zebraIds, zebraIds[0]!.slice(0, 8)];
  const answersFor = async (name: string): Promise<string[]> => {
    const answers = [];
    for (const request of requestsFor(name, (method) => method !== "HEAD")) {
      if (!request.includes(name)) continue;
      const { status, text } = await users.call(
        "deploy",
        request,
        request.startsWith("POST") ? {} : undefined,
      );
      answers.push(`${request} ${status} ${text}`.replaceAll(name, "NAME"));
    }
    return answers;
  };
  for (const [at, name] of hidden.entries()) {
    expect(await answersFor(name)).toEqual(await answersFor(missing[at]!));
  }
});

test("a refusal or a plan says what is taken, but not by whom", async () => {
  const spec = (more: object, Labels: object = {}) => ({
    Name: "shop_new",
    Labels: { ...inStack("shop"), ...Labels },
    TaskTemplate: { ContainerSpec: { Image: "nginx" } },
    ...more,
  });
  const create = async (body: object) =>
    (await users.call("deploy", "POST /services/create", body)).text;
  const onPort = await create(
    spec({ EndpointSpec: { Ports: [{ TargetPort: 1, PublishedPort: 8_077 }] } }),
  );
  expect(onPort).toContain("'8077' is already in use by service '<hidden>'");
  const onHost = await create(
    spec({}, { "waggle.route.0.host": "zebra.test", "waggle.route.0.port": "80" }),
  );
  expect(onHost).toContain("<hidden>");
  const wanted = serviceSpec("shop_new", {
    labels: inStack("shop"),
    task: defaultTaskSpec({ image: "nginx" }),
    endpoint: { mode: "vip", ports: [port(8_077)] },
  });
  const services = [{ ...toStackService(wanted, String), preStart: [] }];
  const plan = await users.engine.swarm.control
    .readAs({
      caller: { name: "ci", role: "deploy", stacks: ["shop"] },
      method: "planStack",
      request: { name: "shop", spec: { services, networks: [], secrets: [], configs: [] } },
    })
    .catch(String);
  expect(plan).toContain("<hidden>");
  expect(marked([onPort, onHost.replaceAll("zebra.test", ""), String(plan)])).toEqual([]);
});

test("pages are in order, and lists do not read the objects of a large other stack", async () => {
  const { store, control } = users.engine.swarm;
  const service = { name: "zebra_web", labels: inStack("zebra") };
  const many = Array.from({ length: 200 }, (_, at) =>
    taskDraft(`many${at}x`, zebraIds[0]!, { service, slot: at + 3 }),
  );
  const job = store.view().byName("service", "shop_job")!;
  await addTasks(store, ...many, taskDraft("shops", job.id, { service: job.spec }));
  const caller = { name: "ci", role: "deploy", stacks: ["sh*"] } as const;
  const listBy = vi.spyOn(
    Object.getPrototypeOf(store.view()) as ReturnType<typeof store.view>,
    "listBy",
  );
  const ids = async (request: object) =>
    ((await control.readAs({ caller, method: "listTasks", request })) as { id: string }[]).map(
      ({ id }) => id,
    );
  expect(await ids({ limit: 2 })).toEqual([idOf("shoprun"), idOf("shops")]);
  expect(await ids({ limit: 2, after: idOf("shops") })).toEqual([idOf("shopwait")]);
  expect(await ids({ desiredStates: ["running"] })).toHaveLength(3);
  expect(await ids({ nodeIds: [BEE] })).toEqual([idOf("shops")]);
  const read = listBy.mock.results.flatMap(({ value }) => [...(value as Iterable<object>)]);
  listBy.mockRestore();
  expect(marked([JSON.stringify(read)])).toEqual([]);
});
