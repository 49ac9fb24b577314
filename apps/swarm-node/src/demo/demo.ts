import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { formSwarm, LocalNode } from "@waggle/local-swarm";
import { USUAL_ENGINE_SOCKET } from "@waggle/node/internal/host";
import { messageOf, unavailable } from "../errors.ts";
import { swarmNodeProgram } from "../own-files.ts";
import { cleanUpRun } from "./clean-up.ts";
import { defaultDirectory, killedRuns, openRun } from "./run.ts";
import { chooseHttpsPort, choosePort, deploySample } from "./sample.ts";
import { createScreen, type DemoOutput } from "./screen.ts";
import { SnapshotReader } from "./snapshot.ts";
import { Timeline } from "./timeline.ts";
import { playTour } from "./tour.ts";
import { tourControls, watch } from "./watch.ts";

const MANAGERS = 3;
const WORKERS = 2;

export interface DemoOptions extends DemoOutput {
  /**
   * Folder for the files of the swarm, which are deleted at the end. Default: a folder of this user
   * in `/tmp`.
   */
  readonly directory: string | undefined;
  /**
   * The published port of the sample service. 0: a free one. Default: 8080, or a free one if that
   * is taken.
   */
  readonly port?: number | undefined;
  /** `false` forbids overlay networks. */
  readonly overlay?: boolean | undefined;
  /** Kills the leader and a worker, checks that the swarm recovers, and stops. */
  readonly tour?: boolean | undefined;
  /** Aborted to stop the demo. */
  readonly signal: AbortSignal;
}

/**
 * Runs a swarm on this machine until `signal` is aborted: three managers and two workers as
 * separate processes, with a sample application on a published port and a route. Then stops
 * everything and deletes its files.
 * @throws NodeError `unavailable` if something could not be started or stopped. The message names
 *   it.
 */
export async function runDemo(options: DemoOptions): Promise<void> {
  const {
    directory: given,
    port: wanted,
    overlay = true,
    tour = false,
    signal,
    ...output
  } = options;
  const directory = resolve(given ?? defaultDirectory());
  const port = await choosePort(wanted);
  const httpsPort = await chooseHttpsPort(wanted);
  // Only containers need overlay networks, and these change the firewall of the machine.
  const flags = overlay && existsSync(USUAL_ENGINE_SOCKET) ? [] : ["--no-overlay"];
  flags.push("--http-port=0", `--https-port=${httpsPort}`);
  // One node opens each port, and the others take it over if that node fails.
  flags.push("--label=waggle.shares-ports=true");
  const run = await openRun(directory);
  const common = { directory: run.directory, flags, program: swarmNodeProgram() };
  const create = (role: string, count: number): LocalNode[] =>
    Array.from(
      { length: count },
      (_, at) => new LocalNode({ ...common, name: `${role}-${at + 1}` }),
    );
  const managers = create("manager", MANAGERS);
  const workers = create("worker", WORKERS);
  const nodes = [...managers, ...workers];
  const reader = new SnapshotReader(managers, workers);
  run.forwardTo(() => reader.managers.map(({ socketPath }) => socketPath));
  const screen = createScreen(output);
  const timeline = new Timeline(screen.print);
  let isStopping = false;
  try {
    for (const killed of await killedRuns(directory)) {
      timeline.log("an earlier demo was killed: stopping its remaining processes");
      await cleanUpRun(killed).catch((error: unknown) => timeline.log(messageOf(error)));
    }
    await startSwarm({ managers, workers }, port, signal, timeline);
    for (const node of nodes) {
      void node.exited().then(() => {
        if (!isStopping) timeline.logExit(node.name);
      });
    }
    const addresses = {
      socketPath: run.socketPath,
      url: `http://127.0.0.1:${port}/`,
      routeUrl: `https://localhost:${httpsPort}/`,
      rootFile: join(run.directory, "root.pem"),
    };
    const demo = { nodes, addresses, reader, screen, timeline, signal };
    await (tour ? playTour(tourControls(demo)) : watch(demo, output.terminalSize !== undefined));
  } catch (error) {
    if (!signal.aborted) throw error;
    if (tour) throw unavailable("the tour was interrupted before it had checked the outcome");
  } finally {
    isStopping = true;
    screen.end();
    output.out("\nstopping all nodes and their tasks\n");
    await Promise.all(nodes.map((node) => node.stop()));
    await run.close();
    output.out("stopped all nodes and tasks, and deleted their files\n");
  }
}

async function startSwarm(
  { managers, workers }: Record<"managers" | "workers", readonly LocalNode[]>,
  port: number,
  signal: AbortSignal,
  timeline: Timeline,
): Promise<void> {
  const nodes = [...managers, ...workers];
  timeline.log(`starting ${nodes.length} nodes`);
  await Promise.all(nodes.map((node) => node.start()));
  signal.throwIfAborted();
  await formSwarm(managers, workers, {
    // The nodes talk over loopback, so the machine needs no WireGuard.
    encrypts: false,
    onJoined: (node) => timeline.log(`${node.name} joined the swarm (process ${node.pid ?? 0})`),
  });
  signal.throwIfAborted();
  timeline.log("deploying examples/counter, as `swarm-node deploy` does");
  if (managers[0] !== undefined) await deploySample(managers[0].client, port, signal);
}
