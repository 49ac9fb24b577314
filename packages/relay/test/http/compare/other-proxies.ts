import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import type { Address } from "../../../src/index.ts";
import { dial, HOST, serve, temporaryDirectory } from "../../support.ts";
import { certificateOf, type Ports } from "../support.ts";

/** The task, with HTTP/1.1 and with HTTP/2. The latter serves the path `/h2c`. */
export interface Task {
  readonly http: Address;
  readonly h2c: Address;
}

const NGINX_PATHS = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
  .map((name) => `${name}_temp_path .;`)
  .join(" ");

/** nginx has its defaults, and the settings that its manual gives for WebSockets and gRPC. */
export function openNginx({ http, h2c }: Task): Promise<Ports> {
  const configOf = (port: number): string => `daemon off; master_process off; pid pid; events {}
    http {
      access_log off;
      ${NGINX_PATHS}
      map $http_upgrade $connection_upgrade { default upgrade; "" close; }
      server {
        listen ${HOST}:${port} ssl http2;
        ssl_certificate chain.pem;
        ssl_certificate_key key.pem;
        location / {
          proxy_pass http://${http.host}:${http.port};
          proxy_http_version 1.1;
          proxy_set_header Host $host;
          proxy_set_header Upgrade $http_upgrade;
          proxy_set_header Connection $connection_upgrade;
        }
        location /h2c { grpc_pass ${h2c.host}:${h2c.port}; }
      }
    }`;
  return open("nginx", () => ["-p", ".", "-c", "config"], configOf);
}

/** nginx as a shared cache in front of a relay, to which it speaks this version of HTTP. */
export function openNginxCache(relay: Ports, version: "1.0" | "1.1"): Promise<Ports> {
  const configOf = (port: number): string => `daemon off; master_process off; pid pid; events {}
    http {
      access_log off;
      ${NGINX_PATHS}
      proxy_cache_path cache keys_zone=pages:8m;
      server {
        listen ${HOST}:${port};
        location / {
          proxy_pass http://${HOST}:${relay.http};
          proxy_http_version ${version};
          proxy_set_header Host $host;
          proxy_cache pages;
          proxy_cache_key $host$request_uri;
          proxy_cache_revalidate on;
        }
      }
    }`;
  return open("nginx", () => ["-p", ".", "-c", "config"], configOf);
}

/** Apache as a shared cache in front of a relay. */
export function openApacheCache(relay: Ports): Promise<Ports> {
  const modules = ["mpm_event", "authz_core", "proxy", "proxy_http", "cache", "cache_disk"];
  const configOf = (port: number): string => `
    ${modules.map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`).join("\n")}
    ServerName cache.test
    Listen ${HOST}:${port}
    User nobody
    Group nogroup
    PidFile pid
    ErrorLog errors
    DefaultRuntimeDir .
    ProxyPass / http://${HOST}:${relay.http}/ disablereuse=on
    ProxyPreserveHost on
    CacheEnable disk /
    CacheStaleOnError off
    CacheRoot .`;
  return open("apache2", () => ["-X", "-d", ".", "-f", "config"], configOf);
}

export function openCaddy({ http, h2c }: Task): Promise<Ports> {
  const configOf = (port: number): string => `{
      admin off
      auto_https off
      servers {
        protocols h1 h2
      }
    }
    shop.test:${port} {
      bind ${HOST}
      tls chain.pem key.pem
      reverse_proxy /h2c* h2c://${h2c.host}:${h2c.port}
      reverse_proxy ${http.host}:${http.port}
    }`;
  return open("caddy", () => ["run", "--adapter", "caddyfile", "--config", "config"], configOf);
}

/** Takes the `http` section of Traefik's dynamic configuration. It trusts the test as a proxy. */
export function openTraefik(http: object): Promise<Ports> {
  const tls = { certificates: [{ certFile: "chain.pem", keyFile: "key.pem" }] };
  const argsOf = (port: number): string[] => [
    `--entrypoints.web.address=${HOST}:${port}`,
    "--entrypoints.web.forwardedheaders.trustedips=127.0.0.0/8",
    "--entrypoints.web.http.tls=true",
    "--providers.file.filename=config.yaml",
    "--global.checknewversion=false",
    "--global.sendanonymoususage=false",
  ];
  return open("traefik", argsOf, () => JSON.stringify({ http, tls }));
}

async function open(
  program: string,
  argsOf: (port: number) => readonly string[],
  configOf: (port: number) => string,
): Promise<Ports> {
  const cwd = temporaryDirectory();
  // Apache does not run as root.
  chmodSync(cwd, 0o777);
  const { port, close } = await serve(() => undefined);
  close();
  const { chain, key } = certificateOf("shop.test");
  for (const [name, text] of Object.entries({ "chain.pem": chain, "key.pem": key })) {
    writeFileSync(join(cwd, name), text);
  }
  // Traefik takes the format from the name.
  writeFileSync(join(cwd, program === "traefik" ? "config.yaml" : "config"), configOf(port));
  const env = { ...process.env, XDG_DATA_HOME: cwd, XDG_CONFIG_HOME: cwd };
  const child = spawn(program, argsOf(port), { cwd, env, stdio: "ignore" });
  const ended = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  await expect.poll(async () => (await dial(port)).destroy()).toBeDefined();
  return { http: port, https: port };
}
