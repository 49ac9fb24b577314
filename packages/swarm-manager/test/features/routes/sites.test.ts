import { decodeDispatcherMessage } from "@waggle/swarm-state";
import { SERVE_ROUTES_LABEL } from "@waggle/swarm-state/internal";
import type { Certificate, Issuers, Site } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { describeSite } from "../../../src/rules/routes/sites.ts";
import { AssignmentSource } from "../../../src/dispatcher/assignments.ts";
import { framesOf } from "../../../src/dispatcher/frames.ts";
import { ownCertificateOf } from "../../../src/internal.ts";
import { follow, ModelAgent } from "../../support/model-agent.ts";
import { idOf } from "../../support/samples.ts";
import {
  createPair,
  createSecret,
  HTPASSWD,
  routed,
  serving,
  startServing,
  trust,
} from "./support.ts";

const HOST = "shop.example.com";

async function start() {
  const swarm = await startServing();
  await swarm.join("old", serving({ routePorts: undefined }));
  const source = new AssignmentSource(() => swarm.store.view());
  follow(swarm.store, source);
  const [a, b, old] = ["a", "b", "old"].map((name) => new ModelAgent(source, idOf(name)));
  for (const agent of [a, b, old]) agent!.read();
  const issue = (name: string, chain: string) =>
    swarm.store.update((tx) => {
      const times = { notBeforeMs: 0, notAfterMs: 1, renewAtMs: 1, orderedAtMs: 0 };
      const issued = { ...times, chain, key: "key", issuerName: "", serial: "" };
      tx.create<Certificate>({
        kind: "certificate",
        id: idOf(chain),
        name,
        issued,
        failures: 0,
        nextAttemptMs: 0,
      });
    });
  return { swarm, issue, a: a!, b: b!, old: old! };
}

function sitesOf(agent: ModelAgent): Site[] {
  agent.read();
  return [...agent.dependencies.values()].filter((item) => item.kind === "site");
}

test("only serving nodes get a site, with its password, key and thumbprint", async () => {
  const { swarm, issue, a, b, old } = await start();
  await createSecret(swarm, "users", HTPASSWD);
  const serviceId = await swarm.deploy(routed("web", { password: "users" }));
  await issue(HOST, "chain");
  const acme = { directoryUrl: "", url: "", key: "account", thumbprint: "print", ordersUntilMs: 0 };
  await swarm.store.update((tx) =>
    tx.create<Issuers>({ kind: "issuers", id: idOf("issuers"), acme }),
  );
  const site = {
    kind: "site",
    id: HOST,
    routes: [{ serviceId, path: "/", port: 3000, tls: true, htpasswd: HTPASSWD, holdMs: 30_000 }],
    certificate: { chain: "chain", key: "key" },
    isIssued: true,
    thumbprint: "print",
  };
  expect([a, b, old].map(sitesOf)).toEqual([[site], [site], []]);

  await swarm.updateNode("b", { labels: { [SERVE_ROUTES_LABEL]: "false" } });
  expect(sitesOf(b)).toEqual([]);
  b.reconnect();
  a.reconnect();
  expect([a, b].map(sitesOf)).toEqual([[site], []]);
  expect(b.dependencies.get(`endpoint/${serviceId}`)).toMatchObject({ routedPorts: [3000] });

  await swarm.api.removeService({ id: serviceId });
  expect(sitesOf(a)).toEqual([]);
});

test("a route holds requests for its own time or a default, and only while a task is wanted", async () => {
  const { swarm, a } = await start();
  const holds = () => sitesOf(a).flatMap(({ routes }) => routes.map(({ holdMs }) => holdMs));
  const spec = routed("web", {}, { path: "/api", hold: "2m" });
  await swarm.deploy(spec);
  expect(holds()).toEqual([30_000, 120_000]);
  await swarm.deploy({ ...spec, mode: { type: "replicated", replicas: 0 } });
  expect(holds()).toEqual([0, 0]);
  await swarm.deploy(spec);
  expect(holds()).toEqual([30_000, 120_000]);
  const container = { ...spec.task.container, stopGracePeriodMs: 60_000 };
  await swarm.deploy({ ...spec, task: { ...spec.task, container } });
  expect(holds()).toEqual([80_000, 120_000]);
});

