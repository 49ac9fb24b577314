import type { KeptVolume } from "@waggle/swarm-state";
import { at, entriesAt, listAt, numberAt, textAt } from "../../base/json.ts";
import { EngineError } from "./errors.ts";

/** The Engine's default. */
const ENGINE_HEALTH_TIMEOUT_MS = 30_000;

/** A time interval in Unix milliseconds. */
export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

/** The state of a container, as tasks need it. */
export interface Container {
  readonly id: string;
  /** `created`, `running`, `paused`, `restarting`, `removing`, `exited` or `dead`. */
  readonly status: string;
  readonly isRunning: boolean;
  readonly pid: number;
  readonly exitCode: number;
  /** Why it could not be started. */
  readonly error: string;
  readonly ranOutOfMemory: boolean;
  /** `none` if there is no health check. */
  readonly health: "none" | "starting" | "healthy" | "unhealthy";
  /** Output of the last health check. */
  readonly healthOutput: string;
  /**
   * The checks that have failed in a row: how many, the last five of them, and how many make it
   * unhealthy.
   */
  readonly failedChecks: {
    readonly count: number;
    readonly latest: readonly Period[];
    readonly retries: number;
  };
  /** From the spec or the image. */
  readonly healthCheck:
    | { readonly argv: readonly string[]; readonly timeoutMs: number }
    | undefined;
  /** Whether its spec or image names a TCP port. */
  readonly exposesTcp: boolean;
  readonly startedAtMs: number;
  readonly finishedAtMs: number;
  /** From the spec or the image. Empty: SIGTERM. */
  readonly stopSignal: string;
  readonly hasTerminal: boolean;
  /** Whether its log options, or the Engine's defaults for them, add attributes to each line. */
  readonly hasLogAttributes: boolean;
  /**
   * The current log file, if the driver reports one. `count` is the maximum number of log files
   * (`max-file`).
   */
  readonly logFiles: {
    readonly path: string;
    readonly count: number;
    readonly isCompressed: boolean;
  };
  readonly memoryLimitBytes: number;
  readonly labels: ReadonlyMap<string, string>;
  readonly networks: readonly string[];
  /** Its IPv4 address in the first of them. Empty if it has none. */
  readonly address: string;
  /** What its creator asked to mount. */
  readonly mountSources: readonly string[];
  /** All of its volumes, also anonymous ones. */
  readonly volumes: readonly KeptVolume[];
  /** Port numbers on this host, by container port, e.g. `80/tcp`. */
  readonly ports: ReadonlyMap<string, readonly number[]>;
}

/** Converts the response of `/containers/NAME/json`. @throws EngineError if it has no state. */
export function readContainer(response: unknown): Container {
  const state = at(response, "State");
  const status = textAt(state, "Status");
  if (status === "") {
    throw new EngineError(500, "the Docker Engine returned a container without a state");
  }
  const checks = listAt(state, "Health", "Log");
  return {
    id: textAt(response, "Id"),
    status,
    // While a container ends, Podman reports the status `running` but `Running: false`. The exit
    // code is not known yet.
    isRunning: at(state, "Running") === true || status === "running",
    pid: numberAt(state, "Pid"),
    exitCode: numberAt(state, "ExitCode"),
    error: textAt(state, "Error"),
    ranOutOfMemory: at(state, "OOMKilled") === true,
    health: healthOf(response),
    healthOutput: textAt(checks.at(-1), "Output").trim(),
    failedChecks: failedChecksOf(response),
    healthCheck: healthCheckOf(at(response, "Config")),
    exposesTcp: entriesAt(response, "Config", "ExposedPorts").some(([port]) =>
      port.endsWith("/tcp"),
    ),
    startedAtMs: Date.parse(textAt(state, "StartedAt")),
    finishedAtMs: Date.parse(textAt(state, "FinishedAt")),
    stopSignal: textAt(response, "Config", "StopSignal"),
    hasTerminal: at(response, "Config", "Tty") === true,
    hasLogAttributes: entriesAt(response, "HostConfig", "LogConfig", "Config").some(([option]) =>
      /^(?:(?:labels|env)(?:-regex)?|tag)$/.test(option),
    ),
    logFiles: logFilesOf(response),
    memoryLimitBytes: numberAt(response, "HostConfig", "Memory"),
    labels: labelsOf(response, "Config", "Labels"),
    networks: entriesAt(response, "NetworkSettings", "Networks").map(([name]) => name),
    address: textAt(entriesAt(response, "NetworkSettings", "Networks")[0]?.[1], "IPAddress"),
    mountSources: listAt(response, "HostConfig", "Mounts").map((mount) => textAt(mount, "Source")),
    volumes: listAt(response, "Mounts")
      .filter((mount) => textAt(mount, "Type") === "volume")
      .map((mount) => ({ name: textAt(mount, "Name"), target: textAt(mount, "Destination") }))
      .sort((a, b) => (a.target < b.target ? -1 : 1)),
    ports: new Map(entriesAt(response, "NetworkSettings", "Ports").map(readBindings)),
  };
}

