// Partial and one-way partitions that last. Gossip and sessions then disagree about a node.
import type { Random } from "@waggle/simkit";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";

/** After this time, a node that cannot get tasks is not ready. */
const NOT_READY_WITHIN_MS = 45_000;
/** After this further time, its tasks run elsewhere. */
const REPLACED_WITHIN_MS = 180_000;

export interface Cuts {
  readonly kind: string;
  readonly links: readonly (readonly [from: SimulatedHost, to: SimulatedHost])[];
  /** The hosts that reach no manager with a quorum. All others can have a session. */
  readonly lost: readonly SimulatedHost[];
}

/** The first `managerCount` hosts are the managers. The cuts leave them a quorum. */
export function chooseCuts(
  { hosts, leader }: SimulatedSwarm,
  managerCount: number,
  random: Random,
): Cuts {
  const [managers, workers] = [hosts.slice(0, managerCount), hosts.slice(managerCount)];
  const direction = random.pick(["in", "out", "both"] as const);
  const cut = (host: SimulatedHost, others: readonly SimulatedHost[]): Cuts["links"] => [
    ...(direction === "in" ? [] : others.map((other) => [host, other] as const)),
    ...(direction === "out" ? [] : others.map((other) => [other, host] as const)),
  ];
  const worker = random.pick(workers);
  const manager = random.pick([leader!, ...managers]);
  const majority = managers.filter((host) => host !== manager);
  const otherWorkers = workers.filter((host) => host !== worker);
  const ofWorkers = [
    { kind: "worker from managers", links: cut(worker, managers), lost: [worker] },
    { kind: "worker from workers", links: cut(worker, otherWorkers), lost: [] },
  ];
  const ofManagers = [
    { kind: "manager from managers", links: cut(manager, majority), lost: [manager] },
    {
      kind: "manager and worker from managers",
      links: [...cut(manager, majority), ...cut(worker, majority)],
      lost: [manager, worker],
    },
  ];
  const cuts = random.pick<Cuts>(
    managerCount === 1 ? ofWorkers : [...ofWorkers, ...ofManagers, ...ofManagers],
  );
  return { ...cuts, kind: `cut of a ${cuts.kind} (${direction})` };
}

/**
 * Lost nodes get no new tasks, and lose their old ones. All others keep theirs, whatever gossip
 * says. Expects one task for each host.
 */
export async function checkCuts(swarm: SimulatedSwarm, { links, lost }: Cuts): Promise<void> {
  const others = swarm.hosts.filter((host) => !lost.includes(host));
  const running = () => others.flatMap(({ tasks }) => tasks.running());
  const before = running();
  for (const [from, to] of links) swarm.network.cut(from, to);
  await swarm.advance(NOT_READY_WITHIN_MS);
  const { client } = others[0]!;
  for (const { ID, Status } of await swarm.settle(client.nodes.list())) {
    const host = lost.find(({ nodeId }) => nodeId === ID);
    if (host !== undefined && Status.State === "ready") {
      throw new Error(`${host.name} cannot get tasks, but is ready`);
    }
  }
  const endMs = swarm.nowMs + REPLACED_WITHIN_MS;
  while (running().length < swarm.hosts.length) {
    if (swarm.nowMs > endMs) throw new Error("the tasks of lost nodes were not replaced");
    await swarm.advance(1_000);
  }
  const moved = before.filter((id) => !running().includes(id));
  if (moved.length > 0) throw new Error(`${moved.length} tasks of nodes with a session moved`);
}
