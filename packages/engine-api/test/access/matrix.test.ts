import { defaultTaskSpec, ROLES } from "@waggle/swarm-state";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createSwarmRouter } from "../../src/handlers/all-handlers.ts";
import { addTasks, serviceSpec, taskDraft } from "../support/samples.ts";
import { idOf } from "../support/swarm.ts";
import { inStack, openUsers, UNTIL, type Users } from "./users.ts";

const { declared } = createSwarmRouter();
const requestOf = ({ method, path }: (typeof declared)[number]): string => `${method} ${path}`;
const withAccess = (access: string): string[] =>
  declared
    .filter((handler) => handler.access === access)
    .map(requestOf)
    .sort();

const SERVICE = {
  Name: "shop_web",
  Labels: inStack("shop"),
  TaskTemplate: { ContainerSpec: { Image: "nginx" } },
};
const FILE = { Name: "shop_file", Labels: inStack("shop"), Data: btoa("x") };
const STACK = { Spec: { Name: "shop", Services: [{ Spec: SERVICE }] } };
const TASK = idOf("task");

/**
 * For each handler of the role `deploy`, a request about stack `shop`. `null`: it concerns no
 * stack, and has its own test.
 */
const ABOUT_SHOP: Readonly<Record<string, readonly [path: string, body?: object] | null>> = {
  "POST /services/create": ["/services/create", { ...SERVICE, Name: "shop_new" }],
  "POST /services/:id/update": ["/services/shop_web/update?version=VERSION", SERVICE],
  "DELETE /services/:id": ["/services/shop_web"],
  "GET /services/:id/logs": ["/services/shop_web/logs?stdout=1"],
  "GET /stacks/:id/logs": ["/stacks/shop/logs?stdout=1"],
  "GET /swarm/logs": ["/swarm/logs?stack=shop"],
  "GET /tasks/:id/logs": [`/tasks/${TASK}/logs?stdout=1`],
  "POST /jobs/:id/run": ["/jobs/shop_web/run"],
  "POST /one-offs": ["/one-offs", { Service: "shop_web" }],
  "POST /one-offs/:id/renew": ["/one-offs/ONE_OFF/renew"],
  "DELETE /one-offs/:id": ["/one-offs/ONE_OFF"],
  "POST /tasks/:id/attach": [`/tasks/${TASK}/attach`],
  "POST /tasks/:id/port-forward": [`/tasks/${TASK}/port-forward?port=80`],
  "POST /swarm/plan": ["/swarm/plan", { Action: "restart", Service: "shop_web" }],
  "POST /networks/create": [
    "/networks/create",
    { Name: "shop_new", Driver: "overlay", Labels: inStack("shop") },
  ],
  "DELETE /networks/*": ["/networks/shop_net"],
  "POST /secrets/create": ["/secrets/create", { ...FILE, Name: "shop_new" }],
  "POST /secrets/:id/update": ["/secrets/shop_file/update?version=1", FILE],
  "DELETE /secrets/:id": ["/secrets/shop_file"],
  "POST /configs/create": ["/configs/create", { ...FILE, Name: "shop_new" }],
  "POST /configs/:id/update": ["/configs/shop_file/update?version=1", FILE],
  "DELETE /configs/:id": ["/configs/shop_file"],
  "GET /stacks/:id/variables": ["/stacks/shop/variables"],
  "GET /stacks/:id/variables/values": ["/stacks/shop/variables/values"],
  "POST /stacks/:id/variables": ["/stacks/shop/variables", { Set: [{ Name: "A", Value: "1" }] }],
  "POST /stacks/:id/plan": ["/stacks/shop/plan", STACK],
  "POST /stacks/:id/deploy": ["/stacks/shop/deploy", STACK],
  "POST /swarm/volumes/:name/import": ["/swarm/volumes/shop_data/import"],
  "DELETE /stacks/:id": ["/stacks/shop"],
  "POST /containers/:id/exec": [`/containers/${TASK.slice(0, 12)}/exec`, { Cmd: ["sh"] }],
  "HEAD /containers/:id/archive": ["/containers/shop_web.1/archive?path=/"],
  "GET /containers/:id/archive": ["/containers/shop_web.1/archive?path=/"],
  "PUT /containers/:id/archive": ["/containers/shop_web.1/archive?path=/"],
  // It needs nodes with data. The simulation of restores tests the role for both volumes.
  "POST /swarm/volumes/:name/restore": null,
  // The manager's tests of patterns show which volumes the role may delete.
  "POST /swarm/volumes/:name/remove": null,
  "GET /containers/:id/json": null,
  "POST /exec/:id/start": null,
  "POST /exec/:id/resize": null,
  "GET /exec/:id/json": null,
  "GET /distribution/*": null,
  "POST /blobs/missing": null,
  "POST /blobs/pieces": null,
  "POST /blobs/layers": null,
  "PUT /blobs/:digest": null,
  "PUT /blobs/:digest/packed": null,
  "PUT /artifacts/:digest": null,
  "POST /artifacts/:digest/keep": null,
};

