// A real Traefik and a real relay. Each serves one project at a time.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import type { ServerResponse } from "node:http";
import { join } from "node:path";
import { createRelay, type Route } from "@waggle/relay";
import {
  createAuthority,
  createCertificateRequest,
  issueCertificate,
} from "@waggle/swarm-identity";
import { expect, onTestFinished } from "vitest";
import { ADDRESS, createClient, portOf, type Ports, serve } from "./http.ts";
import { OFFICE, type Setup } from "./projects.ts";

export type Labels = Readonly<Record<string, string>>;

const SCHEMES = ["http", "https"] as const;

function createCertificate(): { chain: string; key: string } {
  const { request, key } = createCertificateRequest();
  const subject = { organization: "o", role: "r", nodeId: "n" };
  return { chain: issueCertificate(createAuthority(), request, subject), key };
}

/** Starts Traefik with a fake Engine API. The result gives it other containers. */
export async function startTraefik(
  { flags }: Setup,
  directory: string,
): Promise<(containers: readonly Labels[]) => Promise<Ports>> {
  let current: readonly Labels[] = [];
  let events: ServerResponse | undefined;
  const engine = await serve(({ url = "" }, response) => {
    response.setHeader("Api-Version", "1.44").setHeader("Content-Type", "application/json");
    const [, Id] = /containers\/(\d+)/.exec(url) ?? [];
    if (url.includes("/events")) (events = response).flushHeaders();
    else if (url.includes("/containers/json")) {
      response.end(JSON.stringify(current.map((_, index) => ({ Id: String(index) }))));
    } else {
      const Config = { Labels: current[Number(Id)] };
      const NetworkSettings = { Networks: { net: { IPAddress: ADDRESS } } };
      const State = { Running: true, Status: "running" };
      response.end(JSON.stringify({ Id, Name: `c${Id}`, State, Config, NetworkSettings }));
    }
  });
  const free = [await serve(() => undefined), await serve(() => undefined)] as const;
  const ports = { http: portOf(free[0]), https: portOf(free[1]) };
  for (const server of free) server.close();
  // Without a certificate, Traefik generates an RSA key at each change.
  const { chain: certFile, key: keyFile } = createCertificate();
  const file = join(directory, `${ports.http}.yaml`);
  const stores = { default: { defaultCertificate: { certFile, keyFile } } };
  await writeFile(file, JSON.stringify({ tls: { stores } }));
  const args = [
    `--providers.docker.endpoint=tcp://${ADDRESS}:${portOf(engine)}`,
    `--providers.file.filename=${file}`,
    "--providers.file.watch=false",
    "--providers.providersThrottleDuration=1ms",
    `--entrypoints.web.address=${ADDRESS}:${ports.http}`,
    `--entrypoints.websecure.address=${ADDRESS}:${ports.https}`,
    "--global.checknewversion=false",
    "--global.sendanonymoususage=false",
  ];
  const child = spawn("traefik", [...args, ...flags], { stdio: "ignore" });
  const ended = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  await expect.poll(() => events).toBeDefined();

  let version = 0;
  return async (containers) => {
    const host = `version-${++version}.test`;
    current = [...containers, markerOf(host)];
    events?.write(`${JSON.stringify({ Type: "container", Action: "start" })}\n`);
    const isLoaded = async (): Promise<boolean> => {
      const client = createClient(ports);
      const request = { host, target: "/", method: "GET", client: OFFICE, headers: {} };
      const [plain, secure] = await Promise.all(
        SCHEMES.map((scheme) => client.ask({ ...request, scheme, bodyBytes: 0 })),
      ).finally(client.close);
      const redirects = flags.some((flag) => flag.includes("redirections"));
      return secure?.status === 418 && plain?.status === (redirects ? 301 : 418);
    };
    await expect.poll(isLoaded, { interval: 5 }).toBe(true);
    return ports;
  };
}

/** A container whose host name gets status 418, once Traefik has loaded the others too. */
function markerOf(host: string): Labels {
  const labels = SCHEMES.flatMap((scheme) =>
    Object.entries({
      rule: `Host(\`${host}\`)`,
      priority: "1000000",
      service: "noop@internal",
      ...(scheme === "https" && { tls: "true" }),
    }).map(([key, value]) => [`traefik.http.routers.marker-${scheme}.${key}`, value] as const),
  );
  return {
    ...Object.fromEntries(labels),
    "traefik.http.services.marker.loadbalancer.server.port": "1",
  };
}

/** Starts a relay whose pools are named `SERVICE:PORT`. The result gives it other routes. */
export async function startRelay(
  applications: ReadonlyMap<string, number>,
  directory: string,
): Promise<(routes: readonly Route[]) => Promise<Ports>> {
  const relay = await createRelay({ directory, processesMax: 1, endsWithController: true });
  onTestFinished(() => relay.close({ keep: false }));
  const certificate = createCertificate();
  const common = { protocol: "tcp", host: ADDRESS, port: 0, pool: "" } as const;
  const listeners = SCHEMES.map((id) => ({ ...common, id, serves: id }));
  const targets = [...applications].map(([id, port]) => ({
    id,
    protocol: common.protocol,
    pool: `${id}:${port}`,
    ready: true,
    address: { host: ADDRESS, port },
  }));
  return async (routes) => {
    const secure = new Set(routes.filter(({ tls }) => tls).map(({ host }) => host));
    const certificates = [...secure].map((id) => ({ id, ...certificate }));
    await relay.replaceAll({ listeners, targets, peers: [], routes, certificates });
    return { http: relay.portOf("http") ?? 0, https: relay.portOf("https") ?? 0 };
  };
}
