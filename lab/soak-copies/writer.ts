import { type HostSwarm, waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { startOn } from "../bench/start-on.ts";
import { type Database, IMAGE, volumesOf, writerOf } from "./databases.ts";

/**
 * The managers compute the time of a copy from its age, so they are late by the time that this
 * number travels.
 */
export const TRAVEL_MS = 500;

/**
 * Runs a database that writes all the time. Resolves after the first write, to a growing map of the
 * times at which the writes were confirmed.
 */
export async function startWriter(
  swarm: HostSwarm,
  database: Database,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, number>> {
  const { name, folders } = database;
  const { client } = swarm.managers[0]!.node;
  const names = volumesOf(database);
  const Mounts = folders.map((folder, at) => ({
    Type: "volume" as const,
    Source: names[at]!,
    Target: `/${folder}`,
  }));
  await client.services.create({
    Name: name,
    Labels: { "waggle.pin-volumes": "true" },
    TaskTemplate: {
      ContainerSpec: {
        Image: IMAGE,
        Command: ["sh", "-ec", writerOf(database)],
        Mounts,
        StopSignal: "SIGKILL",
      },
      RestartPolicy: { Condition: "none" },
    },
  });
  return followWriter(swarm, name, signal);
}

async function followWriter(
  { machines }: HostSwarm,
  service: string,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, number>> {
  const find = async (host: Host) => {
    const filter = `--filter=label=com.docker.swarm.service.name=${service}`;
    return { host, id: (await host.docker(["ps", "--all", "--quiet", filter])).trim() };
  };
  const { host, id } = await waitUntil(
    `${service} to start`,
    async () => {
      const found = (await Promise.all(machines.map((each) => find(each.host)))).find(
        (each) => each.id !== "",
      );
      return found && (await found.host.docker(["logs", "--tail=1", found.id])) !== ""
        ? found
        : undefined;
    },
    { signal },
  );
  const confirmedAt = new Map<number, number>();
  const logs = `exec docker --host=unix://${host.engineSocket} logs --follow --timestamps ${id} 2>/dev/null`;
  startOn(host, ["sh", "-c", logs]).output.on("line", (line) => {
    const [time = "", counter] = line.split(" ");
    confirmedAt.set(Number(counter), Date.parse(time));
  });
  await waitUntil(`${service} to write`, () => confirmedAt.get(1), { signal });
  return confirmedAt;
}
