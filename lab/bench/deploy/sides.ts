import { EventEmitter, on } from "node:events";
import { appendFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createLaptop, type Laptop } from "@waggle/local-swarm/testing";
import { loadTestImage, startRegistry } from "@waggle/test-hosts";
import { formDockerSwarm } from "../../support/docker-swarm.ts";
import { packNode } from "../built-node.ts";
import { startOn } from "../start-on.ts";

const TIMEOUT_MS = 600_000;

/** A laptop with a project, and a swarm of three managers that it reaches over ssh. */
export interface Side {
  readonly laptop: Laptop;
  readonly folder: string;
  /** Builds the project's image, and nothing else. Resolves to its id. */
  build(): Promise<string>;
  /** Builds and deploys the project. Resolves when all tasks are replaced. */
  deploy(): Promise<unknown>;
  /** Resolves when the visitor has printed this line so often. */
  seen(line: string, times?: number): Promise<void>;
  /** The number of requests that have failed. */
  failures(): number;
  /** Ends those requests, which would share the laptop's uplink. */
  endRequests(): void;
}

export async function openWaggle(opened: AsyncDisposableStack): Promise<Side> {
  const laptop = opened.use(await createLaptop({ servers: 3, engines: true }));
  const archive = await packNode(laptop.host.directory);
  for (const { name } of laptop.servers) {
    await laptop.run(["machine", "add", `deploy@${name}`, "--node-archive", archive]);
  }
  const side = await prepare(laptop, { build: "." }, `http://${laptop.servers[0]!.address}:8080/`);
  return {
    ...side,
    build: () => docker(laptop, "build", "--quiet", side.folder),
    deploy: () => laptop.run(["deploy", "--yes"], { cwd: side.folder, timeoutMs: TIMEOUT_MS }),
  };
}

/**
 * Docker's published ports answer only with IPVS, which not every kernel has. So the visitor sends
 * no requests.
 */
export async function openDocker(opened: AsyncDisposableStack): Promise<Side> {
  const laptop = opened.use(await createLaptop({ servers: 3, engines: true }));
  const first = laptop.servers[0]!;
  const { address } = await startRegistry(first);
  await formDockerSwarm(laptop.servers, []);
  await first.run(["usermod", "--append", "--groups=docker", "deploy"]);
  // As `swarm-node` does by itself.
  const shared = `ControlMaster auto\nControlPersist 60\nControlPath ${laptop.host.directory}/%h\n`;
  await appendFile(join(laptop.host.directory, "ssh_config"), shared);
  const image = `${address}/site`;
  const side = await prepare(laptop, { image });
  const build = () => docker(laptop, "build", "--quiet", "--tag", image, side.folder);
  const deploy = async (): Promise<void> => {
    await build();
    await docker(laptop, "push", "--quiet", image);
    const file = join(side.folder, "compose.yaml");
    const host = `--host=ssh://deploy@${first.name}`;
    await docker(laptop, host, "stack", "deploy", "--detach=false", "-c", file, "site");
  };
  return { ...side, build, deploy };
}

/**
 * Only builds the image on the laptop of `side`, and starts it there. No orchestrator can be
 * faster.
 */
export async function openEngineAlone(side: Side): Promise<Side> {
  await docker(side.laptop, "network", "create", "alone");
  const deploy = async (): Promise<void> => {
    const image = (await side.build()).trim();
    await docker(
      side.laptop,
      "run",
      "--rm",
      "--network=alone",
      image,
      "sh",
      "-c",
      startOf(side.laptop),
    );
  };
  return { ...side, deploy };
}

export async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

/**
 * The time until `times` tasks have started with the version; several are updated at once. Resolves
 * when the deployment has ended.
 */
export async function timeChange(side: Side, version: string, times = 1): Promise<number> {
  await writeFile(join(side.folder, "www/index.html"), version);
  const file = join(side.folder, "compose.yaml");
  const atOnce = `"parallelism":${times === 1 ? 1 : 0}`;
  await writeFile(file, (await readFile(file, "utf8")).replace(/"parallelism":\d/, atOnce));
  const seen = timeOf(() => side.seen(`started ${version}`, times));
  return (await Promise.all([seen, side.deploy()]))[0];
}

/**
 * A script that starts the web server, and tells the visitor its version. It has no `$`, which
 * Compose would read.
 */
function startOf({ host }: Laptop): string {
  return `httpd -h /www; wget -qO- http://${host.address}:9000/\`cat /www/index.html\``;
}

/** Runs in the laptop's network, so that ssh reaches the test hosts. */
export function docker({ host, env }: Laptop, ...args: string[]): Promise<string> {
  return host.run(["docker", ...args], { env, timeoutMs: TIMEOUT_MS });
}

/** Writes a project with one web server on each node, and starts the visitor. */
async function prepare(laptop: Laptop, source: object, url?: string) {
  const { host } = laptop;
  await loadTestImage(host);
  const folder = join(host.directory, "site");
  const web = {
    ...source,
    ports: ["8080:80"],
    command: ["sh", "-c", `trap exit TERM; ${startOf(laptop)}; sleep 9999 & wait`],
    deploy: { mode: "global", update_config: { parallelism: 1, order: "start-first" } },
  };
  await mkdir(folder);
  await writeFile(join(folder, "compose.yaml"), JSON.stringify({ services: { web } }));
  await writeFile(join(folder, "Dockerfile"), "FROM waggle-test:1\nCOPY www /www\n");
  await mkdir(join(folder, "www"));
  const visitor = [process.execPath, join(import.meta.dirname, "visitor.ts")];
  const lines = new EventEmitter();
  let failures = 0;
  lines.on("failed", () => (failures += 1));
  const { input, output } = startOn(host, url ? [...visitor, url] : visitor);
  output.on("line", (line) => lines.emit(line));
  const seen = async (line: string, times = 1): Promise<void> => {
    const events = on(lines, line, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    for (let count = 0; count < times; count += 1) await events.next();
    await events.return?.();
  };
  return { laptop, folder, seen, failures: () => failures, endRequests: () => void input.end() };
}
