import { setMaxListeners } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { createClientFromConnection, type Client } from "../client.ts";
import { Connection } from "../connection.ts";
import { messageOf } from "../errors.ts";
import { onAbort } from "../helpers.ts";
import { MACHINE_HEAD_START_MS, MACHINE_SILENCE_MS, SSH_DIALS_AT_ONCE } from "./limits.ts";
import { type Machine, MachineFailure, SERVING, Tunnel } from "./tunnel.ts";

/** A client of the machines of a context. `close()` is final. */
export interface RemoteClient<M extends Machine = Machine> extends Client {
  /** The machine that gets the requests now. */
  machine(): M;
  /**
   * Starts to connect, so that the caller can do other work meanwhile. Resolves when the attempt is
   * under way. The first request gets the connection, or its failure.
   */
  connectAhead(): Promise<void>;
}

/**
 * Creates a client that fails over between these machines.
 *
 * @param machines - At least one.
 */
export function createRemoteClient<M extends Machine>(
  machines: readonly M[],
  timeoutMs?: number,
): RemoteClient<M> {
  const managers = new ManagerDialer(machines);
  const over = (connect: () => Promise<Tunnel>): Connection =>
    new Connection({ connect, keepAlive: true, timeoutMs });
  const http = over(() => managers.connect());
  const direct = new Map<Machine, Connection>(
    machines.map((machine) => [machine, over(() => managers.connectTo(machine))]),
  );
  const client = createClientFromConnection(
    http,
    (socket) => (socket instanceof Tunnel ? direct.get(socket.machine) : undefined) ?? http,
  );
  return {
    ...client,
    machine: () => managers.first() as M,
    connectAhead: () => managers.connectAhead(),
    close: () => {
      for (const each of [http, ...direct.values()]) each.close();
      managers.close();
    },
  };
}

/**
 * Connects to the same manager until it fails, then switches to another. Uploads and `exec` need
 * several requests to one manager.
 */
class ManagerDialer {
  /** The machines in order of preference: the chosen one first, failed ones last. */
  #order: readonly Machine[];
  /** Resolves when a machine is chosen. */
  #choice: Promise<unknown> | undefined;
  readonly #tunnels = new Set<Tunnel>();
  readonly #closed = new AbortController();
  /** Each connection starts after the one that is {@link SSH_DIALS_AT_ONCE} places before it. */
  readonly #dialQueue: Promise<unknown>[] = [];
  /** The connection for the first request. */
  #ahead: Promise<Tunnel> | undefined;

