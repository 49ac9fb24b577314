import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { nodeId } from "../../src/index.ts";
import { createTestCluster } from "../../src/testing/index.ts";
import { Register } from "../register.ts";
import { createKeyValueApplication } from "../simulation/operator/application.ts";
import type { Machine } from "../simulation/operator/machine.ts";
import { Site } from "../simulation/operator/site.ts";

type Founders = [Machine, Machine, Machine, ...Machine[]];

/** Runs a script in virtual time. */
export async function play(script: (site: Site) => Promise<void>, seed = 1): Promise<void> {
  const world = await createTestCluster({ seed, members: 0, stateMachine: () => new Register() });
  await world.settle(script(new Site(world, createKeyValueApplication)), { timeoutMs: 300_000 });
}

/** The machines of a new group. They do not run yet. */
export function prepare(site: Site, length: number): Founders {
  site.openGroup();
  const founders = Array.from({ length }, (_, at) => nodeId(at + 1));
  const machines = founders.map((id) => site.addMachine(id));
  for (const machine of machines) machine.founders = founders;
  return machines as Founders;
}

/** The machines of a new, running group, with its leader first. */
export async function found(site: Site, length: number): Promise<Founders> {
  const machines = prepare(site, length);
  await site.repair();
  const leader = await site.leader();
  return [leader, ...machines.filter((machine) => machine !== leader)] as Founders;
}

export const write = ({ process }: Machine, value: string) =>
  process!.serve({ key: "key", operation: { kind: "write", value } });

export const read = ({ process }: Machine) =>
  process!.serve({ key: "key", operation: { kind: "read" } });

/** Stops a machine, and copies its log into a new store, without the metadata. */
export async function copyLog(machine: Machine): Promise<void> {
  machine.crash();
  const from = await machine.openStore();
  const { snapshot, entries, hardState } = from.initial();
  const reader = (await from.openSnapshot())!;
  const data = await buffer(reader.chunks());
  for (const each of [reader, from]) await each.close();
  machine.replaceDisk();
  const to = await machine.openStore();
  await to.saveSnapshot(snapshot!, Readable.from([data]), { truncateLog: true });
  const tail = entries.filter(({ index }) => index > snapshot!.index);
  await to.append({ entries: tail, hardState, sync: true });
  await to.close();
}

/** Starts a machine, and returns the error with which it stops. */
export async function startToFail(site: Site, machine: Machine): Promise<unknown> {
  await machine.start();
  await site.until(`member ${machine.id} fails`, () => machine.failure !== undefined);
  return machine.failure;
}
