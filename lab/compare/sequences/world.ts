import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { HostSwarm, startCommand, waitUntil } from "@waggle/local-swarm/testing";
import { type Host, loadTestImage, provideBuildx, startRegistry } from "@waggle/test-hosts";
import { inspectAll } from "../compose/engines.ts";
import {
  assignmentsOf,
  IMAGES,
  LAPTOPS,
  PROJECT,
  REGISTRY,
  type State,
  type Texts,
  VERSIONS,
  WORKER,
} from "./project.ts";

const SLOW = { timeoutMs: 300_000 };
const BUILD_HOSTS = ["h1", ...LAPTOPS];

/** The labels that name the service of a container. */
export const COMPOSE_LABEL = "com.docker.compose.service";
export const WAGGLE_LABEL = "com.docker.swarm.service.name";

type User = Pick<State, "laptop" | "role" | "builder" | "shell">;
const ADMIN: User = { laptop: "ana", role: "admin", builder: "engine", shell: {} };

/**
 * The hosts that all sequences share. Each Engine on which Waggle builds has a twin on which
 * Compose builds and runs, so both programs find the same build cache and the same stale images.
 * Compose runs the services that are not built on one `server`, which keeps their data.
 */
export class World {
  readonly #swarm: HostSwarm;

  private constructor(swarm: HostSwarm) {
    this.#swarm = swarm;
  }

  /** The hosts are removed with `opened`. */
  static async open(opened: AsyncDisposableStack, program: readonly string[]): Promise<World> {
    const clients = [
      "upstream",
      "server",
      ...LAPTOPS,
      ...BUILD_HOSTS.map((name) => `${name}-twin`),
    ];
    const options = { managers: 1, workers: 1, clients, program: () => program, keepsTasks: true };
    const swarm = opened.use(await HostSwarm.create(options));
    await swarm.start();
    const world = new World(swarm);
    await world.#startUpstream();
    await world.#addUsers();
    await world.placeTasksOn("h1");
    return world;
  }

  get manager(): HostSwarm["machines"][number] {
    return this.#swarm.managers[0]!;
  }

  get worker(): HostSwarm["machines"][number] {
    return this.#swarm.workers[0]!;
  }

  get server(): Host {
    return this.host("server");
  }

