import { expect, test } from "vitest";
import { describeSite } from "../../../src/rules/routes/sites.ts";
import { UNUSED_FILE_AGE_MS } from "../../../src/features/stacks/limits.ts";
import { createHttpsReconciler } from "../../../src/features/https/reconciler.ts";
import { createControlApi } from "../../../src/index.ts";
import { silentLogger } from "../../../src/logger.ts";
import { startReconcilers } from "../../../src/loop/reconcilers.ts";
import { createIds } from "../../support/samples.ts";
import { FakeIssuer } from "../https/fake-issuer.ts";
import { DIRECTORY } from "../https/world.ts";
import { after, file, service, stack, StagedStack } from "../stacks/staged-stack.ts";
import { HTPASSWD, routeLabels, serving } from "./support.ts";

async function start() {
  const run = await StagedStack.start();
  for (const name of ["a", "b", "c"]) await run.swarm.connect(name, serving());
  const routes = () => describeSite(run.swarm.store.view(), "shop.example.com")?.routes ?? [];
  return { run, routes };
}

const routed = (name: string, version: string, ...routes: Record<string, string>[]) =>
  service(name, version, { labels: routeLabels(...routes) });

test("the plan shows routes, and a new password restarts nothing and can be rolled back", async () => {
  const { run, routes } = await start();
  const spec = (text: string, more: Record<string, string>) =>
    stack([routed("web", "1", { password: "users" }, more)], { secrets: [file("users", text)] });
  const first = spec(HTPASSWD, { path: "/old" });
  expect(await run.plan(first)).toContain(
    "create service web; route shop.example.com; route shop.example.com/old",
  );
  await run.deploy(first);
  expect(await run.plan(first)).toEqual([]);
  const second = spec(HTPASSWD.replace("ann", "bob"), { path: "/new" });
  expect(await run.plan(second)).toEqual([
    "update secret users",
    "update service web; route shop.example.com: password changes; route shop.example.com/old removed; route shop.example.com/new added",
  ]);
  expect(await run.hazards(second)).toEqual([
    expect.stringContaining("route-opened: shop.example.com/new loses its password"),
  ]);
  const accepting = { accept: ["route-opened"] };
  await run.deploy(second, accepting);
  expect(routes()[0]?.htpasswd).toMatch(/^bob:/);
  await run.pass(UNUSED_FILE_AGE_MS + 10_000);
  await run.deploy(undefined, accepting);
  expect(routes()).toMatchObject([{ htpasswd: HTPASSWD }, { path: "/old" }]);
  expect(run.created).toEqual(["web:1"]);
});

test("a renamed service gets its route when it is ready", async () => {
  const { run, routes } = await start();
  await run.deploy(stack([routed("web", "1", {})]));
  const before = run.service("web")?.id;
  await run.submit(stack([routed("front", "slow", {})]));
  await run.pass(5_000);
  expect([run.names("service"), routes()[0]?.serviceId]).toEqual([["front", "web"], before]);
  expect((await run.deploy(stack([routed("front", "1", {})]), { force: true })).at(-1)).toBe(
    "3 deployed",
  );
  expect(routes()).toMatchObject([{ serviceId: run.service("front")?.id }]);
});

test("services change the TLS of their name together, but not apart", async () => {
  const { run, routes } = await start();
  const spec = (ofWeb: string, ofApi: string) =>
    stack([routed("web", "1", { tls: ofWeb }), routed("api", "1", { path: "/api", tls: ofApi })]);
  await run.deploy(spec("false", "false"));
  await expect(run.submit(spec("true", "false"))).rejects.toThrow("need the same tls");
  await run.deploy(spec("true", "true"));
  expect(routes().map(({ tls }) => tls)).toEqual([true, true]);
  await expect(run.submit(stack([routed("other", "1", {})]), { name: "other" })).rejects.toThrow(
    "service other: service web already has the route",
  );
});