function logFilesOf(response: unknown): Container["logFiles"] {
  const options = at(response, "HostConfig", "LogConfig", "Config");
  return {
    path: textAt(response, "LogPath"),
    count: Number(textAt(options, "max-file")) || 1,
    isCompressed: /^[1t]/i.test(textAt(options, "compress")),
  };
}

/** Docker's default for the failed checks in a row that make a container unhealthy. */
const DEFAULT_RETRIES = 3;

/**
 * The container's health, counting only failed checks. The Engine also reports a paused container
 * as unhealthy until a check passes after the pause.
 */
function healthOf(response: unknown): Container["health"] {
  const health = at(response, "State", "Health");
  const status = textAt(health, "Status");
  if (status === "starting" || status === "healthy") return status;
  if (status !== "unhealthy") return "none";
  const { count, retries } = failedChecksOf(response);
  if (count >= retries) return "unhealthy";
  const hasPassed = listAt(health, "Log").some((check) => at(check, "ExitCode") === 0);
  return hasPassed ? "healthy" : "starting";
}

function failedChecksOf(response: unknown): Container["failedChecks"] {
  const count = numberAt(response, "State", "Health", "FailingStreak");
  const checks = count === 0 ? [] : listAt(response, "State", "Health", "Log").slice(-count);
  const latest = checks.map((check) => ({
    startMs: Date.parse(textAt(check, "Start")),
    endMs: Date.parse(textAt(check, "End")),
  }));
  const retries = numberAt(response, "Config", "Healthcheck", "Retries") || DEFAULT_RETRIES;
  return { count, latest, retries };
}

function healthCheckOf(config: unknown): Container["healthCheck"] {
  const [kind, ...words] = listAt(config, "Healthcheck", "Test").map(String);
  if (kind !== "CMD" && kind !== "CMD-SHELL") return undefined;
  const ownShell = listAt(config, "Shell").map(String);
  const shell = ownShell.length > 0 ? ownShell : ["/bin/sh", "-c"];
  return {
    argv: kind === "CMD" ? words : [...shell, ...words],
    timeoutMs: numberAt(config, "Healthcheck", "Timeout") / 1e6 || ENGINE_HEALTH_TIMEOUT_MS,
  };
}

export function labelsOf(value: unknown, ...path: readonly string[]): ReadonlyMap<string, string> {
  return new Map(entriesAt(value, ...path).map(([name, label]) => [name, String(label)]));
}

/** Removes duplicates: ports appear once for IPv4 and once for IPv6. */
function readBindings([port, bindings]: readonly [string, unknown]): [string, readonly number[]] {
  const numbers = listAt(bindings).map((each) => Number(textAt(each, "HostPort")));
  return [port, [...new Set(numbers)].filter((number) => number > 0)];
}
