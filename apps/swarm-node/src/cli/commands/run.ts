import { once } from "node:events";
import { hostname } from "node:os";
import { delimiter, dirname } from "node:path";
import { forwardAbort, isRoot } from "@waggle/node/internal";
import { type Command, InvalidArgumentError, Option } from "commander";
import {
  openDataDirectory,
  restoreDockerSocket,
  sharedSocketOf,
  takeDockerSocket,
} from "@waggle/node/internal/host";
import type { CliIo } from "../../io/cli-io.ts";
import type { LogLevel } from "../../logger.ts";
import { nodeProgram } from "../../own-files.ts";
import { notifyReady } from "../../systemd/install.ts";
import { readDurationMs } from "../arguments.ts";
import {
  type CliCommand,
  dataDirectory,
  type GlobalOptions,
  namedSocket,
  socketPath,
} from "../context.ts";
import { RUN_ADVICE } from "../help.ts";
import {
  selectNodeEngine,
  readGenericResources,
  type UserPortOptions,
  userSettings,
  withUserOptions,
} from "../run-options.ts";
import { pairs } from "../service-options/values.ts";
import { dashboardOption, dashboardSettings } from "./dashboard.ts";

/** The grace period for a node that is stopped during startup. Its process is then killed. */
const START_ABORT_TIMEOUT_MS = 5_000;

interface RunOptions extends UserPortOptions, GlobalOptions {
  readonly listenAddr?: string;
  readonly advertiseAddr?: string;
  readonly peerAddr: readonly string[];
  readonly metricsAddr?: string;
  readonly httpPort?: number;
  readonly httpsPort?: number;
  readonly dashboardAddr?: string;
  readonly hostname: string;
  readonly engine?: string;
  readonly socketGroup?: string;
  readonly takeDockerSocket: boolean;
  readonly label: readonly string[];
  readonly nodeGenericResource: readonly string[];
  readonly logLevel: LogLevel;
  readonly overlay: boolean;
  readonly stopTasks: boolean;
  readonly keepTasksWhenRemoved: boolean;
  readonly resumeTasks: "none" | "safe" | "all";
  readonly storeSecrets: boolean;
  readonly holdUpgrade: boolean;
  readonly electionTimeout?: string;
  readonly diskWarning?: string;
  readonly exitWithStdin: boolean;
}

/** `run`: runs the node until SIGTERM or SIGINT. */
export function addRunCommand(program: CliCommand, io: CliIo): void {
  const run = withSocketOptions(withUserOptions(withAddressOptions(program.command("run"))))
    .description("run a node in the foreground. Stops on SIGINT or SIGTERM")
    .showHelpAfterError(RUN_ADVICE)
    .addOption(
      new Option("--hostname <name>", "node name shown in listings")
        .argParser(readHostname)
        .default(hostname(), "this machine's host name"),
    )
    .option(
      "--engine <socket>",
      "Unix socket of the Docker Engine that runs containers, or none (default: /var/run/docker.sock, or this user's Engine, even if it starts later)",
    )
    .listOption(
      "--label <key=value>",
      "machine label, for constraints such as engine.labels.disk==ssd (repeatable)",
    )
    .listOption(
      "--node-generic-resource <KIND=value>",
      "resource that tasks can reserve with `service create --generic-resource`: a number, such as SSD=3, or the name of one" +
        " unit, such as GPU=UUID1 (repeatable)",
    )
    .choiceOption(
      "--log-level <level>",
      "minimum log level; logs are written to standard error as JSON lines",
      ["debug", "info", "warn", "error", "silent"],
      "info",
    );
  withTaskOptions(run)
    .flag("--hold-upgrade", "after an upgrade, postpone the steps that prevent a downgrade")
    .addOption(electionTimeoutOption())
    .addOption(diskWarningOption())
    .addOption(
      new Option(
        "--exit-with-stdin",
        "stop when standard input ends, for parent processes that may crash",
      )
        .default(false)
        .hideHelp(),
    )
    .action(async (_options: unknown, command: Command) => {
      const options = command.optsWithGlobals<RunOptions>();
      const stopped = new AbortController();
      if (options.exitWithStdin) process.stdin.on("end", () => stopped.abort()).resume();
      else if (io.env["npm_execpath"] !== undefined) {
        const { abortWithNpm } = await import("../../processes/abort-with-npm.ts");
        void abortWithNpm(stopped);
      }
      forwardAbort(io.signal, stopped);
      try {
        await runNode(options, { ...io, signal: stopped.signal });
      } finally {
        // An open stdin would keep the process alive.
        process.stdin.destroy();
      }
    });
}

