import { FULL_MS } from "../limits.ts";
import type { RelayLogger } from "../options.ts";
import type { RelayProblem } from "../types.ts";
import type { ListenerReport, PortsReport } from "./messages.ts";

/** The port state that the relay last reported, and whether it is at capacity. */
export class KnownPorts {
  peerPort: number | undefined;
  isFull = false;
  #fullUntilMs = 0;
  readonly #logger: RelayLogger | undefined;
  readonly #ports = new Map<string, number>();
  readonly #problems = new Map<string, RelayProblem>();
  readonly #subscribers = new Set<() => void>();

  constructor(logger: RelayLogger | undefined) {
    this.#logger = logger;
  }

  get problems(): readonly RelayProblem[] {
    return [...this.#problems.values()];
  }

  /** The open ports. */
  get report(): PortsReport {
    const listeners = Array.from(this.#ports, ([id, port]) => ({ id, port }));
    return { peerPort: this.peerPort, listeners };
  }

  portOf(listenerId: string): number | undefined {
    return this.#ports.get(listenerId);
  }

  subscribe(listener: () => void): () => void {
    this.#subscribers.add(listener);
    return () => void this.#subscribers.delete(listener);
  }

  update({ peerPort, listeners }: PortsReport): void {
    this.peerPort = peerPort;
    for (const listener of listeners) this.#take(listener);
    this.notify();
  }

  /** Records whether the relay is at capacity. Call it with each report. */
  setFull(isFull: boolean): void {
    if (isFull) this.#fullUntilMs = performance.now() + FULL_MS;
    if (this.isFull === performance.now() < this.#fullUntilMs) return;
    this.isFull = !this.isFull;
    if (this.isFull) {
      this.#logger?.warn("the relay is full; it closes idle connections, and may refuse new ones");
    } else this.#logger?.info("the relay has capacity again");
    this.notify();
  }

  /** Replaces the port state, forgetting the listeners that the report does not list. */
  replace({ peerPort, listeners }: PortsReport): void {
    const reported = new Set(listeners.map(({ id }) => id));
    const known = [...this.#ports.keys(), ...this.#problems.keys()];
    const gone = known.filter((id) => !reported.has(id)).map((id) => ({ id }));
    this.update({ peerPort, listeners: [...gone, ...listeners] });
  }

  notify(): void {
    for (const subscriber of [...this.#subscribers]) subscriber();
  }

  #take({ id, port, problem }: ListenerReport): void {
    if (port === undefined) this.#ports.delete(id);
    else this.#ports.set(id, port);
    if (problem === undefined) {
      this.#problems.delete(id);
      return;
    }
    if (this.#problems.get(id)?.code !== problem.code) {
      this.#logger?.warn(problem.message, { listenerId: id });
    }
    this.#problems.set(id, problem);
  }
}
