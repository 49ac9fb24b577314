import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { Random } from "@waggle/simkit";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";
import type { Administrator } from "./administrator.ts";
import type { DataLedger } from "./data-ledger.ts";

const KEY = `SWMKEY-1-${"A".repeat(43)}`;
const ADDRESSES = { listenAddress: "", advertiseAddress: "", dryRun: false };
/** After this time, the last manager knows that it has no quorum. */
const NOTICE_MS = 6_000;

export interface DisasterOptions {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly administrator: Administrator;
  readonly ledger: DataLedger;
  readonly count: (what: string) => void;
}

/**
 * A healthy swarm loses its managers, and the last seconds of its state, in which a volume may have
 * moved. It is recovered from a manager that was cut off, or restored from a backup. The volumes of
 * the managers' hosts survive.
 */
export async function loseManagers(options: DisasterOptions): Promise<void> {
  const { swarm, random, administrator, ledger, count } = options;
  const managers = swarm.hosts.filter(({ manager }) => manager !== undefined);
  const followers = managers.filter((host) => host !== swarm.leader);
  const recovers = managers.length >= 3 && random.chance(0.6);
  const last = random.pick(recovers ? followers : managers);
  count(recovers ? "force a new cluster" : "restore a backup");
  const knowsOfMove = random.chance(0.5);
  if (knowsOfMove) await swarm.settle(administrator.moveVolume({ mayImport: false }));
  await swarm.advance(random.range(0, 3_000));
  const { index } = last.manager!.store.view();
  if (recovers) swarm.cutOff(last);
  const backup = recovers
    ? undefined
    : await swarm.settle(last.membership.backup!(KEY, { withLayers: true }).then(buffer));
  if (!knowsOfMove) void administrator.moveVolume({ mayImport: false });
  if (random.chance(0.3)) void administrator.deploy();
  await swarm.advance(random.range(0, 15_000));
  ledger.work();

  const lost = managers.filter((host) => !recovers || host !== last);
  for (const host of lost) host.wipe();
  ledger.rewind(index);
  swarm.network.heal();
  await swarm.settle(Promise.all(lost.map((host) => host.start())));
  if (backup === undefined) await swarm.advance(NOTICE_MS);
  await swarm.settle(backup === undefined ? recover(last) : restore(last, backup));
  while (swarm.leader === undefined) await swarm.advance(100);
  for (const host of managers) if (host !== last) await swarm.settle(swarm.join(host, "worker"));
}

function recover({ membership }: SimulatedHost): Promise<unknown> {
  return membership.recover!(ADDRESSES);
}

function restore({ membership }: SimulatedHost, backup: Buffer): Promise<unknown> {
  const file = Readable.from([backup]);
  const settings = { key: KEY, availability: undefined, withoutNodes: false };
  return membership.restore!({ ...ADDRESSES, ...settings, file });
}