function electionTimeoutOption(): Option {
  const check = (text: string): string => {
    const ms = readDurationMs(text) ?? 0;
    // With a longer timeout, an election outlasts the time for which requests wait for a leader.
    if (ms < 500 || ms > 2_000) throw new InvalidArgumentError("It must be from 500ms to 2s.");
    return text;
  };
  return new Option(
    "--election-timeout <duration>",
    "how long a manager waits for the leader before it may start an election; use the same" +
      " value on all managers (default: 500ms)",
  )
    .env("WAGGLE_ELECTION_TIMEOUT")
    .argParser(check);
}

function diskWarningOption(): Option {
  const check = (text: string): string => {
    if (!/^\d+%?$/.test(text) || Number.parseInt(text, 10) > 50) {
      throw new InvalidArgumentError("It must be a whole number from 0 to 50.");
    }
    return text;
  };
  return new Option(
    "--disk-warning <percent>",
    "report a problem when free disk space falls below this percentage of the disk," +
      " counting at most 1 TB; 0 disables it (default: 10)",
  )
    .env("WAGGLE_DISK_WARNING")
    .argParser(check);
}

function withTaskOptions(command: CliCommand): CliCommand {
  return command
    .flag(
      "--stop-tasks",
      "stop the tasks when the node stops (default: they keep running, and the next run adopts them)",
    )
    .flag(
      "--keep-tasks-when-removed",
      "keep tasks running after this node is removed from the swarm (default: they stop, because other nodes run their" +
        " replacements)",
    )
    .choiceOption(
      "--resume-tasks <which>",
      "tasks to start after a reboot without managers; safe excludes single replicas and tasks with local volumes," +
        " whose replacement may run elsewhere",
      ["none", "safe", "all"],
      "none",
    )
    .flag(
      "--store-secrets",
      "store secrets on disk, unencrypted, so that tasks and routes have them after a reboot without managers (default:" +
        " only in memory)",
    );
}

function withSocketOptions(command: CliCommand): CliCommand {
  return command
    .option(
      "--socket-group <group>",
      "group whose members may use the node's API, and so become root on every node (default for root: docker, if it exists)",
    )
    .flag(
      "--take-docker-socket",
      "also listen on /var/run/docker.sock, so that plain `docker` and `docker -H ssh://…` reach the swarm; the Engine moves to" +
        " /run/docker-engine.sock until the node stops",
    );
}

function withAddressOptions(command: CliCommand): CliCommand {
  return command
    .option(
      "--listen-addr <address>",
      "address for connections from other nodes: IP address or interface, with :port if it is" +
        " not 2377 (default: the previous address, or all addresses of this machine)",
    )
    .option(
      "--advertise-addr <address>",
      "address at which other nodes reach this one, if it has changed or is not the listen address",
    )
    .option(
      "--metrics-addr <address>",
      "serve /metrics for Prometheus, without authentication: IP address or interface, with :port if it is not 9377" +
        " (default: off)",
    )
    .option(
      "--no-overlay",
      "use the relay instead of overlay networks, even as root; removes the networks and firewall rules of earlier runs",
    )
    .listOption(
      "--peer-addr <address>",
      "address of another node of the swarm, needed only if the addresses of all other nodes have changed (repeatable)",
    )
    .addOption(routePortOption("http", 80))
    .addOption(routePortOption("https", 443))
    .addOption(dashboardOption());
}

function routePortOption(scheme: string, standard: number): Option {
  const name = scheme.toUpperCase();
  return new Option(
    `--${scheme}-port <port>`,
    `port for ${name} requests to routes; it is open only while a route exists (default: ${standard}; 0: any free port)`,
  )
    .env(`WAGGLE_${name}_PORT`)
    .argParser((text) => {
      if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text);
      throw new InvalidArgumentError("It must be a number from 0 to 65535.");
    });
}

