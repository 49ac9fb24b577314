import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { copyFile, mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { installProgram, waitUntil } from "@waggle/local-swarm/testing";
import { createRelay } from "@waggle/relay";
import {
  createAuthority,
  createCertificateRequest,
  issueCertificate,
} from "@waggle/swarm-identity";
import { freePort, HOST } from "../relay/nginx.ts";
import type { PathOptions } from "../relay/paths.ts";
import { openVisitor } from "./load.ts";

/** A proxy that ends TLS for `localhost`, and forwards to the server. */
export interface Proxy {
  readonly name: string;
  readonly port: number;
  /** The working directory of its processes. */
  readonly folder: string;
}

export interface ProxyOptions extends PathOptions {
  readonly routes: number;
  /** Whether the relay and Traefik compress responses. */
  readonly compress?: boolean;
  /** Starts the relay's program. */
  readonly command: readonly [string, ...string[]];
}

/**
 * Writes `chain.pem` and `key.pem` for `localhost`, with the alternative name that a swarm demands.
 */
export function writeCertificate(directory: string): void {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2";
  const name = "-subj /CN=localhost -addext subjectAltName=DNS:localhost";
  const args = `${request} ${name} -keyout key.pem -out chain.pem`.split(" ");
  execFileSync("openssl", args, { cwd: directory, stdio: "ignore" });
}

/** Writes a certificate and its key for each route. */
export async function writeCertificates(directory: string, routes: number): Promise<void> {
  const authority = createAuthority();
  for (const host of hostsOf(routes)) {
    const { request, key } = createCertificateRequest();
    const subject = { organization: "bench", role: "site", nodeId: host };
    await writeFile(join(directory, `${host}.pem`), issueCertificate(authority, request, subject));
    await writeFile(join(directory, `${host}.key`), key);
  }
}

/**
 * The relay of the built program. It gets its own copy of Node, so that it shares no page with the
 * benchmark.
 */
export async function installRelay(directory: string): Promise<ProxyOptions["command"]> {
  const [node, folder] = [join(directory, "node"), join(directory, "program")];
  await copyFile(process.execPath, node);
  await installProgram(folder);
  return [node, join(folder, "bundle/relay.js")];
}

/** With the defaults that a node uses. */
export async function startRelay(options: ProxyOptions): Promise<Proxy> {
  const { directory, serverPort, opened, command, compress } = options;
  const folder = await mkdtemp(join(directory, "relay-"));
  const relay = await createRelay({ directory: folder, command, endsWithController: true });
  opened.defer(() => relay.close({ keep: false }));
  const read = (name: string): string => readFileSync(join(directory, name), "utf8");
  const hosts = hostsOf(options.routes);
  const address = { host: HOST, port: serverPort };
  await relay.replaceAll({
    listeners: [{ id: "https", serves: "https", protocol: "tcp", host: HOST, port: 0, pool: "" }],
    targets: hosts.map((id) => ({ id, protocol: "tcp", pool: id, ready: true, address })),
    peers: [],
    routes: hosts.map((id) => ({ id, host: id, pool: id, compress })),
    certificates: hosts.map((id) => ({ id, chain: read(`${id}.pem`), key: read(`${id}.key`) })),
  });
  return { name: "relay", port: relay.portOf("https")!, folder };
}

function hostsOf(routes: number): string[] {
  return Array.from({ length: routes }, (_, at) => hostOf(at));
}

export function hostOf(route: number): string {
  return route === 0 ? "localhost" : `site${route}.test`;
}

/**
 * Caddy and Traefik have their defaults, but keep as many connections with the server as the relay.
 */
export async function startCaddy(options: ProxyOptions): Promise<Proxy> {
  const port = await freePort();
  const siteOf = (host: string): string => `${host}:${port} {
    bind ${HOST}
    tls ../${host}.pem ../${host}.key
    reverse_proxy ${HOST}:${options.serverPort} {
      transport http {
        keepalive_idle_conns_per_host 256
      }
    }
  }`;
  const config = ["{\nadmin off\nauto_https off\n}", ...hostsOf(options.routes).map(siteOf)].join(
    "\n",
  );
  return start(options, { name: "Caddy", port, file: "Caddyfile", config }, ["caddy", "run"]);
}

export async function startTraefik(options: ProxyOptions): Promise<Proxy> {
  const port = await freePort();
  const servers = [{ url: `http://${HOST}:${options.serverPort}` }];
  const middlewares = options.compress === true ? ["compress"] : undefined;
  const config = JSON.stringify({
    http: {
      routers: { web: { rule: "Host(`localhost`)", service: "web", tls: {}, middlewares } },
      middlewares: { compress: { compress: {} } },
      services: { web: { loadBalancer: { servers } } },
    },
    tls: { certificates: [{ certFile: "../localhost.pem", keyFile: "../localhost.key" }] },
  });
  return start(options, { name: "Traefik", port, file: "routes.yaml", config }, [
    "traefik",
    `--entrypoints.web.address=${HOST}:${port}`,
    "--providers.file.filename=routes.yaml",
    "--serverstransport.maxidleconnsperhost=256",
    "--global.checknewversion=false",
    "--global.sendanonymoususage=false",
  ]);
}

async function start(
  { directory, opened }: PathOptions,
  { name, port, file, config }: Omit<Proxy, "folder"> & { file: string; config: string },
  [program, ...args]: readonly [string, ...string[]],
): Promise<Proxy> {
  const folder = await mkdtemp(join(directory, `${program}-`));
  await writeFile(join(folder, file), config);
  const env = { ...process.env, XDG_DATA_HOME: folder, XDG_CONFIG_HOME: folder };
  const child = spawn(program, args, { cwd: folder, env, stdio: "ignore" });
  const ended = once(child, "exit");
  opened.defer(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  await waitUntil(
    name,
    async () => {
      using visitor = openVisitor(port, {
        host: "localhost",
        localAddress: HOST,
        version: "HTTP/1.1",
      });
      await visitor.ask();
      return true;
    },
    { timeoutMs: 60_000 },
  );
  return { name, port, folder };
}
