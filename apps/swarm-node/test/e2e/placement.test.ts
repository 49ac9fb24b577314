// @module-tag docker
import {
  createDocker,
  type Docker,
  lines,
  type LocalNode,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

const MACHINE = [
  "--label=disk=ssd",
  "--node-generic-resource=GPU=UUID1",
  "--node-generic-resource=GPU=UUID2,SSD=1",
];

let swarm: TestSwarm;
let node: LocalNode;
let docker: Docker;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 0, workers: 0 });
  node = await swarm.startNode("gpu-node", ...MACHINE);
  docker = createDocker({ directory: swarm.directory, socketPath: node.socketPath });
  await node.client.swarm.init({ Spec: {} });
});

afterAll(() => swarm.stop());

async function create(name: string, ...options: string[]): Promise<void> {
  const command = ["process", "sh", "-c", "env | grep DOCKER_RESOURCE; exec sleep 1000"];
  await docker.run(
    "service",
    "create",
    "--detach",
    "--quiet",
    `--name=${name}`,
    ...options,
    ...command,
  );
}

/** Waits until the command prints a text that matches. */
async function untilPrinted(expected: RegExp, ...args: string[]): Promise<string> {
  let seen = "";
  return waitUntil(
    String(expected),
    async () => {
      seen = await docker.run(...args);
      return expected.test(seen) ? seen : undefined;
    },
    { describe: () => Promise.resolve(seen) },
  );
}

test("tasks get the units of generic resources that they reserve, and wait if there are too few", async () => {
  const shown = await untilPrinted(
    /UUID1/,
    ..."node inspect gpu-node --format".split(" "),
    "{{json .Description.Resources.GenericResources}}",
  );
  expect(JSON.parse(shown)).toEqual([
    { NamedResourceSpec: { Kind: "GPU", Value: "UUID1" } },
    { NamedResourceSpec: { Kind: "GPU", Value: "UUID2" } },
    { DiscreteResourceSpec: { Kind: "SSD", Value: 1 } },
  ]);
  expect(await docker.run("info", "--format={{.Labels}}")).toBe("[disk=ssd]\n");
  await create(
    "one",
    "--constraint=engine.labels.disk==ssd",
    "--generic-resource=GPU=1",
    "--generic-resource=SSD=1",
  );
  await untilPrinted(/DOCKER_RESOURCE_GPU=UUID1/, "service", "logs", "--raw", "one");
  await create("both", "--generic-resource=GPU=2");
  const waiting = ["service", "ps", "both", "--no-trunc", "--format={{.Error}}"];
  await untilPrinted(/insufficient resources on 1 node/, ...waiting);
  await docker.run("service", "rm", "one");
  const logs = await untilPrinted(/DOCKER_RESOURCE/, "service", "logs", "--raw", "both");
  expect(lines(logs)).toEqual(["DOCKER_RESOURCE_GPU=UUID1,UUID2"]);
});

test("tasks leave a node that no longer has what they reserve", async () => {
  await node.stop();
  const poorer = await swarm.startNode("gpu-node", "--node-generic-resource=GPU=UUID2");
  expect(poorer.socketPath).toBe(node.socketPath);
  await untilPrinted(
    /no suitable node .* 1 node has fewer than 2 units of GPU/,
    ..."service ps both --no-trunc --format {{.Error}}".split(" "),
  );
});

test("a process can publish a port of its node, and only one such task runs there", async () => {
  await create("web", "--replicas=2", "--publish=mode=host,target=18080,published=18080");
  const format = "--format={{.Ports}}|{{.Error}}";
  const tasks = ["service", "ps", "web", "--no-trunc", format];
  const shown = await untilPrinted(/host-mode port already in use on 1 node/, ...tasks);
  await untilPrinted(/\*:18080->18080\/tcp/, ...tasks);
  expect(lines(shown)).toHaveLength(2);
});
