// A cluster of three is deployed again, while the leader or the node of a member fails. The kernel
// tells how many members run.
import { writeFile } from "node:fs/promises";
import { on } from "./data/laptop.ts";
import { findProcesses } from "./replicas.ts";
import { refuse } from "./run.ts";
import type { Fault, Scene } from "./scene.ts";
import { MARK } from "./services.ts";

const STACK = "cluster";
/** A member needs 2 s to become this process. */
const SERVER = ["httpd", "-f", "-r", `${MARK}-member`];
const WATCH_MS = 200;

function projectOf(version: string): object {
  const member = (number: number) => ({
    image: "waggle-test:1",
    command: ["sh", "-c", `sleep 2; touch /tmp/up; exec ${SERVER.join(" ")}`],
    environment: { VERSION: version, NODE: "{{.Node.Hostname}}" },
    volumes: [`data${number}:/data`],
    restart: "always",
    stop_signal: "SIGKILL",
    healthcheck: { test: "test -e /tmp/up", interval: "2s", retries: 30 },
  });
  const services = { kv1: member(1), kv2: member(2), kv3: member(3) };
  return { name: STACK, services, volumes: { data1: {}, data2: {}, data3: {} } };
}

async function replaceMembers({ swarm, random }: Scene): Promise<void> {
  const { run, laptop, machines, managers } = swarm;
  const file = laptop.pathOf("cluster.yaml");
  const deploy = async (version: string, ...options: string[]): Promise<void> => {
    await writeFile(file, JSON.stringify(projectOf(version)));
    await laptop.run(on(managers[0]!, "deploy", "--yes", "--file", file, ...options));
  };
  const valuesOf = (name: string) => findProcesses(SERVER).map(({ env }) => env.get(name));
  await deploy("1");
  const hosts = new Set(valuesOf("NODE"));
  refuse(hosts.size === 3 ? [] : [`the members are only on ${[...hosts].join(", ")}`]);
  const victim = random.chance(0.5)
    ? await swarm.leader()
    : random.pick(machines.filter(({ name }) => hosts.has(name)));
  const watch = setInterval(() => {
    if (findProcesses(SERVER).length < 2) run.fail("two members of the cluster are down");
  }, WATCH_MS);
  try {
    await deploy("2", "--detach");
    await run.sleep(random.range(0, 15_000));
    run.say(`    kill: ${victim.name}`);
    await victim.end("SIGKILL");
    await run.sleep(random.pick([500, 8_000]));
    await victim.start();
    await run.until("the new members", async () => {
      await deploy("2");
      refuse(valuesOf("VERSION").join() === "2,2,2" ? [] : ["not all run"]);
    });
  } finally {
    clearInterval(watch);
  }
  await laptop.run(on(managers[0]!, "stack", "rm", "--volumes", STACK));
}

export const CLUSTER_FAULT: Fault = {
  name: "cluster",
  hasOwnRound: true,
  target: "a stack of three members",
  play: replaceMembers,
};