test("a route goes on holding requests between the two writes of a volume's move", async () => {
  const { swarm } = await start();
  const serviceId = await swarm.deploy(routed("web", {}));
  let hold;
  await swarm.store.update((tx) => {
    for (const task of [...tx.tasksOfService(serviceId)]) {
      tx.update({ ...task, desiredState: "shutdown", stopCause: "volume" });
    }
    hold = describeSite(tx, HOST)?.routes[0]?.holdMs;
  });
  expect(hold).toBe(30_000);
});

test("of 1,000 names, a change sends only its own, as one object for all nodes", async () => {
  const { swarm, issue, a, b } = await start();
  const routes = Array.from({ length: 1_000 }, (_, at) => ({ host: `n${at}.example.com` }));
  await swarm.deploy(routed("web", ...routes));
  const decoded = a
    .read()
    .flatMap((message) => Array.from(framesOf(message), decodeDispatcherMessage));
  expect(JSON.stringify(decoded).match(/"kind":"site"/g)).toHaveLength(1_000);
  b.read();
  const sent = (agent: ModelAgent) => agent.read().flatMap(({ dependencies = [] }) => dependencies);

  await issue("n7.example.com", "chain");
  const [ofA, ofB] = [sent(a), sent(b)];
  expect(ofA).toMatchObject([{ id: "n7.example.com" }]);
  expect(ofA[0]).toBe(ofB[0]);
  await swarm.deploy(routed("web", ...routes, { host: "n8.example.com", path: "/api" }));
  expect(sent(a)).toMatchObject([{ id: "n8.example.com" }]);
});

test("a name has the newest of its own certificates", { tags: ["openssl"] }, async () => {
  const { swarm, issue, a } = await start();
  await issue(HOST, "automatic");
  const first = await createPair(swarm, "first", HOST);
  await swarm.deploy(routed("web", first.keys));
  expect(sitesOf(a)[0]?.certificate).toEqual(first.pem);
  const second = await createPair(swarm, "second", HOST);
  await swarm.deploy(routed("api", { ...second.keys, path: "/api" }));
  expect(sitesOf(a)[0]?.certificate).toEqual(second.pem);
  expect(ownCertificateOf(swarm.store.view(), HOST)?.secretName).toBe("second.crt");
});

test("challenges belong to the service unless the swarm orders the name's certificate", async () => {
  const { swarm, a } = await start();
  const passing = () => sitesOf(a).flatMap((site) => (site.passesChallenges ? [site.id] : []));
  const others = [{ host: "shop.localhost" }, { host: "mail.example.com", tls: "false" }];
  await swarm.deploy(routed("web", {}, ...others));
  expect(passing().sort()).toEqual(["mail.example.com", "shop.localhost"]);
  await swarm.deploy(routed("web", { tls: "false" }, { host: "mail.example.com" }));
  expect(passing()).toEqual([HOST]);
});

test("each site gets the trusted proxies, and a node learns that it is drained", async () => {
  const { swarm, a } = await start();
  await swarm.deploy(routed("web", {}, { host: "other.test" }));
  a.read();
  await trust(swarm, ["10.1.0.1"]);
  expect(sitesOf(a).map(({ proxies }) => proxies?.subnets.join())).toEqual([
    "10.1.0.1",
    "10.1.0.1",
  ]);
  await swarm.updateNode("a", { availability: "drain" });
  expect(sitesOf(a)).toHaveLength(2);
  expect(a.dependencies.get(`member/${idOf("a")}`)).toMatchObject({ isDrained: true });
});
