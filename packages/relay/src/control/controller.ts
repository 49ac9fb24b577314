import { spawn } from "node:child_process";
import { chmod, mkdir, open } from "node:fs/promises";
import { createSecureContext } from "node:tls";
import { invalid } from "../check-values.ts";
import { isRelayError, messageOf, RelayError } from "../errors.ts";
import { contextOptions } from "../forward/tls-options.ts";
import type { FailingRoute } from "../http-types.ts";
import { PROCESS_RESPONSE_TIMEOUT_MS, RETRY_MS } from "../limits.ts";
import { Model } from "../model.ts";
import {
  type RelayLogger,
  type RelayOptions,
  type RelaySettings,
  resolveOptions,
} from "../options.ts";
import type { Relay } from "../relay.ts";
import { environmentOf } from "../tuning.ts";
import type {
  RelayChange,
  RelayCredentials,
  RelayProblem,
  RelayState,
  RelayStats,
} from "../types.ts";
import { filterChange } from "./filter-change.ts";
import { FailingRoutes } from "./failing-routes.ts";
import { handOver } from "./hand-over.ts";
import { KnownPorts } from "./known-ports.ts";
import { type ControlConnection, openControlConnection } from "./control-connection.ts";
import { fingerprintOf, logFileOf, type PortsReport, type Request } from "./messages.ts";

const NO_PORTS: PortsReport = { peerPort: undefined, listeners: [] };

const NO_STATS: RelayStats = {
  processes: 0,
  connectionsTotal: 0,
  connectionsFailedTotal: 0,
  connectionsOpen: 0,
  targetFailuresTotal: 0,
};

/**
 * Takes control of the relay in `options.directory`. If one runs already, it continues with its
 * state until the first change. Only one process at a time may control a relay.
 * @throws RelayError `invalid-argument`.
 */
export async function createRelay(options: RelayOptions): Promise<Relay> {
  const controller = new Controller(resolveOptions(options), options);
  await controller.findRunning();
  return controller;
}

class Controller implements Relay {
  readonly #settings: RelaySettings;
  readonly #logger: RelayLogger | undefined;
  readonly #isPartial: boolean;
  readonly #pauseConnections: RelayOptions["pauseConnections"];
  readonly #model = new Model();
  readonly #failing = new FailingRoutes(this.#model);
  readonly #ports: KnownPorts;
  #credentials: RelayCredentials | undefined;
  #link: ControlConnection | undefined;
  /** Whether the relay of `#link` has other settings, and must be replaced. */
  #isOutdated = false;
  /** Whether the relay of `#link` has the model's state. */
  #hasState = false;
  /** Whether a state was declared in this process. */
  #isDeclared = false;
  /** Whether there was ever something to relay. */
  #isNeeded = false;
  /** The ports of a relay that has ended, for the next one. */
  #formerPorts = NO_PORTS;
  #queue: Promise<unknown> = Promise.resolve();
  #retry: NodeJS.Timeout | undefined;
  #closing: Promise<void> | undefined;

  constructor(
    settings: RelaySettings,
    { logger, partial = false, pauseConnections }: RelayOptions,
  ) {
    this.#settings = settings;
    this.#isPartial = partial;
    this.#pauseConnections = pauseConnections;
    this.#logger = logger;
    this.#ports = new KnownPorts(logger);
  }

  get peerPort(): number | undefined {
    return this.#ports.peerPort;
  }

  get problems(): readonly RelayProblem[] {
    return this.#ports.problems;
  }

  get isFull(): boolean {
    return this.#ports.isFull;
  }

  get failingRoutes(): readonly FailingRoute[] {
    return this.#failing.list;
  }

  portOf(listenerId: string): number | undefined {
    return this.#ports.portOf(listenerId);
  }

  subscribe(listener: () => void): () => void {
    return this.#ports.subscribe(listener);
  }

  /** Connects to a running relay, if any. After a failure, the first change retries. */
  async findRunning(): Promise<void> {
    await this.#connect().catch(() => undefined);
  }

  apply(change: RelayChange): Promise<void> {
    return this.#enqueue(() => this.#change(change));
  }

  replaceAll(state: RelayState): Promise<void> {
    return this.#enqueue(() => this.#change(this.#model.changeTo(state)));
  }

