import { setMaxListeners } from "node:events";
import { type Client, createClient } from "../client.ts";
import { onAbort } from "../helpers.ts";
import { chooseManager } from "./choose-manager.ts";
import { MACHINE_SILENCE_MS, SSH_DIALS_AT_ONCE } from "./limits.ts";
import { type Machine, SERVING, type Tunnel } from "./tunnel.ts";

/** A client of the machines of a context. `close()` is final. */
export interface RemoteClient<M extends Machine = Machine> extends Client {
  /** The machine that gets the requests now. */
  machine(): M;
}

/** @param machines - At least one. */
export function createRemoteClient<M extends Machine>(
  machines: readonly M[],
  timeoutMs?: number,
): RemoteClient<M> {
  const managers = new Managers(machines);
  const client = createClient({ connect: () => managers.connect(), keepAlive: true, timeoutMs });
  return {
    ...client,
    machine: () => managers.first() as M,
    close: () => {
      client.close();
      managers.close();
    },
  };
}

/** Connects to one manager for as long as it serves, because uploads and `exec` take several requests. Then to another. */
class Managers {
  /** The chosen one is the first, and those that have failed are the last. */
  #order: readonly Machine[];
  /** Resolves when a machine is chosen. */
  #choice: Promise<unknown> | undefined;
  readonly #tunnels = new Set<Tunnel>();
  readonly #closed = new AbortController();
  /** Each connection starts after the one that is {@link SSH_DIALS_AT_ONCE} places before it. */
  readonly #turns: Promise<unknown>[] = [];

  constructor(machines: readonly Machine[]) {
    this.#order = machines;
    setMaxListeners(0, this.#closed.signal);
  }

  first(): Machine {
    const [first] = this.#order;
    if (first === undefined) throw new RangeError("a context has at least one machine");
    return first;
  }

  connect(): Promise<Tunnel> {
    const before = this.#turns.length < SSH_DIALS_AT_ONCE ? undefined : this.#turns.shift();
    const tunnel = Promise.resolve(before).then(() => this.#connect());
    this.#turns.push(tunnel.catch(() => undefined));
    return tunnel;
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
      this.#order = [
        tunnel.machine,
        ...this.#order.filter((machine) => machine !== tunnel.machine),
      ];
      return this.#watch(tunnel);
    });
    this.#choice = chosen;
    return chosen.catch((error: unknown) => {
      this.#choice = undefined;
      throw error;
    });
  }

  /** A further connection to the chosen machine. It may be slow while others show that the machine lives. */
  async #dial(machine: Machine): Promise<Tunnel> {
    const late = new AbortController();
    const stopForwarding = onAbort(this.#closed.signal, () => late.abort());
    const timer = setInterval(() => {
      const isAlive = [...this.#tunnels].some(
        (other) => other.machine === machine && !other.isSilent,
      );
      if (!isAlive && this.#order.length > 1) late.abort();
    }, MACHINE_SILENCE_MS);
    try {
      return await machine.open(late.signal);
    } finally {
      clearInterval(timer);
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

  /** Ends a silent connection only if another machine answers. Otherwise the cause may be on this side, and pass. */
  async #replace(silent: Tunnel): Promise<void> {
    this.#abandon(silent.machine);
    const other = await this.connect().catch(() => undefined);
    other?.destroy();
    if (other !== undefined && other.machine !== silent.machine && silent.isSilent)
      silent.reset("the machine or its node does not answer any more");
  }

  #abandon(machine: Machine): void {
    if (this.first() !== machine) return;
    this.#order = [...this.#order.slice(1), machine];
    this.#choice = undefined;
  }
}
