import type { HostResources } from "../core/host-resources.ts";
import { isIpv6 } from "../core/ipv6.ts";
import { isEqual } from "../core/is-equal.ts";
import type { NetworkModel } from "../core/model.ts";
import type { Multimap } from "../core/multimap.ts";
import { ALL_ADDRESSES, readListeners } from "../core/read-listeners.ts";
import type { HostNetworkProblem } from "../host-network.ts";
import type { PublishedPort } from "../types.ts";
import type { HostNetworkDependencies } from "./dependencies.ts";
import { nameOf, PortReservations } from "./port-reservations.ts";
import { runInSlices } from "./run-in-slices.ts";

type PublishedPortsDependencies = Pick<HostNetworkDependencies, "system" | "logger">;

/**
 * A port that could not be reserved. It is served at all addresses except `addresses`, where
 * another program listens.
 */
interface SharedPort {
  readonly serviceId: string;
  readonly port: PublishedPort;
  readonly addresses: readonly string[];
}

/**
 * Reserves the published ports of all services, and records at which addresses other programs use
 * them.
 */
export class PublishedPorts {
  readonly #model: NetworkModel;
  readonly #deps: PublishedPortsDependencies;
  readonly #reservations = new PortReservations();
  readonly #shared = new Map<string, SharedPort>();
  /** Services whose ports may not be reserved yet. */
  readonly #unchecked = new Set<string>();
  #checksShared = false;
  /** Whether a service has changed since the last `release`. */
  #mayHoldUnused = false;

  constructor(model: NetworkModel, deps: PublishedPortsDependencies) {
    this.#model = model;
    this.#deps = deps;
  }

  get problems(): readonly HostNetworkProblem[] {
    return [...this.#shared.values()].flatMap((shared) => problemOf(shared) ?? []);
  }

  get areAllReserved(): boolean {
    return this.#shared.size === 0;
  }

  /** See `ServiceContext.takenAt`. */
  takenAt(port: PublishedPort): readonly string[] {
    if (this.#reservations.isHeld(port)) return [];
    return this.#shared.get(nameOf(port))?.addresses ?? ALL_ADDRESSES;
  }

  /** Marks services whose ports may have changed. */
  check(serviceIds: Iterable<string>): void {
    for (const id of serviceIds) this.#unchecked.add(id);
  }

  /** Makes the next call of `reserve` recheck the ports that other programs used. */
  checkShared(): void {
    this.#checksShared = true;
    this.check(Array.from(this.#shared.values(), ({ serviceId }) => serviceId));
  }

  /** Reserves missing ports, before connections are redirected. */
  async reserve(wanted: HostResources): Promise<void> {
    const [ids, checksShared] = [[...this.#unchecked], this.#checksShared];
    this.#unchecked.clear();
    this.#checksShared = false;
    this.#mayHoldUnused ||= ids.length > 0;
    this.#forgetUnwanted();
    let listeners: Promise<Multimap | undefined> | undefined;
    for (const serviceId of ids) {
      const missing = this.#portsOf(serviceId).filter(
        (port) =>
          !this.#reservations.isHeld(port) && (checksShared || !this.#shared.has(nameOf(port))),
      );
      for (const port of missing) {
        const name = nameOf(port);
        const withIpv6 = this.#model.networks.get(port.networkId)?.ipv6Subnet !== undefined;
        // Reserve the port only if it was also free at the last check, so that a program that is
        // restarting gets its address back.
        const seemsFree = (this.#shared.get(name)?.addresses.length ?? 0) === 0;
        if (seemsFree && (await this.#reservations.reserve(port, { withIpv6 }))) {
          this.#shared.delete(name);
          continue;
        }
        const found = (await (listeners ??= this.#findListeners()))?.get(name) ?? ALL_ADDRESSES;
        const addresses = [...found].filter((address) => withIpv6 || !isIpv6(address)).sort();
        this.#share({ serviceId, port, addresses });
      }
      if (missing.length > 0) await runInSlices(wanted.updateService(serviceId));
    }
  }

  /** Releases ports that no service publishes any more, after redirection has ended. */
  async release(): Promise<void> {
    if (!this.#mayHoldUnused) return;
    this.#mayHoldUnused = false;
    await this.#reservations.keepOnly(
      [...this.#model.services.keys()].flatMap((id) => this.#portsOf(id)),
    );
  }

  close(): Promise<void> {
    return this.#reservations.keepOnly([]);
  }

  async #findListeners(): Promise<Multimap | undefined> {
    const { exitCode, output } = await this.#deps.system.run("ss", ["-Hlntu"]);
    return exitCode === 0 ? runInSlices(readListeners(output)) : undefined;
  }

  #forgetUnwanted(): void {
    for (const [name, { serviceId }] of this.#shared) {
      const isWanted = this.#portsOf(serviceId).some((port) => nameOf(port) === name);
      if (!isWanted) this.#shared.delete(name);
    }
  }

  /** The service's ports whose network is on this host. */
  #portsOf(serviceId: string): readonly PublishedPort[] {
    const ports = this.#model.services.get(serviceId)?.ports ?? [];
    return ports.filter(({ networkId }) => this.#model.networks.has(networkId));
  }

  #share(shared: SharedPort): void {
    const name = nameOf(shared.port);
    const isKnown = isEqual(this.#shared.get(name)?.addresses, shared.addresses);
    this.#shared.set(name, shared);
    const problem = problemOf(shared);
    if (!isKnown && problem !== undefined) this.#deps.logger.warn(problem.message);
  }
}

function problemOf({ serviceId, port, addresses }: SharedPort): HostNetworkProblem | undefined {
  if (addresses.every((address) => address.startsWith("127.") || address === "::1")) return;
  const { protocol, publishedPort } = port;
  const isEverywhere = addresses.includes("0.0.0.0");
  const where = isEverywhere ? "" : ` at ${addresses.join(" and ")}`;
  const message = `another program of this host uses port ${nameOf(port)}${where}, so service ${serviceId} is not available there: stop that program or publish another port`;
  const problem = { type: "port-taken", message, serviceId, protocol, publishedPort } as const;
  return isEverywhere ? problem : { ...problem, addresses };
}
