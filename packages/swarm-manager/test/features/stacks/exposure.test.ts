import type { PortConfig } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { HTPASSWD, routeLabels, serving } from "../routes/support.ts";
import { file, service, stack, StagedStack } from "./staged-stack.ts";

type Wanted = ReturnType<typeof service>;

const routed = (name: string, ...routes: Record<string, string>[]) =>
  service(name, "1", {
    labels: routeLabels(...routes.map((keys) => ({ host: "a.test", ...keys }))),
  });
const web = (...routes: Record<string, string>[]) => routed("web", ...routes);
const PORT = {
  name: "",
  protocol: "tcp",
  publishedPort: 5432,
  targetPort: 5432,
  publishMode: "host",
} as const;
const db = (port: Partial<PortConfig>, name = "db") =>
  service(name, "1", {
    container: { image: "db" },
    endpoint: { mode: "vip", ports: [{ ...PORT, ...port }] },
  });
const onHost = service("db", "1", { container: { image: "db", engineNetwork: "host" } });
const specOf = (services: Wanted[]) => stack(services, { secrets: [file("staff", HTPASSWD)] });

const locked = { password: "staff" };
const admin = { ...locked, path: "/admin" };
const office = { allow: "10.0.0.0/8" };
const plain = { tls: "false" };
const wildcard = { ...plain, host: "*.test" };
const local = { address: "127.0.0.1" };

async function hazardsOf(before: Wanted[], after: Wanted[]): Promise<string[]> {
  const run = await StagedStack.start();
  await run.submit(specOf(before));
  await run.pass(1_000);
  return run.hazards(specOf(after));
}

test.each([
  ["a.test loses its password", [web(locked)], [web({})]],
  ["a.test loses its password", [web(locked), routed("api")], [web(), routed("api", {})]],
  ["open to everyone, through the route a.test", [web({}, admin)], [web({})]],
  ["a.test/api loses its password", [web(locked)], [web(locked, { path: "/api" })]],
  ["through the route *.test", [web(wildcard, { ...plain, ...locked })], [web(wildcard)]],
  [
    "a password, but the new route b.test has none",
    [web(locked)],
    [routed("new", { host: "b.test" })],
  ],
  ["loses its allow list. It would be open to everyone.", [web(office)], [web({})]],
  ["loses its password and its allow list", [web({ ...locked, ...office })], [web({})]],
  ["allow list. It would be open to everyone who has the password", [web(office)], [web(locked)]],
  ["an allow list, but the new route b.test has none", [web(office)], [web({ host: "b.test" })]],
  ["tls-lost: a.test loses TLS", [web({})], [routed("new", plain)]],
  ["TLS, but the new route b.test has none", [web({})], [web({ ...plain, host: "b.test" })]],
  ["of db loses its bind to loopback", [db(local)], [db({ address: "0.0.0.0" })]],
  ["of new loses its bind", [db({ address: "::1" })], [db({ publishedPort: 6000 }, "new")]],
  ["of api loses its bind", [db(local), service("api")], [service("db"), db({}, "api")]],
  ["port-opened: db moves to the host's network", [db(local)], [onHost]],
])("a hazard: %s", async (text, before, after) => {
  expect(await hazardsOf(before, after)).toEqual([expect.stringContaining(text)]);
});

test.each([
  ["more protection", [web(plain), db({})], [web(locked), db(local)]],
  ["renamed services", [web(locked), db(local)], [routed("front", locked), db(local, "rows")]],
  ["closed addresses", [web(admin, { path: "/ad" }), db(local)], [web({ path: "/ad" })]],
  ["a path under another password", [web(locked, admin)], [web(locked)]],
  ["a redirect", [web(locked)], [web({ redirect: "b.test" })]],
])("no hazard: %s", async (_name, before, after) => {
  expect(await hazardsOf(before, after)).toEqual([]);
});

test("a rollback has these hazards too", async () => {
  const run = await StagedStack.start();
  await run.swarm.connect("a", serving());
  for (const keys of [{}, locked]) await run.deploy(specOf([web(keys)]));
  expect((await run.hazards()).join()).toContain("route-opened: a.test loses its password");
});
