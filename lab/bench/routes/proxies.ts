import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";
import { createRelay } from "@waggle/relay";
import { freePort, HOST } from "../relay/nginx.ts";
import { type PathOptions, PROCESSES } from "../relay/paths.ts";
import { openIdle } from "./load.ts";

/** A proxy that ends TLS for `localhost`, and forwards to the server. */
export interface Proxy {
  readonly name: string;
  readonly port: number;
  /** The working directory of its processes. */
  readonly folder: string;
}

/** Writes the certificate of all proxies. */
export function writeCertificate(directory: string): void {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2";
  const name = "-subj /CN=localhost -addext subjectAltName=DNS:localhost";
  const args = `${request} ${name} -keyout key.pem -out chain.pem`.split(" ");
  execFileSync("openssl", args, { cwd: directory, stdio: "ignore" });
}

export async function startRelay(options: PathOptions, routes: number): Promise<Proxy> {
  const { directory, serverPort, opened } = options;
  const folder = join(directory, `relay-${routes}`);
  const relay = await createRelay({
    directory: folder,
    processesMin: PROCESSES,
    endsWithController: true,
  });
  opened.defer(() => relay.close({ keep: false }));
  const chain = await readFile(join(directory, "chain.pem"), "utf8");
  const key = await readFile(join(directory, "key.pem"), "utf8");
  const hosts = Array.from({ length: routes }, (_, at) => hostOf(at));
  const address = { host: HOST, port: serverPort };
  await relay.replaceAll({
    listeners: [{ id: "https", serves: "https", protocol: "tcp", host: HOST, port: 0, pool: "" }],
    targets: hosts.map((id) => ({ id, protocol: "tcp", pool: id, ready: true, address })),
    peers: [],
    routes: hosts.map((id) => ({ id, host: id, pool: id })),
    certificates: hosts.map((id) => ({ id, chain, key })),
  });
  const isComplete = async () => (await relay.stats()).processes === PROCESSES || undefined;
  await waitUntil("the processes of the relay", isComplete);
  return {
    name: routes === 1 ? "relay" : `relay, ${routes} routes`,
    port: relay.portOf("https")!,
    folder,
  };
}

export function hostOf(route: number): string {
  return route === 0 ? "localhost" : `site${route}.test`;
}

/** Caddy and Traefik have their defaults, but keep as many connections with the server as the relay. */
export async function startCaddy(options: PathOptions): Promise<Proxy> {
  const port = await freePort();
  const config = `{
    admin off
    auto_https off
  }
  localhost:${port} {
    bind ${HOST}
    tls ../chain.pem ../key.pem
    reverse_proxy ${HOST}:${options.serverPort} {
      transport http {
        keepalive_idle_conns_per_host 256
      }
    }
  }`;
  return start(options, { name: "Caddy", port, file: "Caddyfile", config }, ["caddy", "run"]);
}

export async function startTraefik(options: PathOptions): Promise<Proxy> {
  const port = await freePort();
  const servers = [{ url: `http://${HOST}:${options.serverPort}` }];
  const config = JSON.stringify({
    http: {
      routers: { web: { rule: "Host(`localhost`)", service: "web", tls: {} } },
      services: { web: { loadBalancer: { servers } } },
    },
    tls: { certificates: [{ certFile: "../chain.pem", keyFile: "../key.pem" }] },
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
  const folder = join(directory, program);
  await mkdir(folder);
  await writeFile(join(folder, file), config);
  const env = { ...process.env, XDG_DATA_HOME: folder, XDG_CONFIG_HOME: folder };
  const child = spawn(program, args, { cwd: folder, env, stdio: "ignore" });
  const ended = once(child, "exit");
  opened.defer(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  await waitUntil(name, async () => (await openIdle(port, "localhost", HOST)).destroy());
  return { name, port, folder };
}
