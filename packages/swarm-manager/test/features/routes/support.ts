import { execFileSync } from "node:child_process";
import type { NodeDescription, ServiceSpec } from "@waggle/swarm-state";
import { spec, StagedSwarm } from "../../explain/staged-swarm.ts";
import { description } from "../../support/samples.ts";

export const HTPASSWD = `ann:$2y$05$${"a".repeat(53)}\n`;

type Keys = Readonly<Record<string, string>>;

/** The default of each route is port 3000 of `shop.example.com`. */
export function routeLabels(...routes: readonly Keys[]): Record<string, string> {
  return Object.fromEntries(
    routes.flatMap((route, at) =>
      Object.entries({
        host: "shop.example.com",
        ...(!route["redirect"] && { port: "3000" }),
        ...route,
      }).map(([key, value]) => [`waggle.route.${at}.${key}`, value]),
    ),
  );
}

export function routed(name: string, ...routes: readonly Keys[]): ServiceSpec {
  return spec(1, {}, { name, labels: routeLabels(...routes) });
}

/** A node of this release without overlay networks. */
export function serving(more: Partial<NodeDescription> = {}): Partial<NodeDescription> {
  const engine = { ...description().engine, relay: { port: 1 } };
  return { engine, routePorts: { http: 80, https: 443 }, ...more };
}

export async function startServing(): Promise<StagedSwarm> {
  const swarm = await StagedSwarm.start([]);
  for (const name of ["a", "b"]) await swarm.join(name, serving());
  return swarm;
}

export async function createSecret(
  swarm: StagedSwarm,
  name: string,
  text: string,
): Promise<string> {
  const data = Buffer.from(text).toString("base64");
  return (await swarm.api.createSecret({ spec: { name, labels: {}, data } })).id;
}

/** Creates the secrets `NAME.crt` and `NAME.key`. Needs openssl. */
export async function createPair(swarm: StagedSwarm, name: string, host: string, days = 90) {
  const options = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days ${days} -keyout - -subj /CN=test -addext subjectAltName=DNS:${host}`;
  const pem = execFileSync("openssl", options.split(" "), { encoding: "utf8", stdio: "pipe" });
  const [key = "", chain = ""] = pem.split(/(?=-----BEGIN CERTIFICATE)/);
  await createSecret(swarm, `${name}.crt`, chain);
  await createSecret(swarm, `${name}.key`, key);
  return { keys: { certificate: `${name}.crt`, key: `${name}.key` }, pem: { chain, key } };
}

export async function trust({ api }: StagedSwarm, subnets: readonly string[]): Promise<void> {
  const { version, spec: before } = await api.getCluster();
  const rotate = { workerToken: false, managerToken: false };
  await api.updateCluster({ version, spec: { ...before, trustedProxies: { subnets } }, rotate });
}
