import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import {
  STACK_LABEL,
  STANDBY_EVERY_LABEL,
  STANDBY_FAILOVER_LABEL,
  STANDBY_MAX_PAUSE_LABEL,
} from "@waggle/swarm-state/internal";
import { findPostgres, type Host, loadPostgresImage, missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import { type PartOptions, type Report, row, seconds, summary, textRow } from "./figures.ts";
import { startOn } from "./start-on.ts";
import { SCALE_MB } from "./volumes/postgres.ts";

const WAIT = { timeoutMs: 600_000, pollMs: 250 };
const EVERY_MS = 30_000;
const STACK = { [STACK_LABEL]: "shop" };
const IMAGE = "waggle-postgres:1";
const TABLE = "create table orders (client text)";

const insertFor = (client: string): string =>
  `insert into orders (client) values ('${client}') returning pg_postmaster_start_time()`;

/**
 * Each request stores a row, and is answered with the start time of the database. As many servers
 * do, it exits when it loses its connection, or gets none.
 */
const WEB_SERVER = `mkdir -p /tmp/www/cgi-bin
cat >/tmp/www/cgi-bin/order <<END
#!/bin/sh
printf 'Content-Type: text/plain\\n\\n'
PATH=$PATH PGCONNECT_TIMEOUT=2 psql -XAtq -h db -U postgres -c "${insertFor("web")}"
END
chmod +x /tmp/www/cgi-bin/order
psql -h db -c 'select 1' && httpd -h /tmp/www && exec psql -h db -c 'select pg_sleep(1e9)'`;

interface Outcome {
  readonly awayMs: number;
  readonly gapMs: number;
  /** The confirmed writes that the new database lacks, and the time that they span. */
  readonly asideWrites: number;
  readonly asideMs: number;
}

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
 * Measures the automatic failover of PostgreSQL among three managers, until a web server in front
 * of it answers again. Another client writes beside the old database.
 * @throws if the old database confirms a write after the new one has started.
 */
export async function measureFailover(options: PartOptions): Promise<Report> {
  const { rounds, isQuick, say, megabytes = isQuick ? 100 : 1_000 } = options;
  await using swarm = await HostSwarm.create({ managers: 3, workers: 0, program: installNode });
  await Promise.all([swarm.start(), loadPostgresImage(swarm.hosts.all)]);
  say(`a database of ${megabytes} MB`);
  await createSite(swarm.machines[0]!, megabytes);
  const figures = Object.keys(FAULTS).map((name) => ({ name, outcomes: [] as Outcome[] }));
  for (let round = 1; round <= rounds; round++) {
    for (const { name, outcomes } of figures) {
      // The faults are spread over the time between two copies.
      const delayMs = isQuick ? 0 : ((round - 0.5) / rounds) * EVERY_MS;
      const outcome = await loseHome(swarm, FAULTS[name]!, { client: `${name} ${round}`, delayMs });
      const { awayMs, gapMs, asideWrites, asideMs } = outcome;
      say(
        `${name} ${round}: ${seconds(awayMs)}, with ${seconds(gapMs)} between the writers;` +
          ` ${asideWrites} writes of ${seconds(asideMs)} were set aside`,
      );
      outcomes.push(outcome);
    }
  }
  return { rows: figures.flatMap(rowsOf), json: { failover: figures } };
}

function rowsOf({ name, outcomes }: { name: string; outcomes: readonly Outcome[] }): string[] {
  const all = (key: keyof Outcome): number[] => outcomes.map((outcome) => outcome[key]);
  const { median, worst } = summary(all("asideWrites"));
  return [
    row(`${name} → first good answer of the web server`, all("awayMs")),
    textRow(
      `${name}: last old write → new container`,
      `least ${seconds(Math.min(...all("gapMs")))}`,
    ),
    textRow(`${name}: writes set aside`, `median ${median}, worst ${worst}`),
    row(`${name}: their time span`, all("asideMs")),
  ];
}

async function createSite({ host, node }: Machine, megabytes: number): Promise<void> {
  const { networks, services } = node.client;
  const Networks = [{ Target: (await networks.create({ Name: "shop", Driver: "overlay" })).Id }];
  const Mounts = [{ Type: "volume" as const, Source: "data", Target: "/var/lib/postgresql/data" }];
  const Args = ["postgres", "-c", "max_wal_size=128MB"];
  await services.create({
    Name: "db",
    Labels: { ...STACK, "waggle.pin-volumes": "true" },
    EndpointSpec: { Ports: [{ TargetPort: 5432, PublishedPort: 5432 }] },
    TaskTemplate: { ContainerSpec: { Image: IMAGE, Args, Mounts }, Networks },
  });
  await waitUntil("the database", () => query(host, TABLE), WAIT);
  const scale = `--scale=${Math.ceil(megabytes / SCALE_MB)}`;
  await host.run(clientOn(host, "pgbench", "--initialize", "--init-steps=dtGvp", scale), WAIT);
  await services.create({
    Name: "web",
    Labels: STACK,
    EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] },
    TaskTemplate: {
      ContainerSpec: { Image: IMAGE, Args: ["sh", "-c", WEB_SERVER], Env: ["PGCONNECT_TIMEOUT=2"] },
      RestartPolicy: { Condition: "on-failure", MaxAttempts: 1 },
      Networks,
    },
  });
  const Labels = {
    ...STACK,
    [STANDBY_EVERY_LABEL]: `${EVERY_MS}ms`,
    [STANDBY_MAX_PAUSE_LABEL]: "30s",
    [STANDBY_FAILOVER_LABEL]: "auto",
  };
  await services.update("db", (spec) => ({ ...spec, Labels }));
}

