import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import {
  STANDBY_EVERY_LABEL,
  STANDBY_FAILOVER_LABEL,
  STANDBY_MAX_PAUSE_LABEL,
} from "@waggle/swarm-state";
import { findPostgres, type Host, loadPostgresImage, missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import { type PartOptions, type Report, row, seconds } from "./figures.ts";
import { startOn } from "./start-on.ts";
import { SCALE_MB } from "./volumes/postgres.ts";

const WAIT = { timeoutMs: 600_000, pollMs: 250 };
const INSERT = "insert into orders default values returning pg_postmaster_start_time()";

/** Begins a fault, and resolves to a function that ends it. */
type Fault = (swarm: HostSwarm, machine: Machine) => Promise<() => unknown>;

const FAULTS: Readonly<Record<string, Fault>> = {
  "power cut": async (swarm, machine) => {
    await swarm.crash(machine);
    return () => swarm.restart(machine);
  },
  partition: async (_swarm, { host }) => {
    await host.cutOff();
    return () => host.reconnect();
  },
  "frozen node": (_swarm, { node }) => {
    process.kill(node.pid!, "SIGSTOP");
    return Promise.resolve(() => process.kill(node.pid!, "SIGCONT"));
  },
};

export function missingForFailover(): string | undefined {
  if (findPostgres() === undefined) return "it needs PostgreSQL: apt-get install postgresql";
  return missingForHosts({ engines: true });
}

/**
 * Measures the automatic failover of PostgreSQL among three managers, with a client on each side.
 * @throws if the old database confirms a write after the new one has started.
 */
export async function measureFailover(options: PartOptions): Promise<Report> {
  const { rounds, isQuick, say, megabytes = isQuick ? 100 : 1_000 } = options;
  await using swarm = await HostSwarm.create({ managers: 3, workers: 0, program: installNode });
  await Promise.all([swarm.start(), loadPostgresImage(swarm.hosts.all)]);
  say(`a database of ${megabytes} MB`);
  await createDatabase(swarm.machines[0]!, megabytes);
  const figures = Object.keys(FAULTS).map((name) => ({
    name,
    awayMs: [] as number[],
    gapMs: [] as number[],
  }));
  for (let round = 1; round <= rounds; round++) {
    for (const { name, awayMs, gapMs } of figures) {
      const result = await loseHome(swarm, FAULTS[name]!);
      say(
        `${name} ${round}: ${seconds(result.awayMs)}, with ${seconds(result.gapMs)} between the writers`,
      );
      awayMs.push(result.awayMs);
      gapMs.push(result.gapMs);
    }
  }
  const rows = figures.flatMap(({ name, awayMs, gapMs }) => [
    row(`${name} → first write of the new database`, awayMs),
    row(`${name}: last old write → new container`, gapMs),
  ]);
  return { rows, json: { failover: figures } };
}

async function createDatabase({ host, node }: Machine, megabytes: number): Promise<void> {
  const Mounts = [{ Type: "volume" as const, Source: "data", Target: "/var/lib/postgresql/data" }];
  const Args = ["postgres", "-c", "max_wal_size=128MB"];
  await node.client.services.create({
    Name: "db",
    Labels: { "waggle.pin-volumes": "true" },
    EndpointSpec: { Ports: [{ TargetPort: 5432, PublishedPort: 5432 }] },
    TaskTemplate: { ContainerSpec: { Image: "waggle-postgres:1", Args, Mounts } },
  });
  await waitUntil("the database", () => query(host, "create table orders (id serial)"), WAIT);
  const scale = `--scale=${Math.ceil(megabytes / SCALE_MB)}`;
  await host.run(clientOn(host, "pgbench", "--initialize", "--init-steps=dtGvp", scale), WAIT);
  const Labels = {
    [STANDBY_EVERY_LABEL]: "30s",
    [STANDBY_MAX_PAUSE_LABEL]: "30s",
    [STANDBY_FAILOVER_LABEL]: "auto",
  };
  await node.client.services.update("db", (spec) => ({ ...spec, Labels }));
}

async function loseHome(
  swarm: HostSwarm,
  fault: Fault,
): Promise<{ awayMs: number; gapMs: number }> {
  const [home, standby] = await untilArmed(swarm);
  const oldServer = await waitUntil("the old database", () => query(home.host, INSERT), WAIT);
  // One open connection, which also gets any response that the fence has held back.
  const beside = startOn(home.host, clientOn(home.host, "psql", "-XAtq"));
  let lastOldMs: number | undefined;
  beside.output.on("line", () => (lastOldMs = Date.now()));
  beside.input.write(`${INSERT} \\watch 0.05\n`);
  await waitUntil("the client beside it", () => lastOldMs);

  const faultMs = Date.now();
  const endFault = await fault(swarm, home);
  const isNew = async (): Promise<true | undefined> => {
    if ((await query(standby.host, INSERT)) !== oldServer) return true;
    lastOldMs = Date.now();
    return undefined;
  };
  await waitUntil("the new database", isNew, WAIT);
  const awayMs = Date.now() - faultMs;
  const id = (await standby.host.docker(["ps", "--quiet", "--filter=volume=data"])).trim();
  const started = await standby.host.docker(["inspect", "--format={{.State.StartedAt}}", id]);

  await endFault();
  // The next failover is automatic only after the old data were removed.
  const remove = () => standby.node.client.volumes.remove("data", { node: home.host.name });
  await waitUntil("the old data to be removed", () => remove().then(() => true), WAIT);
  await sleep(5_000);
  beside.kill();
  const gapMs = Date.parse(started.trim()) - lastOldMs!;
  if (gapMs <= 0) throw new Error(`two writers, for ${seconds(-gapMs)}`);
  return { awayMs, gapMs };
}

/** Resolves to the machines of the volume and of its copy. */
async function untilArmed({ machines }: HostSwarm): Promise<[Machine, Machine]> {
  const find = async () => {
    const volume = await machines[0]!.node.client.volumes.inspect("data");
    return volume.Standby?.AutoFailover?.Armed === true ? volume : undefined;
  };
  const { Node, Standby } = await waitUntil("the lease", find, WAIT);
  const machineOf = (name?: string): Machine => machines.find(({ host }) => host.name === name)!;
  return [machineOf(Node?.Hostname), machineOf(Standby?.Copy?.Node.Hostname)];
}

function query(host: Host, sql: string): Promise<string> {
  return host.run(clientOn(host, "psql", "-XAtq", "-c", sql), { timeoutMs: 5_000 });
}

/** A client that uses the published port of its own host. */
function clientOn({ address }: Host, program: string, ...args: string[]): string[] {
  return [
    join(findPostgres()!, "bin", program),
    ...args,
    `host=${address} user=postgres connect_timeout=2`,
  ];
}
