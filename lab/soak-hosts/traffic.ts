import type { Random } from "@waggle/simkit";
import type { Machine } from "./machine.ts";
import { findReplicas } from "./replicas.ts";
import { refuse } from "./run.ts";
import { addressVariable, NETWORKS, type Service, TARGET_PORT } from "./services.ts";
import type { Swarm } from "./swarm.ts";
import type { Users } from "./users.ts";

/**
 * Requests to each address in a check. All must be answered, so a dead task in the load balancing
 * shows.
 */
const REQUESTS = 4;
const WATCH_PAUSE_MS = 1_000;

/** Requests all addresses at once. Prints each with its answer or error. */
const CLIENT = `for address; do
  echo "$address $(/bin/busybox timeout 5 /bin/busybox wget -q -Y off -O - "http://$address/" 2>&1)" &
done; wait`;

/** A host or a task that sends requests. */
interface Source {
  readonly name: string;
  readonly machine: Machine;
  /** A command prefix that enters the task. */
  readonly enter: readonly string[];
  /** The service that must answer at each address. */
  readonly targets: ReadonlyMap<string, string>;
}

/**
 * Until `isOver`, sends requests from changing sources. They may fail, but no wrong service may
 * answer.
 */
export async function watchTraffic(
  swarm: Swarm,
  users: Users,
  random: Random,
  isOver: () => boolean,
): Promise<void> {
  while (!isOver()) {
    const source = random.pick(findSources(swarm, users));
    // A source may end at any moment. It need not finish before the next begins.
    if (source.machine.hasPower) request(swarm, users, source, 1).catch(() => undefined);
    await swarm.run.sleep(WATCH_PAUSE_MS);
  }
}

/** The part of a swarm that must work. */
interface Part {
  readonly machines: readonly Machine[];
  /** Default: all. */
  readonly services?: ReadonlySet<string>;
}

/** @throws unless each port and each name answers from every node. */
export async function checkTraffic(swarm: Swarm, users: Users, part: Part = swarm): Promise<void> {
  const sources = findSources(part, users);
  const problems = swarm.machines.map(async (machine) => {
    const found: string[] = [];
    for (const source of sources.filter((each) => each.machine === machine)) {
      found.push(...(await request(swarm, users, source, REQUESTS)));
    }
    return found;
  });
  refuse((await Promise.all(problems)).flat());
}

/**
 * Each host asks for the ports at its own address and at the next host's. The tasks of global
 * services ask for names.
 */
function findSources({ machines, services: only }: Part, users: Users): Source[] {
  const isAsked = (name: string): boolean => only?.has(name) ?? true;
  const services = users.ledger
    .names("services")
    .filter(isAsked)
    .map((name) => users.services.get(name)!);
  const hosts = machines.map((machine, index): Source => {
    const ports = [machine, machines[(index + 1) % machines.length]!].flatMap(({ host }) =>
      services.flatMap(({ name, port }) =>
        port === undefined ? [] : [[`${host.address}:${port}`, name] as const],
      ),
    );
    return { name: machine.name, machine, enter: [], targets: new Map(ports) };
  });
  const names = new Map(
    services.filter(hasName).map(({ name }) => [`${name}:${TARGET_PORT}`, name]),
  );
  const tasks = findReplicas().flatMap(({ pid, service, hostName, env }): Source[] => {
    const { replicas, relaysTo } = users.services.get(service)!;
    const machine = machines.find(({ name }) => name === hostName);
    if (replicas !== "global" || machine === undefined || !isAsked(relaysTo ?? service)) return [];
    const enter = ["nsenter", `--target=${pid}`, "--net", "--mount"];
    const targets =
      relaysTo === undefined ? names : new Map([[env.get(addressVariable(relaysTo))!, relaysTo]]);
    return [{ name: `${service} on ${hostName}`, machine, enter, targets }];
  });
  return [...hosts, ...tasks];
}

function hasName({ networks, relaysTo }: Service): boolean {
  return relaysTo === undefined && networks.some((network) => network in NETWORKS);
}

/** Resolves to the requests that failed. An answer of another service is a finding at once. */
async function request(
  swarm: Swarm,
  users: Users,
  source: Source,
  times: number,
): Promise<string[]> {
  const addresses = [...source.targets.keys()].flatMap((address) =>
    Array<string>(times).fill(address),
  );
  const output = await source.machine.host.run([
    ...source.enter,
    "/bin/busybox",
    "sh",
    "-c",
    CLIENT,
    "sh",
    ...addresses,
  ]);
  const lines = output.split("\n");
  return [...source.targets].flatMap(([address, service]) => {
    const answers = lines
      .filter((line) => line.startsWith(`${address} `))
      .map((line) => line.slice(address.length + 1));
    const others = answers.filter((answer) => answer !== service);
    const what = `${source.name} asked ${service} at ${address}`;
    const wrong = others.find((answer) => users.services.has(answer));
    if (wrong !== undefined) {
      swarm.run.fail(`the wrong service answered: ${what}, and got ${wrong}`);
    }
    return answers.length - others.length === times
      ? []
      : [`${what}: no answer ${others[0] ?? ""}`];
  });
}
