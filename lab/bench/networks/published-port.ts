import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { docker } from "../docker.ts";
import { median, type PartOptions, type Report } from "../figures.ts";
import { LOADS, rateOf, site, writeSiteFiles } from "../web-load.ts";

const PUBLISHED_PORT = 8080;

/** The only task of the service `web`. It runs on h2. */
export interface WebServer {
  readonly pid: number;
  /** In the ingress network. */
  readonly address: string;
}

interface InspectedTask {
  readonly Status: { readonly ContainerStatus: { readonly PID: number } };
  readonly NetworksAttachments: readonly {
    readonly Network: { readonly Spec: { readonly Name: string } };
    readonly Addresses: readonly [string];
  }[];
}

/** Starts nginx with a published port, and in the network `front`. */
export async function startWebServer(swarm: HostSwarm): Promise<WebServer> {
  const { host: client, node: manager } = swarm.machines[0]!;
  const { directory } = swarm.hosts.get("h2");
  const config = join(directory, "nginx.conf");
  await writeSiteFiles(directory);
  await writeFile(
    config,
    `daemon off; user root; pid ${config}.pid; events { worker_connections 4096; }
    ${site("listen 80 backlog=4096", directory)}`,
  );
  await docker(manager, "network create --driver overlay front");
  await docker(
    manager,
    `service create -d --name web --network front -p ${PUBLISHED_PORT}:80 --constraint node.hostname==h2`,
    ...["--user=root", "process", "nginx", "-e", "stderr", "-c", config],
  );
  const ask = () => rateOf(`${client.address}:${PUBLISHED_PORT}`, LOADS[0], 1, client.command([]));
  await waitUntil("nginx to answer", ask, { pollMs: 500 });
  const id = await docker(manager, "service ps -q --filter desired-state=running web");
  const [task] = JSON.parse(await docker(manager, `inspect ${id}`)) as [InspectedTask];
  const ingress = task.NetworksAttachments.find(({ Network }) => Network.Spec.Name === "ingress")!;
  return { pid: task.Status.ContainerStatus.PID, address: ingress.Addresses[0].split("/")[0]! };
}

/**
 * Clients take turns: the published port of h1 from a host outside of the swarm and from h1 itself,
 * and the address of the task from h1. All use the same tunnel.
 */
export async function measurePublishedPort(
  { hosts }: HostSwarm,
  server: WebServer,
  { rounds, isQuick, say }: PartOptions,
): Promise<Report> {
  const [node, outside] = [hosts.get("h1"), hosts.get("outside")];
  const port = `${node.address}:${PUBLISHED_PORT}`;
  const rows = ["published port, relative to a direct connection:"];
  const publishedPort: Record<string, unknown> = {};
  for (const load of LOADS) {
    say(`measuring ${load.name}`);
    const rates = { outside: [] as number[], local: [] as number[], direct: [] as number[] };
    const measure = async (client: Host, address: string): Promise<number> => {
      // Closed connections stay in the table for minutes, and would fill it.
      await Promise.all(["h1", "h2"].map((name) => hosts.get(name).run(["conntrack", "-F"])));
      return rateOf(address, load, isQuick ? 1 : 2, client.command([]));
    };
    for (let round = 0; round < rounds; round++) {
      rates.outside.push(await measure(outside, port));
      rates.local.push(await measure(node, port));
      rates.direct.push(await measure(node, `${server.address}:80`));
    }
    const direct = median(rates.direct);
    const ratio = (values: readonly number[]): string => (median(values) / direct).toFixed(2);
    rows.push(
      `${`${load.name}:`.padEnd(44)} from outside ${ratio(rates.outside)}, from the node ${ratio(rates.local)},` +
        ` of ${Math.round(direct)}${load.unit}`,
    );
    publishedPort[load.name] = rates;
  }
  return { rows, json: { publishedPort } };
}