test("a failed deployment returns to its routes", async () => {
  const { run, routes } = await start();
  await run.deploy(stack([routed("web", "1", {})]));
  expect((await run.deploy(stack([routed("web", "crash", { path: "/new" })]))).at(-1)).toBe(
    "3 deployed as 1",
  );
  expect(routes()).toMatchObject([{ path: "/" }]);
});

const proxy = (publishMode: "ingress" | "host", published = [80, 443]) => {
  const port = { name: "", protocol: "tcp", targetPort: 80, publishMode } as const;
  const ports = published.map((publishedPort) => ({ ...port, publishedPort }));
  return service("proxy", "1", { endpoint: { mode: "vip", ports } });
};

const portProblemsOf = async ({ swarm }: StagedStack) =>
  (await swarm.api.listRoutes()).flatMap(({ problems }) => problems).join();

test.for([
  ["ingress", []],
  ["ingress", [proxy("ingress", [8080])]],
  ["host", []],
] as const)("a proxy that gives up its ports is no conflict: %#", async ([mode, rest]) => {
  const { run } = await start();
  await run.deploy(stack([proxy(mode)]));
  const conditions = [{ kind: "port", subject: "443/tcp", message: "in use" }] as const;
  if (mode === "host") await run.swarm.connect("a", serving({ conditions, address: "10.0.0.7:1" }));
  const waiting = rest.map((each) => ({ ...each, ...after("web", "healthy") }));
  await run.submit(stack([routed("web", "slow", {}), ...waiting]));
  await run.pass(5_000);
  expect(await run.swarm.api.listRoutes()).toMatchObject([{ isClosed: true, problems: [] }]);
});

test("a deployment ends when the proxy has stopped, and then reports a port that stays taken", async () => {
  const { run } = await start();
  await run.deploy(stack([proxy("host")]));
  const conditions = [{ kind: "port", subject: "80/tcp", message: "in use" }] as const;
  await run.swarm.connect("a", serving({ conditions, address: "10.0.0.7:1" }));
  run.swarm.stops = false;
  await run.submit(stack([routed("web", "1", {})]));
  await run.pass(30_000);
  expect([run.names("service"), run.latest?.state]).toEqual([["web"], "deploying"]);
  expect(await portProblemsOf(run)).toBe("");
  run.swarm.stops = true;
  await run.pass(2_000);
  expect(run.latest?.state).toBe("deployed");
  expect(await portProblemsOf(run)).toContain("a: in use");
});

test("a proxy that keeps one of the ports is a conflict during the deployment too", async () => {
  const { run } = await start();
  await run.deploy(stack([proxy("ingress")]));
  await run.submit(stack([proxy("ingress", [443]), routed("web", "slow", {})]));
  await run.pass(5_000);
  expect(await portProblemsOf(run)).toMatch(/^The port for HTTPS .* proxy publishes port 443/);
});

test("the certificate is ordered only when the proxy is gone", async () => {
  const { run } = await start();
  const { store, clock } = run.swarm;
  const issuer = new FakeIssuer(clock, () => clock.now());
  const context = {
    store,
    clock,
    issuer,
    systemClock: clock,
    newId: createIds(),
    logger: silentLogger,
  };
  const api = createControlApi({
    ...context,
    barrier: () => Promise.resolve(),
    managers: () => new Map(),
    membership: { canRemoveManager: () => true },
  });
  await api.setAcmeAuthority({ directoryUrl: DIRECTORY, acceptsTerms: true });
  startReconcilers([createHttpsReconciler(context)!], context);
  await run.deploy(stack([proxy("ingress")]));
  run.swarm.stops = false;
  await run.submit(stack([routed("web", "1", {})]));
  await run.pass(30_000);
  expect(await api.listRoutes()).toMatchObject([
    { certificate: { source: "swarm", isAwaited: true } },
  ]);
  run.swarm.stops = true;
  await run.pass(60_000);
  expect(await api.listRoutes()).toMatchObject([{ certificate: { source: "acme" } }]);
});
