import { setTimeout as sleep } from "node:timers/promises";
import type { Client, PinnedVolumeJson } from "@waggle/client";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { STANDBY_EVERY_LABEL } from "@waggle/swarm-state/internal";
import { loadTestImage, missingForHosts } from "@waggle/test-hosts";
import { statusOf } from "../support/processes.ts";
import { volumeFolder } from "../support/stores.ts";
import { installNode } from "./built-node.ts";
import { megabytesOf, type PartOptions, type Report, textRow } from "./figures.ts";
import { watchLeader } from "./offsite/watch-leader.ts";
import { watchingEventLoop } from "./orchestration/managers.ts";
import { limitUplink, sentBytes } from "./uplinks.ts";

/** A node sends four copies at the same time, so 20 volumes need five workers. */
const [VOLUMES, WORKERS] = [20, ["h4", "h5", "h6", "h7", "h8"]];
const [OFTEN_MS, RARELY_MS] = [3_000, 86_400_000];
const IDLE_MS = 5_000;
const WAIT = { timeoutMs: 900_000, pollMs: 500 };

interface Site {
  readonly swarm: HostSwarm;
  readonly leader: Machine;
}

type Figures = Awaited<ReturnType<typeof measureWork>>;

export function missingForManyCopies(): string | undefined {
  return missingForHosts({ engines: true, programs: { tc: "iproute2" } });
}

/**
 * Measures what the standby copies of 20 volumes at once do to the leader, beside one volume and
 * none. Then repeats that with a limited uplink on every host. Ignores `rounds`.
 */
export async function measureManyCopies(options: PartOptions): Promise<Report> {
  const { isQuick, say, megabytes = isQuick ? 5 : 50, megabits = 100 } = options;
  await using swarm = await HostSwarm.create({
    managers: 3,
    workers: WORKERS.length,
    engines: WORKERS,
    program: installNode,
    // Real managers do not share their cores with the workers.
    nodeOptions: ({ host, isManager }) => ({
      launcher: host.command(isManager ? watchingEventLoop() : ["nice", "--adjustment=15"]),
    }),
  });
  say(`starting ${VOLUMES} services with standby copies on ${WORKERS.length} workers`);
  await Promise.all([swarm.start(), loadTestImage(swarm.workers.map(({ host }) => host))]);
  const site = { swarm, leader: await findLeader(swarm) };
  const names = await createServices(site.leader.node.client);

  const runs: { what: string; figures: Figures }[] = [];
  const note = (what: string, figures: Figures): void => {
    runs.push({ what, figures });
    for (const row of rowsOf(what, figures)) say(row);
  };
  note("no copy", await measureWork(site, 0, () => sleep(IDLE_MS)));
  for (const link of ["no limit", `${megabits} Mbit/s`]) {
    if (link !== "no limit") {
      for (const { host } of swarm.machines) await limitUplink(host, megabits);
    }
    note(`1 volume, ${link}`, await measureRound(site, names.slice(0, 1), megabytes));
    note(`${VOLUMES} volumes, ${link}`, await measureRound(site, names, megabytes));
  }
  return {
    rows: runs.flatMap(({ what, figures }) => rowsOf(what, figures)),
    json: { manyCopies: { megabytes, megabits, runs } },
  };
}

async function findLeader({ managers }: HostSwarm): Promise<Machine> {
  const nodes = await managers[0]!.node.client.nodes.list();
  const { Description } = nodes.find(({ ManagerStatus }) => ManagerStatus?.Leader === true)!;
  return managers.find(({ host }) => host.name === Description.Hostname)!;
}

/** Each service has one volume, which has its name. Resolves when each has a first, empty copy. */
async function createServices(api: Client): Promise<string[]> {
  const names = Array.from({ length: VOLUMES }, (_, index) => `data${index}`);
  for (const Name of names) {
    const Mounts = [{ Type: "volume" as const, Source: Name, Target: "/data" }];
    await api.services.create({
      Name,
      Labels: labelsOf(RARELY_MS),
      TaskTemplate: { ContainerSpec: { Image: "waggle-test:1", Args: ["sleep", "inf"], Mounts } },
    });
  }
  await untilAll(api, names, ({ Standby }) => Standby?.Copy !== undefined);
  return names;
}

