// The ways to a task besides its routes: published ports, and the ingress network.
import { type PortConfig, type ServiceSpec, STATE_VERSION } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { describeObject } from "../../../src/dispatcher/networks/describe.ts";
import { bypassesOf } from "../../../src/rules/routes/bypasses.ts";
import { replicas, service, stack, StagedStack } from "../stacks/staged-stack.ts";
import { routed, routeLabels, serving, startServing } from "./support.ts";

const OFFICE = { allow: "192.0.2.0/24" };
const ALLOWED = { "waggle.unprotected-ports": "22, 3000" };

function endpointOf(more: Partial<PortConfig> = {}): ServiceSpec["endpoint"] {
  const port = { name: "", protocol: "tcp", publishMode: "ingress" } as const;
  return { mode: "vip", ports: [{ ...port, publishedPort: 8080, targetPort: 3000, ...more }] };
}

function publishing(route: Record<string, string>, port?: Partial<PortConfig>): ServiceSpec {
  return { ...routed("web", route), endpoint: endpointOf(port) };
}

async function start(): Promise<StagedStack> {
  const run = await StagedStack.start();
  for (const name of ["a", "b", "c"]) await run.swarm.connect(name, serving());
  return run;
}

describe("a published port beside a protected route", () => {
  test.each<[Record<string, string>, Partial<PortConfig>, string?]>([
    [{ password: "a", path: "/b" }, {}, "8080:3000 would bypass the password of the route"],
    [OFFICE, { publishedPort: 0 }, "3000 would bypass the allow list"],
    [OFFICE, { publishMode: "host", address: "10.0.0.5" }, "8080:3000"],
    [OFFICE, { publishMode: "host", address: "127.0.0.1" }],
    [OFFICE, { protocol: "udp" }],
    [OFFICE, { targetPort: 22 }],
    [{}, {}],
  ])("with the route %j and the port %j", (route, port, text) => {
    expect(bypassesOf(publishing(route, port))).toMatchObject(
      text === undefined ? [] : [{ text: expect.stringContaining(text) as string }],
    );
  });

  test("is refused whichever comes first, unless a label allows it", async () => {
    const swarm = await startServing();
    const both = publishing(OFFICE);
    const refusal = "add the service label waggle.unprotected-ports=3000. Nothing was changed.";
    await expect(swarm.deploy(both)).rejects.toThrow(refusal);
    for (const first of [publishing({}), routed("web", OFFICE)]) {
      await swarm.deploy(first);
      await expect(swarm.deploy(both)).rejects.toThrow(refusal);
    }
    await swarm.deploy({ ...both, labels: { ...both.labels, ...ALLOWED } });
    await expect(swarm.deploy(both)).rejects.toThrow(refusal);
  });

  test("of an earlier release stays until the next deployment", async () => {
    const run = await start();
    const labels = routeLabels(OFFICE);
    const web = (more = {}) =>
      stack([service("web", "1", { labels: { ...labels, ...more }, endpoint: endpointOf() })]);
    await run.deploy(web(ALLOWED));
    const { spec } = run.service("web")!;
    const old = { ...spec, labels: { ...spec.labels, "waggle.unprotected-ports": "" } };
    await run.swarm.store.update((tx) => tx.update({ ...run.service("web")!, spec: old }));
    await run.swarm.deploy({ ...old, ...replicas(2) });
    await expect(run.plan(web())).rejects.toThrow("service web: published port 8080:3000");
    await expect(run.submit(web())).rejects.toThrow("would bypass the allow list");
  });
});

test("a service of an earlier release is isolated by its next deployment, in place", async () => {
  const run = await start();
  const { store } = run.swarm;
  const setVersion = (stateVersion: number) =>
    store.update((tx) => tx.update({ ...clusterOf(tx)!, stateVersion }));
  const sent = (name: string) => describeObject(store.view(), run.service(name));
  const shop = stack([service("web", "1", { labels: routeLabels({}) }), service("db")]);
  await setVersion(21);
  await run.deploy(shop);
  expect(await run.plan(shop)).toEqual([]);

  await setVersion(STATE_VERSION);
  const { spec } = run.service("web")!;
  for (const count of [0, 1]) await run.swarm.deploy({ ...spec, ...replicas(count) });
  await run.swarm.deploy(routed("new", { host: "new.example.com" }));
  await run.pass(10_000);
  expect(sent("new")).toHaveProperty("isIsolated", true);
  expect(sent("web")).not.toHaveProperty("isIsolated");

  const created = [...run.created];
  expect(await run.plan(shop)).toEqual([
    "update service web; cut off from services with which it shares only the ingress network",
  ]);
  await run.deploy(shop);
  expect(sent("web")).toHaveProperty("isIsolated", true);
  expect([run.created, await run.plan(shop)]).toEqual([created, []]);
});