  constructor(machines: readonly Machine[]) {
    this.#order = machines;
    setMaxListeners(0, this.#closed.signal);
  }

  first(): Machine {
    const [first] = this.#order;
    if (first === undefined) throw new RangeError("a context has at least one machine");
    return first;
  }

  async connectAhead(): Promise<void> {
    await this.first().prepare?.();
    this.#ahead = this.connect();
    await nextTurn();
  }

  connect(): Promise<Tunnel> {
    const ahead = this.#ahead;
    this.#ahead = undefined;
    // A node closes a connection that stays without a request.
    if (ahead) return ahead.then((tunnel) => (tunnel.destroyed ? this.connect() : tunnel));
    const before = this.#dialQueue.length < SSH_DIALS_AT_ONCE ? undefined : this.#dialQueue.shift();
    const tunnel = Promise.resolve(before).then(() => this.#connect());
    this.#dialQueue.push(tunnel.catch(() => undefined));
    return tunnel;
  }

  /** Connects to a specific machine, for requests that no other manager can serve. */
  connectTo(machine: Machine): Promise<Tunnel> {
    return machine.open(this.#closed.signal);
  }

  close(): void {
    this.#closed.abort();
    for (const tunnel of this.#tunnels) tunnel.destroy();
  }

  async #connect(): Promise<Tunnel> {
    while (this.#choice !== undefined) {
      await this.#choice;
      const machine = this.first();
      const tunnel = await this.#dial(machine).catch(() => undefined);
      if (tunnel !== undefined) return this.#watch(tunnel);
      this.#abandon(machine);
    }
    const chosen = chooseManager(this.#order, this.#closed.signal).then((tunnel) => {
      const { machine } = tunnel;
      this.#order = [machine, ...this.#order.filter((other) => other !== machine)];
      return this.#watch(tunnel);
    });
    this.#choice = chosen;
    return chosen.catch((error: unknown) => {
      this.#choice = undefined;
      throw error;
    });
  }

  /**
   * Opens another connection to the chosen machine. A slow attempt is tolerated while other
   * connections show that the machine is alive, or no other machine is faster.
   */
  async #dial(machine: Machine): Promise<Tunnel> {
    const late = new AbortController();
    const stopForwarding = onAbort(this.#closed.signal, () => late.abort());
    const others = this.#order.filter((other) => other !== machine);
    const timer = setInterval(() => {
      const isAlive = [...this.#tunnels].some(
        (other) => other.machine === machine && !other.isSilent,
      );
      if (isAlive) return;
      clearInterval(timer);
      void race(others, late.signal).then((results) => {
        const opened = results.filter((result) => result instanceof Tunnel);
        for (const tunnel of opened) tunnel.destroy();
        if (opened.length > 0) late.abort();
      });
    }, MACHINE_SILENCE_MS);
    try {
      return await machine.open(late.signal);
    } finally {
      clearInterval(timer);
      late.abort();
      stopForwarding();
    }
  }

  #watch(tunnel: Tunnel): Tunnel {
    this.#tunnels.add(tunnel.on("close", () => this.#tunnels.delete(tunnel)));
    if (this.#closed.signal.aborted) tunnel.destroy();
    if (this.#order.length === 1) return tunnel;
    const leaveIfUseless = (): void => {
      if (!tunnel.isIdle || (tunnel.state === SERVING && !tunnel.isSilent)) return;
      this.#abandon(tunnel.machine);
      tunnel.destroy();
    };
    return tunnel
      .on("state", leaveIfUseless)
      .on("idle", leaveIfUseless)
      .on("silent", () => (tunnel.isIdle ? leaveIfUseless() : void this.#replace(tunnel)));
  }

  /**
   * Closes a silent connection, but only if another machine responds. Otherwise the cause may be
   * local and transient.
   */
  async #replace(silent: Tunnel): Promise<void> {
    this.#abandon(silent.machine);
    const other = await this.connect().catch(() => undefined);
    other?.destroy();
    if (other !== undefined && other.machine !== silent.machine && silent.isSilent) {
      silent.reset("the machine or its node does not answer any more");
    }
  }

  #abandon(machine: Machine): void {
    if (this.first() !== machine) return;
    this.#order = [...this.#order.slice(1), machine];
    this.#choice = undefined;
  }
}

/** States from the best to the worst. `error` is that of a manager without a leader. */
const RANKS = [SERVING, "error", "locked", "pending", "active/worker", "inactive"];

/** No machine of a context answers. */
export class NoMachineError extends Error {
  readonly failures: readonly MachineFailure[];

  constructor(failures: readonly MachineFailure[]) {
    super(failures.map(({ message }) => message).join("\n"));
    this.failures = failures;
  }
}

/**
 * Connects to the first manager that has a leader. Failing that, it picks the best responding node,
 * whose errors then explain the problem. ssh may prompt the user only after all concurrent attempts
 * have failed.
 * @throws NoMachineError
 */
async function chooseManager(all: readonly Machine[], signal: AbortSignal): Promise<Tunnel> {
  const results = await race(all, signal);
  const [best, ...others] = results
    .filter((result) => result instanceof Tunnel)
    .sort((a, b) => RANKS.indexOf(a.state) - RANKS.indexOf(b.state));
  for (const other of others) other.destroy();
  if (best !== undefined) return best;
  const failures = results.filter((result) => result instanceof MachineFailure);
  const needsLogin = all[failures.findIndex(({ kind }) => kind === "login")];
  if (signal.aborted || needsLogin?.allowQuestions?.() !== true) throw new NoMachineError(failures);
  return chooseManager([needsLogin], signal);
}

/**
 * Starts the next machine when one has failed, or has used up its head start. The results are in
 * the machines' order.
 */
async function race(
  all: readonly Machine[],
  signal: AbortSignal,
): Promise<(Tunnel | MachineFailure)[]> {
  const decided = new AbortController();
  const stopForwarding = onAbort(signal, () => decided.abort());
  const attempts: Promise<Tunnel | MachineFailure>[] = [];
  let graceTimer: NodeJS.Timeout | undefined;
  const attempt = async (machine: Machine): Promise<Tunnel | MachineFailure> => {
    const result = await machine
      .open(decided.signal)
      .catch((error: unknown) =>
        error instanceof MachineFailure
          ? error
          : new MachineFailure(machine.address, messageOf(error)),
      );
    if (result instanceof MachineFailure) return result;
    if (result.state === SERVING) decided.abort();
    graceTimer ??= setTimeout(() => decided.abort(), MACHINE_SILENCE_MS);
    return result;
  };
  await new Promise<void>((allStarted) => {
    const start = (index: number): void => {
      const machine = all[index];
      if (index < attempts.length) return;
      if (machine === undefined || decided.signal.aborted) {
        allStarted();
        return;
      }
      const headStart = setTimeout(() => start(index + 1), MACHINE_HEAD_START_MS);
      attempts.push(
        attempt(machine).finally(() => {
          clearTimeout(headStart);
          start(index + 1);
        }),
      );
    };
    start(0);
  });
  const results = await Promise.all(attempts);
  clearTimeout(graceTimer);
  stopForwarding();
  return results;
}