  setCredentials(credentials: RelayCredentials): Promise<void> {
    return this.#enqueue(async () => {
      try {
        createSecureContext(contextOptions(credentials));
      } catch (error) {
        throw invalid("the certificate or its key cannot be read, or they do not match", error);
      }
      this.#credentials = credentials;
      await this.#send({ type: "credentials", credentials });
    });
  }

  async stats(): Promise<RelayStats> {
    const link = this.#isOutdated ? undefined : this.#link;
    const reply = await link?.request({ type: "stats" }).catch(() => undefined);
    return reply?.stats ?? NO_STATS;
  }

  close({ keep }: { readonly keep: boolean }): Promise<void> {
    this.#closing ??= this.#queue.then(async () => {
      clearTimeout(this.#retry);
      if (!keep) await this.#link?.request({ type: "stop" }).catch(() => undefined);
      await this.#link?.close();
    });
    return this.#closing;
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    if (this.#closing !== undefined) {
      return Promise.reject(new RelayError("closed", "the relay was closed"));
    }
    const done = this.#queue.then(work);
    this.#queue = done.catch(() => undefined);
    return done;
  }

  async #change(wanted: RelayChange): Promise<void> {
    const { change, refusal } = await filterChange(wanted, this.#model);
    if (refusal !== undefined && !this.#isPartial) throw invalid(refusal);
    this.#model.apply(change);
    this.#isDeclared = true;
    this.#isNeeded ||=
      this.#model.listeners.size > 0 ||
      (change.targets?.put ?? []).some(({ address }) => address !== undefined);
    await this.#send({ type: "apply", change });
    if (refusal !== undefined) throw invalid(refusal);
  }

  /**
   * Sends the request, or the whole state to a relay that does not have it. The model already has
   * the change.
   */
  async #send(request?: Request): Promise<void> {
    try {
      if (this.#isDeclared && !this.#hasState) await this.#sendAll();
      else if (request !== undefined && !this.#isOutdated) await this.#link?.request(request);
    } catch (cause) {
      this.#retryAfter(RETRY_MS);
      if (isRelayError(cause)) throw cause;
      const message = `the relay is not available: ${messageOf(cause)}`;
      throw new RelayError("unavailable", message, { cause });
    }
  }

  async #sendAll(): Promise<void> {
    if (this.#link === undefined && !this.#isNeeded) return;
    if (this.#link === undefined) await this.#connect();
    if (this.#link !== undefined && this.#isOutdated) return this.#replace(this.#link);
    const link = this.#link ?? (await this.#startFirst());
    const credentials = this.#credentials;
    if (credentials !== undefined) await link.request({ type: "credentials", credentials });
    await link.request({ type: "replace", state: this.#model.state });
    this.#hasState = link === this.#link;
  }

  async #connect(): Promise<void> {
    const link = await openControlConnection(this.#settings.directory);
    if (link === undefined) return;
    link.onFrozen = this.#reportFrozen;
    const { fingerprint, ports = NO_PORTS } = await link.request({ type: "hello" });
    this.#use(link);
    this.#isOutdated = fingerprint !== fingerprintOf(this.#settings);
    this.#ports.replace(ports);
  }

  async #start(): Promise<ControlConnection> {
    const link = await startRelay(this.#settings);
    link.onFrozen = this.#reportFrozen;
    this.#use(link);
    this.#isOutdated = false;
    return link;
  }

  async #startFirst(): Promise<ControlConnection> {
    const link = await this.#start();
    await link.request({ type: "prefer", ports: this.#formerPorts });
    this.#logger?.info("relay started");
    return link;
  }

  /** Replaces an outdated relay, which keeps its ports until the new one has the state. */
  async #replace(outdated: ControlConnection): Promise<void> {
    await outdated.request({ type: "resign" });
    const successor = await this.#start();
    await handOver({
      outdated,
      successor,
      ports: this.#ports.report,
      state: this.#model.state,
      credentials: this.#credentials,
      pauseConnections: this.#pauseConnections,
      logger: this.#logger,
    });
    const { ports = NO_PORTS } = await successor.request({ type: "hello" });
    this.#ports.replace(ports);
    this.#hasState = successor === this.#link;
    this.#logger?.info("relay replaced");
  }

  #use(link: ControlConnection): void {
    this.#link = link;
    link.onPorts = (ports) => this.#ports.update(ports);
    link.onFailures = ({ failures, leftOut, isFull = false, tallies = [] }) => {
      if (this.#failing.update(tallies, performance.now())) this.#ports.notify();
      this.#ports.setFull(isFull);
      for (const failure of failures) this.#logger?.warn("a request failed", { ...failure });
      if (Object.keys(leftOut).length > 0) {
        this.#logger?.warn("further requests failed; their lines are left out", {
          byStatus: leftOut,
        });
      }
    };
    void link.closed.then(() => {
      if (link !== this.#link) return;
      this.#link = undefined;
      const wasWorking = this.#hasState;
      this.#hasState = false;
      if (this.#closing !== undefined) return;
      this.#logger?.warn("the relay has ended; it is started again");
      if (wasWorking || !this.#isDeclared) this.#formerPorts = this.#ports.report;
      this.#ports.replace(NO_PORTS);
      this.#retryAfter(wasWorking ? 0 : RETRY_MS);
    });
  }

  readonly #reportFrozen = (): void => {
    this.#logger?.warn("the relay is frozen; it is killed, and its connections are closed");
  };

  #retryAfter(delayMs: number): void {
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => {
      this.#enqueue(() => this.#send()).catch((error: unknown) => {
        if (this.#closing === undefined) this.#logger?.warn(messageOf(error));
      });
    }, delayMs);
  }
}

/** Starts the relay's primary process, detached from this one, and connects to it. */
async function startRelay(settings: RelaySettings): Promise<ControlConnection> {
  const { directory, command } = settings;
  // Every user who can reach the socket can redirect traffic.
  await mkdir(directory, { recursive: true });
  await chmod(directory, 0o700);
  await using log = await open(logFileOf(directory), "a", 0o600);
  const child = spawn(command[0], command.slice(1), {
    cwd: directory,
    detached: true,
    env: environmentOf(settings),
    stdio: ["ignore", log.fd, log.fd, "ipc"],
  });
  const timer = setTimeout(() => child.kill("SIGKILL"), PROCESS_RESPONSE_TIMEOUT_MS);
  const started = new Promise<string | undefined>((resolve) => {
    child.once("message", () => resolve(undefined));
    child.on("error", (error) => resolve(error.message));
    child.once("exit", (code, signal) => resolve(`it ended with ${signal ?? `code ${code ?? 0}`}`));
    child.once("spawn", () => child.send({ role: "primary", settings }));
  });
  const failure = await started;
  clearTimeout(timer);
  if (child.connected) child.disconnect();
  child.unref();
  const link = failure === undefined ? await openControlConnection(directory) : undefined;
  if (link !== undefined) return link;
  const reason = failure ?? "it has ended";
  throw new RelayError(
    "unavailable",
    `the relay did not start: ${reason}. See ${logFileOf(directory)}`,
  );
}
