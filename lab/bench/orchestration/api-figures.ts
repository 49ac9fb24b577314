import { buildBaseline, type LocalNode, processSpec } from "@waggle/local-swarm/testing";
import { buildNode } from "../built-node.ts";
import { median } from "../figures.ts";
import { startFleet } from "./fleet-figures.ts";
import { longestPause, startManagers, termOf } from "./managers.ts";
import { type Connection, openConnection, perSecond } from "./requests.ts";

/** Requests per second. */
export interface ApiFigures {
  readonly services: number;
  readonly serviceLabels: number;
  readonly configs: number;
  readonly nodeLabels: number;
  readonly reads: number;
  readonly filteredLists: number;
  /** New configs with {@link CROWD} clients. */
  readonly crowd: number;
  /** Longest pause of the leader's event loop during all of these, in CPU time. */
  readonly longestPauseMs: number;
  readonly elections: number;
}

export interface ApiLoad {
  readonly clients: number;
  readonly forMs: number;
  readonly say: (text: string) => void;
}

interface Versioned {
  readonly ID: string;
  readonly Version: { readonly Index: number };
  readonly Spec: { Labels?: Record<string, string> | null };
}

/** Clients that overload the leader. */
export const CROWD = 500;
const CREATING_CLIENTS = 32;
const LABEL_ROUNDS = 5;

/**
 * Measures small requests to a leader of three managers, beside the given numbers of services.
 * There must be a service for each client, because updates of the same service would conflict.
 */
export async function measureApi(
  serviceCounts: readonly number[],
  load: ApiLoad,
): Promise<readonly ApiFigures[]> {
  await using swarm = await startManagers();
  const leader = await swarm.leader();
  // Each client changes its own node.
  using _fleet = await startFleet(swarm, load.clients);
  const ids: string[] = [];
  const figures: ApiFigures[] = [];
  for (const count of serviceCounts) {
    await createServices(leader.socketPath, count, ids);
    figures.push(await measureBeside(leader, ids, load));
  }
  return figures;
}

/** Label changes of services per second. */
export interface LabelRates {
  readonly services: number;
  readonly present: number;
  readonly earlier: number;
}

/**
 * Measures the present managers and those of the baseline in turns, so that both get the same
 * machine.
 */
export async function compareLabels(services: number, load: ApiLoad): Promise<LabelRates> {
  await using opened = new AsyncDisposableStack();
  let count = 0;
  const prepare = async (file: string): Promise<() => Promise<number>> => {
    const { socketPath } = await opened.use(await startManagers(file)).leader();
    const ids: string[] = [];
    await createServices(socketPath, services, ids);
    const measure = () =>
      perSecond(socketPath, load, (client, number) =>
        relabel(client, `/services/${ids[number]}`, String(count++)),
      );
    // The first run lets the JIT compiler optimise the code.
    await measure();
    return measure;
  };
  const sides = [await prepare(buildNode()), await prepare(await buildBaseline())];
  const rates: [number[], number[]] = [[], []];
  for (let round = 0; round < LABEL_ROUNDS; round++) {
    for (const [at, measure] of sides.entries()) rates[at]!.push(await measure());
  }
  return { services, present: median(rates[0]), earlier: median(rates[1]) };
}

/** Services without replicas: only the number of objects counts. */
async function createServices(socketPath: string, count: number, ids: string[]): Promise<void> {
  let next = ids.length;
  await Promise.all(
    Array.from({ length: CREATING_CLIENTS }, async () => {
      const connection = openConnection(socketPath);
      while (next < count) {
        const at = next++;
        const spec = processSpec(nameOf(at), ["sleep", "1"], { replicas: 0 });
        ids[at] = (await connection.send<{ ID: string }>("POST", "/services/create", spec)).ID;
      }
      connection.close();
    }),
  );
}

type Work = (connection: Connection, client: number) => Promise<unknown>;

async function measureBeside(
  leader: LocalNode,
  ids: readonly string[],
  { say, forMs, ...load }: ApiLoad,
): Promise<ApiFigures> {
  const term = await termOf(leader);
  await longestPause(leader);
  let longestPauseMs = 0;
  const rate = async (name: string, work: Work, clients = load.clients): Promise<number> => {
    // The first run lets the JIT compiler optimise the code.
    await perSecond(leader.socketPath, { clients, forMs }, work);
    const result = await perSecond(leader.socketPath, { clients, forMs }, work);
    const pauseMs = await longestPause(leader);
    longestPauseMs = Math.max(longestPauseMs, pauseMs);
    say(
      `beside ${ids.length} services, ${name}: ${result.toFixed(0)} per second, longest pause ${pauseMs} ms`,
    );
    return result;
  };
  let count = 0;
  const unique = (): string => `${ids.length}.${count++}`;
  const createConfig: Work = (client) =>
    client.send("POST", "/configs/create", { Name: `c${unique()}`, Data: "YQ==" });
  const connection = openConnection(leader.socketPath);
  const nodes = await connection.send<readonly Versioned[]>("GET", "/nodes");
  connection.close();
  const rates = {
    serviceLabels: await rate("service labels", (client, number) =>
      relabel(client, `/services/${ids[number]}`, unique()),
    ),
    nodeLabels: await rate("node labels", (client, number) =>
      relabel(client, `/nodes/${nodes[number]?.ID}`, unique()),
    ),
    configs: await rate("configs", createConfig),
    reads: await rate("reads of one service", (client, number) =>
      client.send("GET", `/services/${nameOf(number)}`),
    ),
    filteredLists: await rate("lists with a filter", (client, number) => {
      const filters = encodeURIComponent(JSON.stringify({ name: [nameOf(number)] }));
      return client.send("GET", `/services?filters=${filters}`);
    }),
    crowd: await rate(`configs with ${CROWD} clients`, createConfig, CROWD),
  };
  const elections = (await termOf(leader)) - term;
  return { services: ids.length, ...rates, longestPauseMs, elections };
}

/** No name is the prefix of another one. */
function nameOf(number: number): string {
  return `s${number}-web`;
}

/** Reads the object and changes a label, as clients do. */
async function relabel(connection: Connection, path: string, label: string): Promise<void> {
  const { Version: version, Spec: spec } = await connection.send<Versioned>("GET", path);
  const changed = { ...spec, Labels: { label } };
  await connection.send("POST", `${path}/update?version=${version.Index}`, changed);
}