let users: Users;
let version: number;
let oneOffId: string;
let changes = 0;

beforeAll(async () => {
  users = await openUsers();
  const { control, store } = users.engine.swarm;
  const spec = serviceSpec("shop_web", {
    labels: inStack("shop"),
    task: defaultTaskSpec({ image: "nginx" }),
  });
  const service = await control.createService({ spec });
  ({ version } = service);
  await addTasks(
    store,
    taskDraft("task", service.id, {
      service: { name: spec.name, labels: spec.labels },
      spec: spec.task,
    }),
  );
  for (const kind of ["secrets", "configs"]) {
    await users.call("admin", `POST /${kind}/create`, FILE);
  }
  await users.call("admin", "POST /networks/create", {
    Name: "shop_net",
    Driver: "overlay",
    Labels: inStack("shop"),
  });
  const { text } = await users.call("deploy", "POST /one-offs", { Service: "shop_web" });
  oneOffId = (JSON.parse(text) as { ID: string }).ID;
  store.subscribe((event) => void (changes += event.changes.length));
});

afterAll(() => users.close());

test("each handler declares a role, and the role read has only these", () => {
  for (const { access } of declared) expect(ROLES).toContain(access);
  expect(withAccess("deploy")).toEqual(Object.keys(ABOUT_SHOP).sort());
  expect(withAccess("read")).toMatchInlineSnapshot(`
    [
      "GET /_ping",
      "GET /acme",
      "GET /certificates",
      "GET /certificates/root",
      "GET /configs",
      "GET /configs/:id",
      "GET /disks",
      "GET /events",
      "GET /info",
      "GET /jobs",
      "GET /jobs/:id/runs",
      "GET /networks",
      "GET /networks/",
      "GET /networks/*",
      "GET /nodes",
      "GET /nodes/:id",
      "GET /nodes/:id/explain",
      "GET /routes",
      "GET /routes/traffic",
      "GET /secrets",
      "GET /secrets/:id",
      "GET /services",
      "GET /services/:id",
      "GET /services/:id/explain",
      "GET /stacks",
      "GET /stacks/:id",
      "GET /stacks/:id/explain",
      "GET /stacks/:id/history",
      "GET /swarm",
      "GET /swarm/dashboard",
      "GET /swarm/gossip",
      "GET /swarm/load",
      "GET /swarm/managers",
      "GET /swarm/offsite",
      "GET /swarm/status",
      "GET /swarm/volumes",
      "GET /swarm/volumes/:name",
      "GET /swarm/volumes/:name/history",
      "GET /tasks",
      "GET /tasks/:id",
      "GET /tasks/:id/explain",
      "GET /usage",
      "GET /version",
      "GET /whoami",
      "HEAD /_ping",
    ]
  `);
});

test("no handler of the role deploy reaches another stack", async () => {
  for (const [handler, about] of Object.entries(ABOUT_SHOP)) {
    if (about === null) continue;
    const path = about[0].replace("VERSION", String(version)).replace("ONE_OFF", oneOffId);
    const request = `${handler.split(" ")[0]} ${path}`;
    const { status, text } = await users.call("other", request, about[1]);
    // Only a request that names the stack itself is refused. Its objects do not exist for the user.
    expect([403, 404], `${request} ${text}`).toContain(status);
    if (handler.startsWith("HEAD")) continue;
    expect(text, request).toMatch(
      status === 403
        ? /user bloggers may not .+\. Nothing changed\. .*administrator/
        : /not found|No such|no running task/,
    );
  }
  expect(changes).toBe(0);
});

