import { refuse } from "./run.ts";
import type { Swarm } from "./swarm.ts";

const NAME = "last-words";

/**
 * After all faults, each node keeps the output of a removed service, and a search finds each line
 * once.
 */
export async function checkKeptLogs(swarm: Swarm): Promise<void> {
  const hosts = swarm.machines.map(({ name }) => name);
  const check = (): Promise<void> =>
    swarm.ask(async ({ logs }) => {
      const found: { readonly node: string }[] = [];
      for await (const entry of logs.search({ names: [NAME], grep: NAME })) found.push(entry);
      refuse(
        hosts.flatMap((host) => {
          const own = found.filter(({ node }) => node === host);
          return own.length === 1 && "text" in own[0]! ? [] : `${host} has ${JSON.stringify(own)}`;
        }),
      );
    });
  const ContainerSpec = { Image: "process", Command: ["/bin/busybox", "echo", NAME] };
  await swarm.ask(({ services }) =>
    services.create({ Name: NAME, Mode: { GlobalJob: {} }, TaskTemplate: { ContainerSpec } }),
  );
  await swarm.run.until("a line from each node", check);
  await swarm.ask(({ services }) => services.remove(NAME));
  await swarm.run.until("the nodes to remove the tasks", async () => {
    const left = await swarm.ask(({ tasks }) => tasks.listLocal({ name: NAME }));
    refuse(left.map(({ ID }) => `task ${ID} is left`));
  });
  await swarm.run.until("a kept line from each node", check);
}
