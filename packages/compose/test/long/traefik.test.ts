// Gives random labels to a real Traefik, and compares its answers with the generated routes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, get, type IncomingMessage, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { convert, NOBODY, proxy, type WrittenRoute } from "../traefik/support.ts";

const ADDRESS = process.env["TEST_HOST"] ?? "127.0.0.1";
const SERVICES = ["one", "two", "three"];
const PATHS = ["/", "/x", "/api/x", "/api/v1/x", "/api/v1/y/x", "/admin/x", "/docs/x"];

const MIDDLEWARES = {
  "office.ipallowlist.sourcerange": "203.0.113.0/24",
  "strip.stripprefix.prefixes": "/api",
  "first.headers.customresponseheaders.X-Frame-Options": "SAMEORIGIN",
  "second.headers.framedeny": "true",
  "both.chain.middlewares": "second,first",
  "digest.digestauth.users": "ann:realm:0",
};

const prefix = fc
  .constantFrom("/api", "/api/", "/api/v1", "/admin/", "/docs")
  .map((path) => `PathPrefix(\`${path}\`)`);
const condition = fc.oneof(
  fc.constant(""),
  prefix.map((each) => ` && ${each}`),
  prefix.map((each) => ` && !${each}`),
  fc.tuple(prefix, prefix).map((two) => ` && (${two.join(" || ")})`),
);
const router = fc.record({
  condition,
  priority: fc.constantFrom(0, 0, 1, 500),
  middlewares: fc.shuffledSubarray(["office", "strip", "first", "both", "digest"], {
    maxLength: 2,
  }),
});

async function serve(listener: RequestListener): Promise<{ port: number; close: () => void }> {
  const server = createServer(listener);
  await once(server.listen(0, ADDRESS), "listening");
  const close = (): void => server.close().closeAllConnections();
  onTestFinished(close);
  return { port: (server.address() as AddressInfo).port, close };
}

/** Starts Traefik with an Engine API that has one container for each set of labels. */
async function startTraefik(containers: readonly Record<string, string>[]): Promise<number> {
  const engine = await serve(({ url = "" }, response) => {
    response.setHeader("Api-Version", "1.44").setHeader("Content-Type", "application/json");
    const [, Id] = /containers\/(\d+)/.exec(url) ?? [];
    if (url.includes("/events")) response.flushHeaders();
    else if (url.includes("/containers/json")) {
      response.end(JSON.stringify(containers.map((_, index) => ({ Id: String(index) }))));
    } else {
      const Config = { Labels: containers[Number(Id)] };
      const NetworkSettings = { Networks: { net: { IPAddress: ADDRESS } } };
      const State = { Running: true, Status: "running" };
      response.end(JSON.stringify({ Id, Name: `c${Id}`, State, Config, NetworkSettings }));
    }
  });
  const free = await serve(() => undefined);
  free.close();
  const flags = [
    `--providers.docker.endpoint=tcp://${ADDRESS}:${engine.port}`,
    `--entrypoints.web.address=${ADDRESS}:${free.port}`,
    "--global.checknewversion=false",
    "--global.sendanonymoususage=false",
  ];
  const child = spawn("traefik", flags, { stdio: "ignore" });
  onTestFinished(() => void child.kill("SIGKILL"));
  return free.port;
}

async function askTraefik(port: number, host: string, path: string): Promise<string> {
  const request = get({ host: ADDRESS, port, path, headers: { host } });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  const body = await text(response);
  return response.statusCode === 200
    ? `${body} ${String(response.headers["x-frame-options"])}`
    : "refused";
}

/** What a node answers, by the rules of the routes reference. */
function answerOf(route: WrittenRoute | undefined, path: string): string {
  if (route === undefined || route["allow"] !== undefined) return "refused";
  const strip =
    route["strip_prefix"] === true ? route.path : (route["strip_prefix"] as string | undefined);
  const headers = route["response_headers"] as Record<string, string> | undefined;
  return `${route.service} ${path.slice(strip?.length)} ${String(headers?.["X-Frame-Options"])}`;
}

test("routes answer as Traefik does, unless they are closed", { tags: ["traefik"] }, async () => {
  const sites = fc.sample(fc.tuple(router, router, router), 100);
  const containers: Record<string, string>[] = [];
  for (const [index, name] of SERVICES.entries()) {
    const { port } = await serve(({ url }, response) => response.end(`${name} ${url}`));
    const labels: [string, string][] = [
      [`services.${name}.loadbalancer.server.port`, String(port)],
    ];
    for (const [key, value] of Object.entries(MIDDLEWARES)) {
      labels.push([`middlewares.${key}`, value]);
    }
    for (const [site, routers] of sites.entries()) {
      const { condition: more, priority, middlewares } = routers[index]!;
      // The spaces make the priorities differ, because Traefik does not define the order of ties.
      let rule = `Host(\`s${site}.test\`)${more}`;
      while (rule.length % SERVICES.length !== index) rule = rule.replace("(", "( ");
      const key = `routers.${name}${site}`;
      labels.push([`${key}.rule`, rule], [`${key}.priority`, String(priority && priority + index)]);
      if (middlewares.length > 0) labels.push([`${key}.middlewares`, middlewares.join(",")]);
    }
    containers.push(
      Object.fromEntries(labels.map(([key, value]) => [`traefik.http.${key}`, value])),
    );
  }
  const port = await startTraefik(containers);
  const services = SERVICES.map(
    (name, index) => [name, { image: "app", labels: containers[index] }] as const,
  );
  const { routes } = await convert({
    services: { traefik: proxy(), ...Object.fromEntries(services) },
  });
  // Traefik listens before it has read the labels.
  const open = routes.find((route) => route["allow"] === undefined && route.path === "/docs")!;
  await expect
    .poll(() => askTraefik(port, open.host, "/docs/x"), { timeout: 60_000 })
    .not.toBe("refused");

  let served = 0;
  for (const host of sites.map((_, site) => `s${site}.test`)) {
    for (const path of PATHS) {
      const [route] = routes
        .filter((each) => each.host === host && path.startsWith(`${each.path ?? ""}/`))
        .sort((a, b) => (b.path ?? "").length - (a.path ?? "").length);
      if (route?.["allow"] === NOBODY) continue;
      const expected = await askTraefik(port, host, path);
      expect(answerOf(route, path), host + path).toBe(expected);
      if (expected !== "refused") served += 1;
    }
  }
  expect(served).toBeGreaterThan(sites.length);
});