function labelsOf(everyMs: number): Record<string, string> {
  return { "waggle.pin-volumes": "true", [STANDBY_EVERY_LABEL]: `${everyMs}ms` };
}

function untilAll(
  api: Client,
  names: readonly string[],
  isDone: (volume: PinnedVolumeJson) => boolean,
): Promise<PinnedVolumeJson[]> {
  const list = async () => (await api.volumes.list()).filter(({ Name }) => names.includes(Name));
  const check = async () => {
    const volumes = await list();
    return volumes.filter(isDone).length === names.length ? volumes : undefined;
  };
  const describe = async () => JSON.stringify((await list()).filter((each) => !isDone(each)));
  return waitUntil("the standby copies", check, { ...WAIT, describe });
}

/** Replaces the data of the volumes by random bytes, and has them all copied at the same time. */
async function measureRound(site: Site, names: readonly string[], megabytes: number) {
  const api = site.leader.node.client;
  const before = new Map<string, string>();
  for (const { Name, Node, Standby } of await untilAll(api, names, () => true)) {
    const host = site.swarm.hosts.get(Node!.Hostname);
    const script = 'head --bytes="$2"MB /dev/urandom >"$1/file"; sync "$1/file"';
    await host.run(["sh", "-ec", script, "sh", volumeFolder(host, Name), String(megabytes)], WAIT);
    before.set(Name, Standby!.Copy!.Time);
  }
  await sleep(OFTEN_MS);
  const isCopied = ({ Name, Standby }: PinnedVolumeJson) =>
    Standby!.Copy!.Time !== before.get(Name);
  const setEvery = (name: string, everyMs: number) =>
    waitUntil("a leader", async () => {
      await api.services.update(name, (spec) => ({ ...spec, Labels: labelsOf(everyMs) }));
      return true;
    });
  return measureWork(site, names.length * megabytes * 1e6, async () => {
    // The leader begins a copy when it takes the short interval, and takes the long one after it.
    for (const name of names) await setEvery(name, OFTEN_MS);
    await untilAll(api, names, ({ Standby }) => Standby!.EveryMs === OFTEN_MS);
    for (const name of names) await setEvery(name, RARELY_MS);
    await untilAll(api, names, isCopied);
  });
}

async function measureWork({ swarm, leader }: Site, bytes: number, work: () => Promise<void>) {
  const cpuMsOf = ({ node }: Machine): number => statusOf(node.pid!)!.cpuMs;
  const read = async () => ({
    leaderCpuMs: cpuMsOf(leader),
    allCpuMs: swarm.machines.reduce((sum, machine) => sum + cpuMsOf(machine), 0),
    leaderBytes: await sentBytes([leader.host]),
  });
  const before = await read();
  const [elapsedMs, cost] = await watchLeader(leader.node, async () => {
    const startMs = performance.now();
    await work();
    return performance.now() - startMs;
  });
  const after = await read();
  return {
    ...cost,
    bytes,
    elapsedMs,
    leaderCpuMs: after.leaderCpuMs - before.leaderCpuMs,
    allCpuMs: after.allCpuMs - before.allCpuMs,
    leaderBytes: after.leaderBytes - before.leaderBytes,
  };
}

function rowsOf(what: string, figures: Figures): string[] {
  const { bytes, elapsedMs, leaderCpuMs, allCpuMs, leaderBytes, pauseMs, growthMb } = figures;
  const { medianWriteMs, slowestWriteMs, failedWrites, elections } = figures;
  const writes = textRow(
    `${what}: writes`,
    `median ${medianWriteMs.toFixed(0)} ms, worst ${slowestWriteMs.toFixed(0)} ms, ${failedWrites} failed, ${elections} elections`,
  );
  if (bytes === 0) return [writes];
  const cpu = `${((leaderCpuMs / bytes) * 1e6).toFixed(1)} s of CPU per GB, ${((100 * leaderCpuMs) / allCpuMs).toFixed(0)} % of all nodes'`;
  return [
    textRow(`${what}: rate`, `${megabytesOf((bytes / elapsedMs) * 1_000)}/s`),
    textRow(
      `${what}: leader`,
      `sent ${megabytesOf(leaderBytes)}; ${cpu}; longest stall ${pauseMs} ms; ${growthMb} MB more memory`,
    ),
    writes,
  ];
}
