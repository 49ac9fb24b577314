import { spawn } from "node:child_process";
import { join } from "node:path";
import { HostSwarm } from "@waggle/local-swarm/testing";
import {
  createHosts,
  findProgram,
  type Host,
  type Hosts,
  loadTestImage,
  missingForHosts,
  startRegistry,
} from "@waggle/test-hosts";
import { installNode } from "../../bench/built-node.ts";
import { type Labels, read, withLabel } from "./engines.ts";

/**
 * The image that stands in for all others: see stand-in/. Each side has a registry at this address.
 */
export const STAND_IN = "10.88.0.1:5000/stand-in:1";
/** The stand-in without its entry point. */
export const BUSYBOX = "10.88.0.1:5000/busybox:1";
/** Every stand-in listens on this port, and so does the visitor. */
export const PROBE_PORT = 7777;

const ENDED = /^(complete|failed|shutdown|rejected|orphaned)$/;

/** One of the two programs that run a project. */
export interface ComposeSide {
  readonly name: string;
  /** The hosts of the containers. The user works on the first one. */
  readonly hosts: readonly Host[];
  /** A host without an Engine. Its DNS server knows `outside.example`. */
  readonly visitor: Host;
  /** The socket that knows the project's networks. */
  readonly socketPath: string;
  /** The label whose value is the name of the project. */
  readonly projectLabel: string;
  /** The commands. `purge` also removes the volumes. */
  command(action: "up" | "down" | "purge", project: string): readonly string[];
  /** The service of a container, and the number of its replica. */
  placeOf(labels: Labels, project: string): { readonly service: string; readonly slot: string };
  /** Whether the program will start or stop a container, apart from the Engine's own restarts. */
  hasWork(project: string, running: ReadonlySet<string>): Promise<boolean>;
}

export interface Sides {
  readonly compose: ComposeSide;
  readonly waggle: ComposeSide;
}

/** Why this machine cannot run the comparison. */
export function missingForCompose(): string | undefined {
  if (findProgram("docker-compose") === undefined) {
    return "the comparison needs docker-compose: micromamba install -c conda-forge docker-compose";
  }
  const programs = { dnsmasq: "dnsmasq-base" };
  return missingForHosts({ engines: true, registry: true, programs });
}

/** Starts one Engine for Compose, and a swarm of two hosts. Both are removed with `opened`. */
export async function openSides(opened: AsyncDisposableStack): Promise<Sides> {
  // One after the other, so that a failure leaves no start in progress.
  return { compose: await openCompose(opened), waggle: await openWaggle(opened) };
}

async function openCompose(opened: AsyncDisposableStack): Promise<ComposeSide> {
  // The idle host h2 gives the visitor the address that it has beside the swarm.
  const names = ["h1", "h2", "visitor"];
  // From its usual pools, the Engine would give one project the subnet that the file of another
  // names.
  const engineFlags = ["--default-address-pool=base=198.18.0.0/16,size=24", "--bip=172.17.0.1/16"];
  const options = { count: names.length, names, engines: false, engineFlags };
  const hosts = opened.use(await createHosts(options));
  const host = hosts.get("h1");
  await host.startEngine();
  const words = { up: ["up", "--detach", "--build"], down: ["down"], purge: ["down", "--volumes"] };
  return {
    name: "Compose",
    hosts: [host],
    visitor: await furnish(hosts),
    socketPath: host.engineSocket,
    projectLabel: "com.docker.compose.project",
    command: (action) => ["docker-compose", ...words[action], "--remove-orphans"],
    placeOf: (labels) => ({
      service: labels["com.docker.compose.service"] ?? "",
      slot: labels["com.docker.compose.container-number"] ?? "",
    }),
    hasWork: () => Promise.resolve(false),
  };
}

interface Task {
  readonly DesiredState: string;
  readonly Status: {
    readonly State: string;
    readonly ContainerStatus?: { readonly ContainerID: string };
  };
}

async function openWaggle(opened: AsyncDisposableStack): Promise<ComposeSide> {
  const options = { managers: 1, workers: 1, clients: ["visitor"], engines: ["h1", "h2"] };
  const swarm = opened.use(await HostSwarm.create({ ...options, program: installNode }));
  await swarm.start();
  const { socketPath } = swarm.managers[0]!.node;
  const projectLabel = "com.docker.stack.namespace";
  return {
    name: "Waggle",
    hosts: swarm.machines.map(({ host }) => host),
    visitor: await furnish(swarm.hosts),
    socketPath,
    projectLabel,
    command: (action, project) => [
      ...swarm.program,
      ...(action === "up" ? ["deploy", "--yes"] : ["stack", "rm", project]),
      ...(action === "purge" ? ["--volumes"] : []),
      `--socket=${socketPath}`,
    ],
    placeOf: (labels, project) => {
      const [name = "", slot = ""] = labels["com.docker.swarm.task.name"]?.split(".") ?? [];
      // Compose gives a step of `pre_start` the labels of the first replica.
      const [service = "", step] = name.slice(project.length + 1).split("-pre-start-");
      return { service, slot: step === undefined ? slot : "1" };
    },
    hasWork: async (project, running) => {
      const path = `/tasks?${withLabel(`${projectLabel}=${project}`)}`;
      return ((await read<Task[]>(socketPath, path)) ?? []).some(
        ({ DesiredState, Status: { State, ContainerStatus } }) =>
          // The leader has not yet decided whether such a failed task gets a replacement.
          (State === "failed" && DesiredState === "running") ||
          (!ENDED.test(State) &&
            (State !== "running" ||
              DesiredState !== "running" ||
              !running.has(ContainerStatus?.ContainerID ?? ""))),
      );
    },
  };
}

/**
 * Starts the registry with the stand-in, and the servers of the visitor. They end with the hosts.
 */
async function furnish(hosts: Hosts): Promise<Host> {
  const [first, visitor] = [hosts.get("h1"), hosts.get("visitor")];
  await startRegistry(first);
  await loadTestImage(first, { reference: BUSYBOX });
  const options = { env: { DOCKER_BUILDKIT: "0" }, timeoutMs: 120_000 };
  await first.docker(["build", "--tag", STAND_IN, join(import.meta.dirname, "stand-in")], options);
  for (const image of [BUSYBOX, STAND_IN]) await first.docker(["push", image], options);
  await visitor.run([
    ...["dnsmasq", "--conf-file=/dev/null", "--pid-file=", "--no-resolv", "--no-hosts"],
    ...["--local=/#/", `--host-record=outside.example,${visitor.address}`],
  ]);
  const server = ["busybox", "nc", "-ll", "-p", String(PROBE_PORT), "-e", "echo", "visitor"];
  const [file, ...args] = visitor.command(server);
  spawn(file, args, { stdio: "ignore" }).unref();
  return visitor;
}