async function runNode(options: RunOptions, io: CliIo): Promise<void> {
  const files = { dataDirectory: dataDirectory(options, io), socketPath: socketPath(options, io) };
  const markStarted = killIfStartHangs(io);
  await import("../../prepare-node.ts");
  addNodeToPath();
  // Lock the data directory early: client commands use the lock to detect that a node is starting.
  const { socketGroup } = options;
  const isForGroup = isRoot() || socketGroup !== undefined;
  const release = await openDataDirectory(files.dataDirectory, files.socketPath, { isForGroup });
  let restoreSocket: (() => Promise<void>) | undefined;
  try {
    // Loaded only here, because they would double the start time of other commands.
    const { createLogger } = await import("../../logger.ts");
    const { startNode } = await import("@waggle/node");
    const logger = createLogger(options.logLevel);
    if (options.takeDockerSocket) {
      restoreSocket = await takeDockerSocket({ ...files, socketGroup, logger });
    } else if (isRoot()) await restoreDockerSocket(files.socketPath);
    const isShared =
      isRoot() && process.platform === "linux" && namedSocket(options, io) === undefined;
    const node = await startNode({
      ...files,
      isDirectoryLocked: true,
      program: nodeProgram(),
      sharedSocketPath: isShared ? sharedSocketOf(files.dataDirectory) : undefined,
      socketGroup,
      hostname: options.hostname,
      listenAddress: options.listenAddr,
      advertiseAddress: options.advertiseAddr,
      peerAddresses: options.peerAddr,
      metricsAddress: options.metricsAddr,
      dashboard: dashboardSettings(options.dashboardAddr, files.socketPath),
      users: userSettings(options),
      ...(await selectNodeEngine(options, files.socketPath, io)),
      routePorts: { http: options.httpPort, https: options.httpsPort },
      labels: pairs(options.label),
      genericResources: readGenericResources(options.nodeGenericResource),
      tasksWhenRemoved: options.keepTasksWhenRemoved ? "keep" : "stop",
      usesOverlay: options.overlay,
      stopsTasks: options.stopTasks,
      resumeTasks: options.resumeTasks,
      storesSecrets: options.storeSecrets,
      diskWarningPercent: Number.parseInt(options.diskWarning ?? "10", 10),
      holdsUpgrade: options.holdUpgrade,
      electionTimeoutMs: readDurationMs(options.electionTimeout ?? ""),
      logger,
    });
    markStarted();
    io.out(`swarm-node ready: docker -H unix://${node.socketPath}\n`);
    await notifyReady(io);
    if (!io.signal.aborted) await once(io.signal, "abort");
    await node.stop();
  } finally {
    markStarted();
    await restoreSocket?.();
    await release();
  }
}

/**
 * Normally a signal during the start takes effect when the node has started. If the start hangs,
 * for example because a file system does not respond, this kills the process. Stored data stays
 * intact. Returns a function to call after the start.
 */
function killIfStartHangs({ signal, err }: CliIo): () => void {
  let timer: NodeJS.Timeout | undefined;
  const onAbort = (): void => {
    timer = setTimeout(() => {
      err("swarm-node: the start hangs, so the process is killed\n");
      // The only way to exit without waiting for pending file operations.
      process.kill(process.pid, "SIGKILL");
    }, START_ABORT_TIMEOUT_MS);
  };
  signal.addEventListener("abort", onAbort, { once: true });
  return () => {
    signal.removeEventListener("abort", onAbort);
    clearTimeout(timer);
  };
}

/**
 * Adds Node.js to the PATH that tasks inherit. A system service's PATH contains only the system
 * folders.
 */
function addNodeToPath(): void {
  const { PATH: path } = process.env;
  const folder = dirname(process.execPath);
  if (path && !path.split(delimiter).includes(folder)) {
    process.env["PATH"] = path + delimiter + folder;
  }
}

function readHostname(given: string): string {
  if (/^[^\p{Cc}]{1,255}$/u.test(given) && given.trim() !== "") return given;
  throw new InvalidArgumentError(
    "a name must have 1 to 255 characters. Control characters are not allowed.",
  );
}
