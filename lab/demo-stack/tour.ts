import {
  type HostSwarm,
  readTraces,
  type Shop,
  type ShopTask,
  type Traces,
} from "@waggle/local-swarm/testing";
import type { Narrator } from "./narrator.ts";

export interface Tour {
  readonly swarm: HostSwarm;
  readonly shop: Shop;
  readonly narrator: Narrator;
}

/** Deploys the stack, and uses it through every node. Resolves to the number of a packed order. */
export async function deployAndOrder({ swarm, shop, narrator }: Tour): Promise<number> {
  const tasks = await narrator.step(
    "$ docker stack deploy -c stack.yaml -c stack.hosts.yaml shop\n  until all replicas run and are healthy",
    async () => {
      await shop.deploy();
      return shop.allRun();
    },
  );
  for (const service of new Set(tasks.map((task) => task.service))) {
    const nodes = tasks.filter((task) => task.service === service).map((task) => task.node);
    narrator.say(`  ${service.padEnd(9)} on ${nodes.join(", ")}`);
  }
  const answer = await narrator.step("$ curl http://ADDRESS:8080/ for each node", async () => {
    let last: object = {};
    for (const machine of swarm.machines) last = await shop.ask(machine, "/");
    return last;
  });
  narrator.say(`  All ${swarm.machines.length} answer. The last: ${JSON.stringify(answer)}`);
  return narrator.step(
    "$ curl --data honey http://ADDRESS:8080/orders, until the order is packed",
    async () => {
      const { id } = await shop.ask(swarm.machines[0]!, "/orders", "honey");
      await shop.packed(swarm.machines.at(-1)!, Number(id));
      return Number(id);
    },
  );
}

/** Kills the host of the database. The database must start on another host with its data. */
export async function crashDatabaseHost(
  { swarm, shop, narrator }: Tour,
  order: number,
): Promise<void> {
  const nodeOfDatabase = async (): Promise<string | undefined> =>
    (await shop.tasks()).find((task) => task.service === "database")?.node;
  const name = await nodeOfDatabase();
  const machine = swarm.machines.find(({ host }) => host.name === name)!;
  await narrator.step(
    `Disconnecting ${machine.host.name} and killing everything on it, including the database,\n` +
      `  until order ${order} is available again`,
    async () => {
      await swarm.crash(machine);
      await shop.packed(swarm.running[0]!, order);
    },
  );
  narrator.say(`  The database now runs on ${(await nodeOfDatabase()) ?? "no node"}.`);
  await narrator.step(`Starting ${machine.host.name} again, until all replicas run`, async () => {
    await swarm.restart(machine);
    await shop.allRun();
  });
}

/** Deploys a new version of one service. This must not affect other services or clients. */
export async function updateApi({ shop, narrator }: Tour): Promise<void> {
  const before = await shop.allRun();
  const answered = await narrator.step(
    "$ API_VERSION=2 docker stack deploy -c stack.yaml -c stack.hosts.yaml shop\n  while sending requests to all nodes in turn",
    async () => {
      await shop.deploy({ API_VERSION: "2" });
      return shop.askUntil(shop.updated("api"));
    },
  );
  const kept = new Set(before.map((task) => task.id));
  const isNew = (task: ShopTask): boolean => !kept.has(task.id);
  const replaced = (await shop.allRun()).filter(isNew).map((task) => task.service);
  if (replaced.some((service) => service !== "api")) {
    throw new Error(`tasks of other services than the api were replaced: ${replaced.join(", ")}`);
  }
  narrator.say(
    `  ${replaced.length} tasks of the api were replaced, and no others. All ${answered} requests were answered.`,
  );
}

export async function readAllTraces({ machines }: HostSwarm): Promise<readonly Traces[]> {
  return Promise.all(machines.map(readTraces));
}

/** Removes the stack, and checks that nothing is left on the hosts. */
export async function removeStack(
  { shop, narrator }: Tour,
  before: readonly Traces[],
): Promise<void> {
  await narrator.step("$ docker stack rm shop", async () => {
    await shop.remove();
    await shop.isGone(before);
  });
  narrator.say(
    "  No container, network, device, firewall rule or secret is left on the hosts. The volume shop_data remains, as with",
    "  Docker. `docker volume rm` removes it.",
  );
}
