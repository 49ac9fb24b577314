import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Client, ServiceSpecJson } from "@waggle/client";
import { waitUntil } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { startOn } from "../start-on.ts";
import { SERVICE, WAIT } from "../workers/watched-swarm.ts";
import type { Tally } from "./requests.ts";
import type { CrowdedSwarm } from "./swarm.ts";

const NETWORK = { Name: "back", Driver: "overlay", IPAM: { Config: [{ Subnet: "10.64.0.0/16" }] } };
/** The service on the whole hosts, which answers the requests. */
const WEB = { name: "web", port: 8080, replicas: 4 };
/** The service in the crowds, whose tasks run no program. */
const LARGE = { name: SERVICE, port: 8081, image: "none" };
const SERVER = "echo ok >/www/index.html; trap exit TERM; httpd -f -h /www & wait";
/** The share of the large service's replicas that start at a time, also in an update. */
const STEP_SHARE = 0.02;
/** For how long an update watches each new task. */
const MONITOR_NS = 1e9;

interface ServiceOptions {
  readonly name: string;
  readonly image: string;
  readonly port: number;
  readonly replicas: number;
  /** Placement constraints. */
  readonly where: string[];
  readonly parallelism: number;
}

/** Returns the requests since its previous call, by their kind. */
export type TakeTallies = () => Promise<Readonly<Record<string, Tally>>>;

/** Starts the service on the whole hosts, and the requests to it. */
export async function startWeb(swarm: CrowdedSwarm): Promise<TakeTallies> {
  const { api, visitor } = swarm;
  const hosts = swarm.wholeHosts.map(({ host }) => host);
  // Unlike a tag, an id is not pulled.
  const image = await loadTestImage(hosts);
  await api.networks.create(NETWORK, WAIT);
  const where = ["node.role==worker", "engine.labels.crowd!=true"];
  await api.services.create(specOf({ ...WEB, image, where, parallelism: 1 }), WAIT);
  await swarm.untilRunning(WEB.replicas, WEB.name);

  const { input, output } = startOn(visitor, [
    ...[process.execPath, join(import.meta.dirname, "requests.ts")],
    ...[String(WEB.port), routeHostOf(WEB.name), ...hosts.map(({ address }) => address)],
  ]);
  const lines = output[Symbol.asyncIterator]();
  const take: TakeTallies = async () => {
    input.write("\n");
    return JSON.parse(String((await lines.next()).value)) as Record<string, Tally>;
  };
  const requireSteady = async (): Promise<true> => {
    const tallies = await take();
    const isSteady = ({ sent, lost }: Tally): boolean => sent > 0 && Object.keys(lost).length === 0;
    if (Object.values(tallies).every(isSteady)) return true;
    throw new Error(JSON.stringify(tallies));
  };
  await waitUntil("all requests to succeed", requireSteady, { ...WAIT, timeoutMs: 180_000 });
  return take;
}

/**
 * Starts the large service in the crowds, in steps. Each task is work for every worker, and all
 * workers share this machine's cores.
 */
export async function startLargeService(swarm: CrowdedSwarm, replicas: number): Promise<void> {
  const parallelism = Math.ceil(replicas * STEP_SHARE);
  const where = ["engine.labels.crowd==true"];
  const spec = specOf({ ...LARGE, replicas: 0, where, parallelism });
  await swarm.api.services.create(spec, WAIT);
  for (let started = 0; started < replicas;) {
    started = Math.min(started + parallelism, replicas);
    await swarm.api.services.scale(SERVICE, started, WAIT);
    const look = async () => (await swarm.countRunning()) >= started || undefined;
    await waitUntil(`${started} replicas to run`, look, { ...WAIT, pollMs: 500 });
  }
  await swarm.untilRunning(replicas);
}

/**
 * Replaces all tasks of the large service. Meanwhile, it updates the one on the whole hosts again
 * and again. Resolves to the number of tasks that were replaced there.
 */
export async function updateServices({ api }: CrowdedSwarm, onLargeUpdated: () => void) {
  const large = new AbortController();
  const updateWeb = async (): Promise<number> => {
    let replaced = 0;
    for (; !large.signal.aborted; replaced += WEB.replicas) await update(api, WEB.name);
    return replaced;
  };
  const updateLarge = update(api, SERVICE).finally(() => large.abort());
  const [replaced] = await Promise.all([updateWeb(), updateLarge.then(onLargeUpdated)]);
  return replaced;
}

async function update({ services }: Client, name: string): Promise<void> {
  const { UpdateStatus: before } = await services.inspect(name, WAIT);
  const force = ({ TaskTemplate: task, ...spec }: ServiceSpecJson): ServiceSpecJson => ({
    ...spec,
    TaskTemplate: { ...task, ForceUpdate: (task.ForceUpdate ?? 0) + 1 },
  });
  await services.update(name, force, WAIT);
  await sleep(WAIT.pollMs);
  const look = async () => {
    const { UpdateStatus: status } = await services.inspect(name);
    const isOver = status?.StartedAt !== before?.StartedAt && status?.State !== "updating";
    return isOver ? status : undefined;
  };
  const { State, Message } = await waitUntil(`the update of ${name}`, look, WAIT);
  if (State !== "completed") throw new Error(`the update of ${name} is ${State}: ${Message}`);
}

function specOf(service: ServiceOptions): ServiceSpecJson {
  const { name, image, port, replicas, where, parallelism } = service;
  return {
    Name: name,
    Labels: {
      "waggle.route.host": routeHostOf(name),
      "waggle.route.port": "80",
      "waggle.route.tls": "false",
    },
    TaskTemplate: {
      ContainerSpec: { Image: image, Args: ["sh", "-c", SERVER] },
      Networks: [{ Target: NETWORK.Name }],
      Placement: { Constraints: where },
    },
    Mode: { Replicated: { Replicas: replicas } },
    UpdateConfig: { Parallelism: parallelism, Monitor: MONITOR_NS, FailureAction: "continue" },
    EndpointSpec: { Ports: [{ PublishedPort: port, TargetPort: 80 }] },
  };
}

function routeHostOf(service: string): string {
  return `${service}.test`;
}
