import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { createLaptop, type Laptop, startCommand, waitUntil } from "@waggle/local-swarm/testing";
import { findPostgres, loadPostgresImage, missingForHosts } from "@waggle/test-hosts";
import { buildNode } from "./built-node.ts";
import { median, type PartOptions, type Report, row, textRow } from "./figures.ts";
import { watchMemory } from "./watch-memory.ts";

/** The laptop's port for each way to the database. Its hosts have their own networks. */
const PORTS = { sshL: 15_001, overSsh: 15_002, overTls: 15_003 } as const;
const STALLED_READERS = 10;
const STALL_MS = 10_000;
const HOUR_MS = 3_600_000;

export function missingForForward(): string | undefined {
  if (findPostgres() === undefined) return "apt-get install postgresql";
  return missingForHosts({ engines: true, programs: { nft: "nftables", ssh: "openssh-server" } });
}

/**
 * Times `pg_dump` of a database on a worker through `swarm-node port-forward`, in turns with
 * `ssh -L` straight to that worker.
 */
export async function measureForward(options: PartOptions): Promise<Report> {
  const { rounds, isQuick, say, megabytes = isQuick ? 100 : 1_000 } = options;
  process.env["WAGGLE_BUILT_PROGRAM"] = buildNode();
  await using laptop = await createLaptop({ servers: 2, engines: true });
  say(`starting a database of ${megabytes} MB`);
  await startDatabase(laptop);
  await openTunnels(laptop);
  const shell = (script: string) => laptop.shell(script, { timeoutMs: HOUR_MS });
  const client = (program: string, port: number): string =>
    `${findPostgres()!}/bin/${program} -h 127.0.0.1 -p ${port} -U postgres`;
  await shell(
    `${client("psql", PORTS.sshL)} -c "CREATE UNLOGGED TABLE t AS SELECT repeat(md5(i::text), 31) FROM generate_series(1, ${megabytes * 1_007}) i" -c "VACUUM FREEZE t"`,
  );
  const pidFile = join(laptop.servers[0]!.directory, "waggle/node.pid");
  const managerPid = Number(await readFile(pidFile, "utf8"));

  say(`${STALLED_READERS} readers that stall`);
  const readStalled = await watchMemory(managerPid);
  const stall = `${client("pg_dump", PORTS.overTls)} | sleep ${STALL_MS / 1_000} &`;
  await shell(`${stall.repeat(STALLED_READERS)} wait`);
  const stalledMb = await readStalled();

  const readBusy = await watchMemory(managerPid);
  const times = { sshL: [] as number[], overSsh: [] as number[], overTls: [] as number[] };
  for (let round = 1; round <= rounds; round += 1) {
    for (const way of ["sshL", "overSsh", "overTls"] as const) {
      const startMs = performance.now();
      const bytes = Number(await shell(`${client("pg_dump", PORTS[way])} | wc -c`));
      times[way].push(performance.now() - startMs);
      say(`round ${round}, ${way}: ${bytes} bytes in ${Math.round(times[way].at(-1)!)} ms`);
    }
  }
  const busyMb = await readBusy();
  const beside = (what: string, own: readonly number[]): string =>
    `${row(what, own)}; ${(median(own) / median(times.sshL)).toFixed(2)} of ssh -L's`;
  return {
    rows: [
      row(`pg_dump of ${megabytes} MB, ssh -L`, times.sshL),
      beside("port-forward over SSH", times.overSsh),
      beside("port-forward over TLS", times.overTls),
      textRow("more memory on the manager", `${busyMb} MB; ${stalledMb} MB with stalled readers`),
    ],
    json: { forward: { megabytes, times, busyMb, stalledMb } },
  };
}

async function startDatabase(laptop: Laptop): Promise<void> {
  await loadPostgresImage(laptop.servers[1]!);
  await laptop.run(["machine", "add", "root@h1"], { timeoutMs: HOUR_MS });
  await laptop.run(["machine", "add", "root@h2", "--role=worker"], { timeoutMs: HOUR_MS });
  // Only `ssh -L` needs the published port.
  await laptop.run([
    ...["service", "create", "--name=db", "--constraint=node.hostname==h2"],
    ...["--publish=mode=host,published=5432,target=5432", "waggle-postgres:1"],
  ]);
  const isReady = ["exec", "db", "pg_isready", "-h", "127.0.0.1"];
  await waitUntil("the database", () => laptop.run(isReady).catch(() => undefined));
}

/** They end with the laptop. */
async function openTunnels(laptop: Laptop): Promise<void> {
  const invitation = await laptop.run(["user", "add", "ada", "--role=admin"]);
  const asUser = { env: { XDG_CONFIG_HOME: join(laptop.host.directory, "ada") } };
  await laptop.run(["context", "add", "ada", invitation.trim()], asUser);
  const forward = (port: number, more?: object) =>
    laptop.start(["port-forward", "db", `${port}:5432`], { ...more, timeoutMs: HOUR_MS });
  const local = `${PORTS.sshL}:${laptop.servers[1]!.address}:5432`;
  const [file, ...args] = laptop.host.command(["ssh", "-L", local, "root@h2", "echo; sleep 3600"]);
  const tunnels = [
    startCommand(file, args, { env: laptop.env, timeoutMs: HOUR_MS }),
    forward(PORTS.overSsh),
    forward(PORTS.overTls, asUser),
  ];
  await waitUntil("the tunnels", () => tunnels.every((each) => each.output() !== "") || undefined);
}
