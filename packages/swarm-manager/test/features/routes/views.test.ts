import { SERVE_ROUTES_LABEL } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { routeViews } from "../../../src/features/routes/views.ts";
import { scanServingNodes } from "../../../src/features/routes/serving-nodes.ts";
import { createPair, createSecret, routed, serving, startServing } from "./support.ts";

test("the list has the nodes' ports, the ready tasks and why a name has no certificate", async () => {
  const swarm = await startServing();
  for (const name of ["a", "b"]) {
    await swarm.connect(name, serving({ routePorts: { http: 80, https: 8443 } }));
  }
  await swarm.deploy(routed("web", { path: "/api" }, { host: "a.test", tls: "false" }));
  const problem = expect.stringContaining("No ACME authority is set") as string;
  expect(await swarm.api.listRoutes()).toMatchObject([
    { url: "http://a.test", readyTasks: 1, certificate: undefined, problems: [] },
    { url: "https://shop.example.com:8443/api", certificate: { source: "none", problem } },
  ]);
  expect(await swarm.explain("service")).toContain(
    "problem route: shop.example.com has no certificate yet. No ACME authority is set",
  );
});

test("explain names the nodes that do not serve a route", async () => {
  const swarm = await startServing();
  await swarm.deploy(routed("web", { tls: "false" }));
  const isClosed = async () => (await swarm.api.listRoutes())[0]?.isClosed;
  expect(await isClosed()).toBeUndefined();
  const conditions = [{ kind: "port", subject: "80/tcp", message: "in use" }] as const;
  await swarm.connect("b", serving({ address: "10.0.0.2:1", conditions }));
  const text = await swarm.explain("service");
  expect(text).toContain("The port for HTTP routes is not open on 1 node (b).\n- b: in use");
  expect(await isClosed()).toBe(true);

  for (const name of ["a", "b"]) {
    await swarm.updateNode(name, { labels: { [SERVE_ROUTES_LABEL]: "false" } });
  }
  expect((await swarm.api.listRoutes())[0]?.problems).toEqual(["No node serves routes."]);
});

test("an own certificate is a problem in its last 14 days", { tags: ["openssl"] }, async () => {
  const swarm = await startServing();
  await swarm.deploy(routed("web", (await createPair(swarm, "own", "shop.example.com")).keys));
  const view = swarm.store.view();
  const services = [...view.list("service")];
  const problemIn = async (days: number) => {
    const context = { view, nowMs: Date.now() + days * 86_400_000, pause: () => undefined };
    const [route] = await routeViews(context, services, await scanServingNodes(context));
    return route?.certificate?.problem;
  };
  expect(await problemIn(75)).toBeUndefined();
  expect(await problemIn(77)).toMatch(/secret own.crt, valid until .* does not renew it/);
  expect(await problemIn(91)).toContain("which expired at");
});

test(
  "a chain is a problem before its first certificate expires",
  { tags: ["openssl"] },
  async () => {
    const swarm = await startServing();
    const { keys, pem } = await createPair(swarm, "own", "shop.example.com");
    await createSecret(
      swarm,
      "chain",
      pem.chain + (await createPair(swarm, "ca", "ca", 9)).pem.chain,
    );
    await swarm.deploy(routed("web", { ...keys, certificate: "chain" }));
    const context = { view: swarm.store.view(), nowMs: Date.now(), pause: () => undefined };
    const [route] = await routeViews(
      context,
      [...context.view.list("service")],
      await scanServingNodes(context),
    );
    expect(route?.certificate?.problem).toContain("A CA certificate in its chain");
  },
);
