// A simulated swarm with volumes, for the tests of backups.
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { vi } from "vitest";
import { backUpAll, restoreSwarm } from "../../src/internal-backups.ts";
import type { BackUpAllOptions, RestoreSwarmOptions } from "../../src/internal-backups.ts";
import { formatUnlockKey } from "../../src/internal-maintenance.ts";
import { type Scenario, startScenario } from "./scenario.ts";

export const key = formatUnlockKey(Buffer.alloc(32, 1).toString("base64"));
export const [MANAGER, WORKER, NEW] = [1, 2, 3];
export const DATA = { rows: "orders", log: "wal", files: "pictures" };

export const volumesOn = (run: Scenario, host: number) => run.host(host).tasks.volumes;
export const dataOn = (run: Scenario, host: number) =>
  Object.fromEntries(volumesOn(run, host).contents);
export const traces = (run: Scenario) =>
  run.swarm.hosts.flatMap(({ tasks: { volumes } }) => [
    ...volumes.stores.copies.keys(),
    ...volumes.staged.keys(),
  ]);

/**
 * `db` has two volumes on the manager, and `web` has one on the worker. The third host is in no
 * swarm.
 */
export async function startShop(webRule = "node.labels.no!=web"): Promise<Scenario> {
  const run = await startScenario(1, 2);
  await run.call(NEW, ({ swarm }) => swarm.leave());
  await run.call(MANAGER, ({ nodes }) => nodes.remove("host-3", { force: true }));
  const create = async (
    Name: string,
    sources: (keyof typeof DATA)[],
    host: number,
    rule: string,
  ) => {
    await run.changeNode(MANAGER + WORKER - host, { availability: "pause" });
    const Mounts = sources.map(
      (Source) => ({ Type: "volume", Source, Target: `/${Source}` }) as const,
    );
    const TaskTemplate = {
      ContainerSpec: { Image: Name, Mounts },
      Placement: { Constraints: [rule] },
    };
    const Labels = { "waggle.pin-volumes": "true" };
    await run.call(MANAGER, ({ services }) => services.create({ Name, Labels, TaskTemplate }));
    await run.advance(5_000);
    await run.changeNode(MANAGER + WORKER - host, { availability: "active" });
    for (const name of sources) volumesOn(run, host).contents.set(name, DATA[name]);
  };
  await create("db", ["rows", "log"], MANAGER, "node.labels.no!=db");
  await create("web", ["files"], WORKER, webRule);
  return run;
}

/** Managers load this code on demand, and virtual time must not pass meanwhile. */
await Promise.all([
  import("../../src/protocols/volumes/client.ts"),
  import("../../src/membership/backup/create-backup.ts"),
  import("../../src/membership/backup/restore-backup.ts"),
]);

export function backUp(run: Scenario, options: Partial<BackUpAllOptions> = {}): Promise<Buffer> {
  return run.call(MANAGER, (client) =>
    buffer(backUpAll(client, { key, say: vi.fn(), ...options })),
  );
}

export function optionsOf(run: Scenario): RestoreSwarmOptions {
  const pause = (ms: number) => new Promise<void>((resolve) => run.swarm.setTimer(ms, resolve));
  return { key, say: vi.fn(), pause };
}

export async function restore(
  run: Scenario,
  file: Buffer,
  options: Partial<RestoreSwarmOptions> = {},
) {
  const { Volumes = [] } = await run.call(NEW, (client) =>
    restoreSwarm(client, Readable.from([file]), { ...optionsOf(run), ...options }),
  );
  return Object.fromEntries(
    Volumes.map(({ Name, State, Detail, Choices = [] }) => [
      Name,
      [`${State}: ${Detail}`, ...Choices.map(({ Data, Command }) => `${Data}: ${Command}`)].join(
        "; ",
      ),
    ]),
  );
}
