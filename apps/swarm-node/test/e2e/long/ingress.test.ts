// @module-tag engines
// @module-tag curl
// @module-tag nft
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { HostSwarm, lines, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { afterAll, beforeAll, expect, test } from "vitest";

const projectOf = (version: string): string => `name: shop
services:
  web:
    image: waggle-test:1
    command: [sh, -c, "echo ${version} >/tmp/index.html; exec httpd -f -h /tmp"]
    stop_signal: SIGKILL
    healthcheck: { test: "wget -qO- 127.0.0.1", interval: 500ms, timeout: 30s, retries: 100 }
    ports: ["8080:80"]
    x-routes: { host: shop.test, port: 80, tls: false }
    deploy: { replicas: 2, update_config: { order: start-first, monitor: 1s } }
`;

let swarm: HostSwarm;
let manager: Machine;

const cli = (...args: string[]): Promise<string> =>
  manager.host.run([...swarm.program, `--data-dir=${manager.node.dataDirectory}`, ...args]);

async function deploy(version: string): Promise<void> {
  const file = join(manager.host.directory, "compose.yaml");
  await writeFile(file, projectOf(version));
  await cli("deploy", "--yes", "--file", file);
}

beforeAll(async () => {
  swarm = await HostSwarm.create({
    managers: 1,
    workers: 1,
    clients: ["client"],
    engines: ["h1", "h2"],
  });
  manager = swarm.machines[0]!;
  await Promise.all([swarm.start(), loadTestImage(swarm.machines.map(({ host }) => host))]);
});

afterAll(() => swarm.close());

test("the ingress network grows and is left without a lost request", async () => {
  const { networks, services, tasks } = manager.node.client;
  await cli("network", "create", "--ingress", "--subnet", "10.9.0.0/27", "ingress");
  await swarm.docker(["swarm", "update", "--task-history-limit", "1"]);
  await deploy("1");
  const urls = swarm.machines.flatMap(({ host }) =>
    [80, 8080].map((port) => `${host.address}:${port}`),
  );
  const client = swarm.hosts.get("client");
  const curl = `curl -sS --noproxy '*' -m 20 -H 'Host: shop.test' ${urls.join(" ")} 2>&1`;
  const ask = async () => lines(await client.run(["sh", "-c", `${curl}; true`]));
  await expect.poll(ask).toEqual(["1", "1", "1", "1"]);
  const runningIds = async () => (await tasks.list()).map(({ ID }) => ID).sort();
  const before = await runningIds();

  const answers = new Set<string>();
  const done = new AbortController();
  const load = (async () => {
    while (!done.signal.aborted) for (const line of await ask()) answers.add(line);
  })();
  try {
    expect(await cli("network", "grow-ingress")).toContain("is now 10.255.0.0/18");
    const { Id } = await networks.inspect("ingress");
    await waitUntil("the move of the service", async () =>
      (await services.inspect("shop_web")).Endpoint.VirtualIPs?.find((at) => at.NetworkID === Id),
    );
    expect(await runningIds()).toEqual(before);
    await deploy("2");
    await waitUntil("the removal of the retired network", async () =>
      (await networks.list()).filter(({ Ingress }) => Ingress).length === 1 ? true : undefined,
    );
  } finally {
    done.abort();
    await load;
  }
  expect([...answers].sort()).toEqual(["1", "2"]);
  expect(await ask()).toEqual(["2", "2", "2", "2"]);
});
