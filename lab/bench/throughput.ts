import { spawn } from "node:child_process";
import { waitUntil } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import {
  measureRate,
  measureRoundTrip,
  type RunAtStart,
} from "../../packages/host-network/benchmarks/path.ts";
import { median, type PartOptions, type Report } from "./figures.ts";
import { type ContainerSwarm, containersOf, removeService, runningTasks } from "./swarms.ts";

const PORT = 5201;
const NETWORK = "traffic";
const TIMEOUT_MS = 30_000;

interface Path {
  readonly name: "hosts" | "containers";
  readonly run: RunAtStart;
  /** Address of the iperf3 server. */
  readonly address: string;
}

/**
 * Measures TCP throughput and round trip between containers on two hosts, and between the hosts
 * themselves, in turn.
 */
export async function measureTraffic(
  swarm: ContainerSwarm,
  { rounds, say }: PartOptions,
): Promise<Report> {
  const { manager, worker } = swarm;
  await swarm.docker("network", "create", "--driver", "overlay", NETWORK);
  const source = await startContainer(swarm, manager, "source", ["sleep", "1d"]);
  const target = await startContainer(swarm, worker, "target", ["iperf3", "--server"]);
  // On Waggle's hosts, a task without published ports has only one network.
  const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
  const address = (await worker.docker(["inspect", "--format", format, target])).trim();
  const [file, ...args] = worker.command(["iperf3", "--server"]);
  const server = spawn(file, args, { stdio: "ignore" });
  const paths: readonly Path[] = [
    { name: "hosts", run: (argv) => manager.run(argv), address: worker.address },
    { name: "containers", run: (argv) => manager.docker(["exec", source, ...argv]), address },
  ];
  const rates = { hosts: [] as number[], containers: [] as number[] };
  const roundTrips = { hosts: [] as number[], containers: [] as number[] };
  for (const path of paths) {
    // The first result is not used, because the server may not listen yet.
    const first = () => measureRate(path.run, path.address, PORT);
    await waitUntil(`iperf3 between the ${path.name}`, first, { timeoutMs: TIMEOUT_MS });
  }
  for (let round = 1; round <= rounds; round += 1) {
    for (const { address: to, name, run } of paths) {
      const rate = await measureRate(run, to, PORT);
      const roundTrip = await measureRoundTrip(run, to);
      rates[name].push(rate);
      roundTrips[name].push(roundTrip);
      say(`${name}, round ${round}: ${rate.toFixed(1)} Gbit/s, round trip ${roundTrip} ms`);
    }
  }
  server.kill();
  await removeService(swarm, "source");
  await removeService(swarm, "target");
  return report(rates, roundTrips);
}

/** Starts a service with one task on that host. Resolves to the id of its container. */
async function startContainer(
  swarm: ContainerSwarm,
  host: Host,
  service: string,
  command: readonly string[],
): Promise<string> {
  await swarm.docker(
    ...["service", "create", "--detach", "--no-resolve-image", "--name", service],
    ...["--network", NETWORK, "--constraint", `node.hostname==${host.name}`],
    ...["--stop-signal", "SIGKILL", swarm.image, ...command],
  );
  await waitUntil(`${service} to run`, async () => (await runningTasks(swarm, service))[0]);
  const [id] = await containersOf(host, service);
  if (id === undefined) throw new Error(`${service} has no container on ${host.name}`);
  return id;
}

type Figures = Readonly<Record<Path["name"], readonly number[]>>;

function report(rates: Figures, roundTrips: Figures): Report {
  const compare = ({ containers, hosts }: Figures) => {
    const [ours, theirs] = [median(containers), median(hosts)];
    return { containers: ours, hosts: theirs, ratio: ours / theirs };
  };
  const [rate, roundTrip] = [compare(rates), compare(roundTrips)];
  const line = (what: string, { containers, hosts, ratio }: typeof rate, unit: string): string =>
    `${`${what}:`.padEnd(44)} ${containers.toPrecision(3)} ${unit}, hosts ${hosts.toPrecision(3)} ${unit}, ratio ${ratio.toFixed(2)}`;
  return {
    rows: [
      line("throughput between containers", rate, "Gbit/s"),
      line("round trip between containers", roundTrip, "ms"),
    ],
    json: { throughputGbitPerSecond: rate, roundTripMs: roundTrip },
  };
}