test("only administrators replace a volume", async () => {
  const { status, text } = await users.call(
    "deploy",
    "POST /swarm/volumes/shop_data/import?replace=true",
  );
  expect([status, text]).toEqual([403, expect.stringContaining("may not replace a volume")]);
});

test("only administrators reach the Docker Engine", async () => {
  users.docker.heard.length = 0;
  const events = `GET /events?filters=${encodeURIComponent('{"type":["container"]}')}`;
  const requests = [
    "GET /containers/json",
    "GET /images/json",
    "GET /volumes",
    "POST /containers/c/start",
    "POST /containers/create",
    "POST /networks/create",
    "POST /exec/e/start",
    "POST /build",
    events,
  ];
  for (const request of requests) {
    expect((await users.call("deploy", request)).status, request).toBe(403);
  }
  expect((await users.call("deploy", "POST /build")).text).toContain("on a machine with Docker");
  expect((await users.call("deploy", "POST /containers/local/exec", { Cmd: ["sh"] })).status).toBe(
    404,
  );
  expect(users.docker.heard).toEqual([]);
});

test("the role deploy looks up images with the Engine, but reaches no other path", async () => {
  users.docker.heard.length = 0;
  for (const name of [
    "..%2Fcontainers",
    "a%2F..%2F..%2Fimages",
    "a%3Fb",
    "a%252F",
    "a.test:5000/db:17",
  ]) {
    await users.call("deploy", `GET /distribution/${name}/json?all=1`);
  }
  expect(users.docker.heard).toEqual(["GET /distribution/a.test:5000/db:17/json "]);
});

test("the role deploy learns that a registry has no address, but not from which resolver", async () => {
  const { answer } = users.docker;
  const message = "dial tcp: lookup a.test on 192.0.2.1:53: server misbehaving";
  users.docker.answer = (_, response) => response.writeHead(500).end(JSON.stringify({ message }));
  const { json } = await users.call("deploy", "GET /distribution/a.test/db/json");
  users.docker.answer = answer;
  expect(json).toEqual({ message: "no route leads to the registry" });
});

test("a command belongs to its user, and is not privileged", async () => {
  const create = (Privileged: boolean) =>
    users.call("deploy", "POST /containers/shop_web.1/exec", { Cmd: ["sh"], Privileged });
  expect((await create(true)).status).toBe(403);
  const { Id } = (await create(false)).json as { Id: string };
  for (const request of [
    `POST /exec/${Id}/start`,
    `POST /exec/${Id}/resize?h=1&w=1`,
    `GET /exec/${Id}/json`,
  ]) {
    expect((await users.call("other", request)).status).toBe(403);
  }
  expect((await users.call("deploy", `GET /exec/${Id}/json`)).status).toBe(200);
});

test("a user cannot end the access of all users", async () => {
  const request = "POST /swarm/update?version=1&rotateCompromisedRoot=true";
  const { status, text } = await users.call("admin", request, {});
  expect(text).toContain("Run the command on a manager");
  expect(status).toBe(409);
});

// Last, because the administrator's requests change the swarm.
test.each(ROLES)("the role %s is refused exactly the handlers of higher roles", async (role) => {
  users.docker.heard.length = 0;
  for (const handler of declared) {
    const request = `${requestOf(handler).replaceAll(/:\w+|\*/g, "none")}?${handler.path === "/events" ? UNTIL : ""}`;
    const { status, text } = await users.call(role, request);
    const isRefused =
      status === 403 && (text === "" || text.includes(`may not use ${requestOf(handler)}.`));
    expect(isRefused, request).toBe(ROLES.indexOf(role) < ROLES.indexOf(handler.access));
  }
  if (role !== "admin") expect(changes).toBe(0);
  if (role === "deploy") expect(users.docker.heard).toEqual(["GET /distribution/none/json "]);
  else expect(users.docker.heard.length > 0).toBe(role === "admin");
});
