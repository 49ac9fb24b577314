// What an operator does while the faults happen. Each command checks that what it reports is true.
import { buffer } from "node:stream/consumers";
import type { PinnedVolumeJson } from "@waggle/client";
import type { Random } from "@waggle/simkit";
import { backUpAll } from "../../../src/internal-backups.ts";
import { formatUnlockKey } from "../../../src/internal-maintenance.ts";
import { EPOCH_MS } from "../../../src/testing/host.ts";
import type { SimulatedHost } from "../../../src/testing/index.ts";
import { SHOP } from "../shop.ts";
import { check } from "./rules.ts";
import type { Site } from "./site.ts";
import { ROWS, specOf } from "./stack.ts";

/** Resolves to what the command reports. It rejects if the command is refused or fails. */
type Command = (site: Site, random: Random) => Promise<string>;

const KEY = formatUnlockKey(Buffer.alloc(32, 1).toString("base64"));

const rollBack =
  (withData: boolean): Command =>
  async (site, random) => {
    // The first revision has only the services with volumes.
    const good = (await site.control.listDeployments(SHOP)).filter(
      ({ number, state }) => number > 1 && state === "deployed",
    );
    const accept = ["unreachable-writer"];
    return deploy(site, { withData, rollbackTo: random.pick(good).number, accept });
  };

export const COMMANDS = {
  deploy: (site) => deploy(site, { spec: specOf(site.settings, ++site.version) }),
  rollback: rollBack(false),
  "rollback with data": rollBack(true),
  restore: async (site, random) => {
    const { volumes } = site.swarm.leader!.client;
    const { ID } = random.pick((await volumes.history(ROWS)).Entries);
    return follow(site, await volumes.restore(ROWS, ID));
  },
  move: (site, random) => move(site, random.pick(site.volumeNames), random),
  // It takes a machine out of service for a while, as for maintenance.
  drain: async (site, random) => {
    const host = random.pick(site.swarm.hosts);
    for (const name of site.volumeNames) {
      if (site.volume(name)?.nodeId === host.nodeId) await move(site, name, random);
    }
    await site.setAvailability(host, "drain");
    return `${host.name} is drained`;
  },
  backup: async (site) => {
    const parts = backUpAll(site.swarm.leader!.client, { key: KEY, say: () => undefined });
    return `${(await buffer(parts)).length} bytes`;
  },
} satisfies Record<string, Command>;

export type CommandName = keyof typeof COMMANDS;

async function deploy(site: Site, request: Parameters<Site["deploy"]>[0]): Promise<string> {
  const { number, state, rollbackTo, failure } = await site.deploy(request);
  const subject = `revision ${number}${rollbackTo ? `, a rollback to ${rollbackTo}` : ""}`;
  return `${subject}: ${failure?.message ?? state}`;
}

async function move(site: Site, name: string, random: Random): Promise<string> {
  const isTarget = ({ nodeId }: SimulatedHost) => nodeId !== site.volume(name)?.nodeId;
  const target = random.pick(site.swarm.hosts.filter(isTarget));
  site.say(`volume move ${name} ${target.name}`);
  const { volumes } = site.swarm.leader!.client;
  return follow(site, await volumes.move(name, target.name, { replace: true }));
}

async function follow(site: Site, begun: PinnedVolumeJson): Promise<string> {
  const beganAtMs = EPOCH_MS + site.swarm.nowMs;
  const { volumes } = site.swarm.leader!.client;
  const { Name, Node } = await volumes.waitForMove(begun, { timeoutMs: 60_000 });
  const { fencedAtMs = 0 } = site.volume(Name)?.standby?.lastFailover ?? {};
  check(fencedAtMs < beganAtMs, "2. a command that a failover has replaced reports no success");
  return `${Name} is on ${Node?.Hostname}`;
}
