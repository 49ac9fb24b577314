import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { Site } from "@waggle/swarm-state";
import { lockRoute } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { member, openRelayState, relayed, service } from "./samples.ts";

const WEB = { ...service("web"), ports: [], routedPorts: [3000] };
const MEMBERS = [member("n1", "n1"), member("t1", "n1"), member("t2", "n2")];

function site(id: string, tls: boolean): Site {
  const routes = [{ serviceId: "web", path: "/", port: 3000, tls }];
  return {
    kind: "site",
    id,
    routes,
    thumbprint: "print",
    passesChallenges: !tls,
    certificate: tls ? { chain: "c", key: "k" } : undefined,
  };
}

function open() {
  const { state, update } = openRelayState({ hasOverlay: true, localPortOf: () => undefined });
  return (fields: Partial<NetworkUpdate>) => {
    update(fields);
    return state.take();
  };
}

test("ports and pools exist only while a route needs them", () => {
  const apply = open();
  expect(apply({ changed: [WEB, ...MEMBERS] })).toMatchObject({
    listeners: { put: [] },
    targets: { put: [] },
  });
  expect(apply({ sites: [site("a", false)] })).toMatchObject({
    listeners: { put: [{ port: 80, serves: "http" }] },
    targets: { put: [{ pool: "web/tcp/3000" }, { pool: "web/tcp/3000" }] },
    sites: {
      routes: { put: [{ id: "a/", host: "a", pool: "web/tcp/3000", passesChallenges: true }] },
      acmeThumbprint: "print",
    },
  });
  expect(apply({ sites: [site("b", true)] })).toMatchObject({
    listeners: { put: [{ port: 443, serves: "https" }] },
    targets: { put: [] },
    sites: {
      routes: { put: [{ id: "b/" }] },
      certificates: { put: [{ id: "b" }] },
      acmeThumbprint: undefined,
    },
  });
  expect(apply({ removed: ["site/a", "site/b"] })).toMatchObject({
    listeners: { remove: ["http/tcp/80", "https/tcp/443"] },
    targets: { remove: ["t1/tcp/3000", "t2/tcp/3000"] },
    sites: {
      routes: { remove: ["a/", "b/"] },
      certificates: { remove: ["b"] },
      acmeThumbprint: "",
    },
  });
});

test("a node without sites offers its tasks to nodes without overlay networks", () => {
  const { targets } = open()({ changed: [WEB, ...MEMBERS, relayed("n3", "n3")] });
  expect(targets.put).toMatchObject([{ id: "t1/tcp/3000" }]);
});

test("a published port belongs to its service, until that gives it up", () => {
  const apply = open();
  const other = service("proxy");
  const proxy = { ...other, ports: [{ ...other.ports[0]!, publishedPort: 80 }] };
  expect(apply({ changed: [WEB, proxy], sites: [site("a", true)] }).listeners.put).toMatchObject([
    { port: 443 },
  ]);
  expect(apply({ removed: ["endpoint/proxy"] }).listeners.put).toMatchObject([{ port: 80 }]);
});

test("the relay gets a locked route with its allow list, and without the stand-in password", () => {
  const { routes, ...rest } = site("a", false);
  const sites = [{ ...rest, routes: routes.map((route) => lockRoute(route, ["10.0.0.0/8"])) }];
  expect(open()({ sites }).sites.routes.put).toMatchObject([
    { pool: "web/tcp/3000", allow: ["10.0.0.0/8"], htpasswd: undefined },
  ]);
});