  /** New tasks go to this node, and those of the other one stay there. */
  async placeTasksOn(name: "h1" | typeof WORKER): Promise<void> {
    await this.#swarm.docker(["node", "update", "--availability=active", name]);
    await this.#swarm.docker([
      "node",
      "update",
      "--availability=pause",
      name === WORKER ? "h1" : WORKER,
    ]);
  }

  host(name: string): Host {
    return this.#swarm.hosts.get(name);
  }

  twinOf({ builder, laptop }: User): Host {
    return this.host(`${builder === "manager" ? "h1" : laptop}-twin`);
  }

  /** Runs `swarm-node` on the user's laptop. */
  waggle(user: User, ...args: string[]): Promise<string> {
    const host = this.host(user.laptop);
    const socket = user.role === "admin" ? [`--socket=${this.manager.node.socketPath}`] : [];
    const engine = user.builder === "manager" ? join(host.directory, "absent") : host.engineSocket;
    return runAs(user, host, engine, [...this.#swarm.program, ...args, ...socket]);
  }

  compose(user: User, host: Host, ...args: string[]): Promise<string> {
    const argv = ["docker-compose", "--file=compose.yaml", "--file=pull.yaml", ...args];
    return runAs(user, host, host.engineSocket, argv);
  }

  async moveTag(image: string, version: number): Promise<void> {
    await this.host("upstream").docker(["tag", `${image}:${version}`, `${REGISTRY}/${image}`]);
    await this.host("upstream").docker(["push", `${REGISTRY}/${image}`], SLOW);
  }

  setDownload(version: number): Promise<void> {
    return writeFile(join(projectOn(this.host("upstream")), "download"), `v${version}`);
  }

  /** Removes the unused images and the build cache of an Engine, and all that its twin has. */
  async prune(name: string): Promise<void> {
    await Promise.all([pruneEngine(this.host(name)), pruneEngine(this.host(`${name}-twin`))]);
  }

  /**
   * Removes what a sequence has left. Then only the laptop `ben` has images: the first version of
   * each.
   */
  async reset(): Promise<void> {
    const { host, node } = this.manager;
    if ((await node.client.stacks.list()).length > 0) {
      await this.waggle(ADMIN, "stack", "rm", "--volumes", PROJECT);
    }
    await this.waggle(ADMIN, "env", "rm", "--all", "-p", PROJECT);
    await waitUntil(
      "no tasks",
      async () => (await inspectAll(host, WAGGLE_LABEL)).length === 0 || undefined,
    );
    await Promise.all([pruneEngine(this.server), ...BUILD_HOSTS.map((name) => this.prune(name))]);
    await this.server.docker(["volume", "rm", "--force", `${PROJECT}_rows`]);
    for (const name of LAPTOPS) {
      await rm(join(this.host(name).directory, ".cache"), { recursive: true, force: true });
    }
    for (const image of IMAGES) {
      await this.moveTag(image, VERSIONS[0]);
      const pull = ["pull", `${REGISTRY}/${image}`];
      await Promise.all(["ben", "ben-twin"].map((name) => this.host(name).docker(pull, SLOW)));
    }
  }

  async #startUpstream(): Promise<void> {
    const host = this.host("upstream");
    await startRegistry(host);
    await mkdir(projectOn(host));
    await host.run(["busybox", "httpd", "-h", projectOn(host)]);
    for (const image of IMAGES) {
      for (const version of VERSIONS) {
        const config = { Env: ["PATH=/bin", `VERSION=${image}-${version}`] };
        // The folder gives each version its own layer, and so its own entries in the build cache.
        const folders = [`/www/${image}-${version}`];
        await loadTestImage(host, { reference: `${image}:${version}`, config, folders });
      }
    }
    await loadTestImage(host, { reference: `${REGISTRY}/tool` });
    await host.docker(["push", `${REGISTRY}/tool`], SLOW);
  }

  async #addUsers(): Promise<void> {
    for (const host of this.#swarm.hosts.all) {
      await mkdir(projectOn(host), { recursive: true });
      await provideBuildx(join(host.directory, "config-buildx"));
    }
    for (const laptop of LAPTOPS) {
      const added = await this.waggle(
        ADMIN,
        "user",
        "add",
        laptop,
        "--role=deploy",
        `--stack=${PROJECT}`,
      );
      const [invitation = ""] = /WGLINV\S+/.exec(added) ?? [];
      await this.waggle(
        { ...ADMIN, laptop, role: "deploy" },
        "context",
        "add",
        "swarm",
        invitation,
      );
    }
  }
}

/** The folder of a host's copy of the project. */
export function projectOn(host: Host): string {
  return join(host.directory, PROJECT);
}

/** Removes the containers of Compose, and then all unused images and caches. */
async function pruneEngine(host: Host): Promise<void> {
  const ids = (await inspectAll(host, COMPOSE_LABEL)).map(({ Id }) => Id);
  if (ids.length > 0) await host.docker(["rm", "--force", ...ids], SLOW);
  await host.docker(["system", "prune", "--all", "--force"], SLOW);
}

async function runAs(
  user: User,
  host: Host,
  engine: string,
  argv: readonly string[],
): Promise<string> {
  const variables: Texts = {
    ...user.shell,
    PATH: process.env["PATH"] ?? "",
    HOME: host.directory,
    DOCKER_HOST: `unix://${engine}`,
    DOCKER_CONFIG: join(host.directory, `config-${user.builder}`),
    ...(user.builder !== "buildx" && { DOCKER_BUILDKIT: "0" }),
  };
  const [file, ...args] = host.command(["env", "-i", ...assignmentsOf(variables), ...argv]);
  const command = startCommand(file, args, { ...SLOW, cwd: projectOn(host) });
  const { code, stdout, stderr } = await command.result;
  if (code === 0) return stderr + stdout;
  throw new Error(`${argv.join(" ")} failed:\n${stdout}${stderr}`);
}
