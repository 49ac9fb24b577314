import type { Random } from "@waggle/simkit";
import type { SimulatedHost } from "../../../src/testing/index.ts";
import type { Site } from "./site.ts";

/** Begins a fault. Those of the network last until `heal`; the others end by themselves. */
type Fault = (site: Site, host: SimulatedHost, random: Random) => void;

/** Shorter than a lease, about as long as a failover takes, or longer. */
function durationMs(random: Random): number {
  return random.range(
    ...random.pick<[number, number]>([
      [1_000, 20_000],
      [22_000, 38_000],
      [38_000, 60_000],
    ]),
  );
}

function startLater({ swarm }: Site, host: SimulatedHost, delayMs: number): void {
  swarm.setTimer(delayMs, () => {
    if (!host.isStarted) void host.start();
  });
}

const crash =
  (kind: "power" | "process"): Fault =>
  (site, host, random) => {
    host.crash(kind);
    startLater(site, host, durationMs(random));
  };

const othersOf = ({ swarm }: Site, host: SimulatedHost) =>
  swarm.hosts.filter((other) => other !== host);

export const FAULTS = {
  partition: ({ swarm }, host) => swarm.cutOff(host),
  "one-way partition": (site, host, random) => {
    for (const other of othersOf(site, host)) {
      if (random.chance(0.5)) site.swarm.network.cut(host, other);
      else if (random.chance(0.8)) site.swarm.network.cut(other, host);
    }
  },
  "late responses": (site, host, random) => {
    const latencyMs = [100, random.pick([3_000, 7_000, 40_000])] as const;
    for (const other of othersOf(site, host)) site.swarm.network.slow(other, host, latencyMs);
  },
  freeze: (_site, host, random) => host.freeze(durationMs(random)),
  // The node has got a renewal, and freezes before the kernel has it.
  "late renewal": (_site, host, random) => {
    const frozenMs = durationMs(random);
    host.fences.beforeNextApply = () => host.freeze(frozenMs);
  },
  "power cut": crash("power"),
  "killed node": crash("process"),
  restart: (site, host, random) => {
    const delayMs = durationMs(random);
    if (host.isRunning) void host.stop().then(() => startLater(site, host, delayMs));
  },
  "frozen Engine": (_site, host, random) => host.tasks.stopEngine("freeze", durationMs(random)),
  "crashed task": (_site, { tasks }) => tasks.running().forEach((id) => tasks.kill(id)),
  "clock step": (_site, host, random) => void (host.clockAheadMs = random.range(-60_000, 60_000)),
  "change of leader": ({ swarm }) => void swarm.leader?.manager?.transferLeadership(),
  heal: ({ swarm }) => swarm.network.heal(),
} satisfies Record<string, Fault>;

export type FaultName = keyof typeof FAULTS;

/** The faults with which the swarm can lose a host. */
export const LOSSES: readonly FaultName[] = [
  "partition",
  "one-way partition",
  "late responses",
  "freeze",
  "late renewal",
  "power cut",
  "killed node",
];
