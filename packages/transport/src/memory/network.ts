import { isThenable, invalidValueError, requireMethods } from "../internal/argument-checks.ts";
import { resolveLimits } from "../options.ts";
import type { Transport } from "../transport.ts";
import type { Fabric } from "./fabric.ts";
import { PortTable } from "./fabric.ts";
import type { MemoryNetworkOptions, PartitionOptions } from "./options.ts";
import { checkMemoryOptions, createLossGenerator, systemTimers } from "./options.ts";
import { MemoryTransport } from "./transport.ts";

/** Counters of a memory network since its creation. */
export interface MemoryNetworkStats {
  /** Number of open connection ends; two per connection. */
  readonly connectionEnds: number;
  /**
   * Datagrams that were lost: by `lossRate`, by a partition, without a receiver, or because the
   * receiver threw an error.
   */
  readonly datagramsDropped: number;
}

/** A network within one process. */
export interface MemoryNetwork {
  /**
   * Creates a transport for a host. It can listen only under this name. Call it again for a host
   * that restarted.
   */
  transport(host: string): Transport;
  /**
   * Allows hosts to reach each other only within their group. Hosts without a group form one
   * together. Replaces an earlier partition. Between groups, datagrams are lost and dials fail with
   * `unreachable`.
   */
  partition(groups: readonly (readonly string[])[], options?: PartitionOptions): void;
  /** Ends the partition. Stalled connections continue. */
  heal(): void;
  stats(): MemoryNetworkStats;
}

/**
 * Creates a network within this process.
 * @throws TransportError `invalid-argument`.
 */
export function createMemoryNetwork(options: MemoryNetworkOptions = {}): MemoryNetwork {
  checkMemoryOptions(options);
  return new Network(options);
}

class Network implements MemoryNetwork {
  readonly #fabric: Fabric;
  #groupOf: ReadonlyMap<string, number> = new Map();

  constructor(options: MemoryNetworkOptions) {
    const { latencyMs = 0, lossRate = 0, timers = systemTimers, isUp = () => true } = options;
    requireMethods(timers, "timers", ["schedule"]);
    const random = options.random ?? createLossGenerator();
    this.#fabric = {
      limits: resolveLimits(options.limits),
      listeners: new PortTable(),
      sockets: new PortTable(),
      connections: new Set(),
      counters: { datagramsDropped: 0 },
      isUp: (from, to) =>
        this.#groupOf.get(from) === this.#groupOf.get(to) && checkVerdict(isUp(from, to)),
      afterLatency: (from, to, run) =>
        timers.schedule(
          typeof latencyMs === "number" ? latencyMs : checkNumber("latencyMs", latencyMs(from, to)),
          run,
        ),
      losesDatagram: () => lossRate > 0 && checkNumber("random", random()) < lossRate,
    };
  }

  transport(host: string): Transport {
    return new MemoryTransport(this.#fabric, host);
  }

  partition(groups: readonly (readonly string[])[], options: PartitionOptions = {}): void {
    this.#groupOf = new Map(groups.flatMap((hosts, group) => hosts.map((host) => [host, group])));
    const breaking = options.connections === "stall" ? [] : [...this.#fabric.connections];
    for (const connection of breaking) {
      if (!this.#fabric.isUp(connection.local.host, connection.remote.host)) {
        connection.breakOff("the network between the two sides is cut");
      }
    }
    this.#resume();
  }

  heal(): void {
    this.#groupOf = new Map();
    this.#resume();
  }

  stats(): MemoryNetworkStats {
    return {
      connectionEnds: this.#fabric.connections.size,
      datagramsDropped: this.#fabric.counters.datagramsDropped,
    };
  }

  #resume(): void {
    for (const connection of [...this.#fabric.connections]) connection.resume();
  }
}

function checkVerdict(isUp: boolean): boolean {
  if (!isThenable(isUp)) return isUp;
  throw invalidValueError("isUp must return true or false", isUp);
}

function checkNumber(name: string, value: number): number {
  if (Number.isFinite(value)) return value;
  throw invalidValueError(`${name} must return a number`, value);
}