async function loseHome(
  swarm: HostSwarm,
  fault: Fault,
  { client, delayMs }: { readonly client: string; readonly delayMs: number },
): Promise<Outcome> {
  const [home, standby] = await untilArmed(swarm);
  const oldServer = await waitUntil("the web server", () => order(standby.host), WAIT);
  // One open connection, which also gets any response that the fence has held back.
  const beside = startOn(home.host, clientOn(home.host, "psql", "-XAtq"));
  const writesMs: number[] = [];
  let lastAnswerMs = 0;
  beside.output.on("line", (line: string) => line !== "" && writesMs.push(Date.now()));
  beside.input.write(`${insertFor(client)} \\watch 0.05\n`);
  await waitUntil("the client beside it", () => writesMs[0]);
  await untilNextCopy(home);
  await sleep(delayMs);

  const faultMs = Date.now();
  const endFault = await fault(swarm, home);
  const isNew = async (): Promise<true | undefined> => {
    if ((await order(standby.host)) !== oldServer) return true;
    lastAnswerMs = Date.now();
    return undefined;
  };
  await waitUntil("the new database", isNew, WAIT);
  const awayMs = Date.now() - faultMs;
  const id = (await standby.host.docker(["ps", "--quiet", "--filter=volume=data"])).trim();
  const started = await standby.host.docker(["inspect", "--format={{.State.StartedAt}}", id]);
  const count = `select count(*) from orders where client = '${client}'`;
  const aside = writesMs.slice(Number(await query(standby.host, count)));

  await endFault();
  // The next failover is automatic only after the old data were removed.
  const remove = () => standby.node.client.volumes.remove("data", { node: home.host.name });
  await waitUntil("the old data to be removed", () => remove().then(() => true), WAIT);
  await sleep(5_000);
  beside.kill();
  const gapMs = Date.parse(started.trim()) - Math.max(lastAnswerMs, writesMs.at(-1)!);
  if (gapMs <= 0) throw new Error(`two writers, for ${seconds(-gapMs)}`);
  const asideMs = (aside.at(-1) ?? 0) - (aside[0] ?? 0);
  return { awayMs, gapMs, asideWrites: aside.length, asideMs };
}

/** Waits for a copy that has some of the writes from now on. */
async function untilNextCopy({ node }: Machine): Promise<void> {
  const nowMs = Date.now();
  const isNewer = async (): Promise<true | undefined> => {
    const { Standby } = await node.client.volumes.inspect("data");
    return Date.parse(Standby?.Copy?.Time ?? "") > nowMs || undefined;
  };
  await waitUntil("the next copy", isNewer, WAIT);
}

/** Asks the web server through the host's published port. Rejects without a good answer. */
async function order(host: Host): Promise<string> {
  const url = `http://${host.address}:8080/cgi-bin/order`;
  const answer = await host.run(["curl", "--silent", "--fail", "--max-time", "1", url]);
  if (answer.trim() === "") throw new Error("the web server has no database");
  return answer;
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
