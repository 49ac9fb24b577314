import type { Changes, Listener, RelayChange } from "@waggle/relay";
import type { NetworkUpdate } from "@waggle/swarm-agent";
import type { NetworkService } from "@waggle/swarm-state";
import { dependencyKey, portKey } from "@waggle/swarm-state/internal";
import type { NodeNetworks } from "./overlay/node-networks.ts";

export interface PublishedPortsOptions {
  readonly overlay: Pick<NodeNetworks, "update" | "applied">;
  /** Resolves when this change and all earlier ones were applied or refused. */
  readonly applyToRelay: (change: RelayChange) => Promise<void>;
}

/**
 * Gives each published port either to the relay or to the overlay networks. Both open a socket on
 * it, so one must close it before the other can begin.
 */
export class PublishedPorts {
  readonly #options: PublishedPortsOptions;
  /** The listeners that the relay should have, by `portKey`. */
  readonly #wanted = new Map<string, Listener>();
  /** Keys of the ports that the overlay networks must not use. */
  readonly #withheld = new Set<string>();
  /** Services with published ports, by `dependencyKey`. */
  readonly #services = new Map<string, NetworkService>();
  /** By `portKey`. */
  readonly #serviceOfPort = new Map<string, NetworkService>();

  constructor(options: PublishedPortsOptions) {
    this.#options = options;
  }

  /**
   * Passes an update on to the overlay networks, without what belongs to the relay. With a complete
   * update, `listeners` are complete too, and the caller has given them to the relay.
   */
  update(update: NetworkUpdate, listeners: Required<Changes<Listener>>): void {
    const { complete, changed } = update;
    const removed = complete ? [...this.#wanted.keys()] : listeners.remove;
    for (const key of removed) this.#wanted.delete(key);
    for (const listener of listeners.put) {
      this.#wanted.set(listener.id, listener);
      // If the overlay networks have the port, they serve it until the relay is ready.
      if (complete || !this.#serviceOfPort.has(listener.id)) this.#withheld.add(listener.id);
    }
    this.#rememberServices(update);
    const relayed = changed.filter(
      (item) => item.kind === "member" && item.relayNetworkIds !== undefined,
    );
    const isRelayed = new Set(relayed);
    this.#options.overlay.update({
      complete,
      changed: changed
        .filter((item) => !isRelayed.has(item))
        .map((item) => (item.kind === "endpoint" ? this.#withoutWithheld(item) : item)),
      // A node may have had addresses before.
      removed: complete ? [] : [...update.removed, ...relayed.map(dependencyKey)],
    });
    const keys = new Set([...removed, ...listeners.put.map(({ id }) => id)]);
    if (keys.size > 0) void this.#handOver([...keys]);
  }

  /**
   * Moves ports between the relay and the overlay networks. Each step reads `#wanted` again,
   * because it may have changed meanwhile.
   */
  async #handOver(keys: readonly string[]): Promise<void> {
    const { overlay, applyToRelay } = this.#options;
    const closed = keys.filter((key) => !this.#wanted.has(key));
    await applyToRelay({ listeners: { remove: closed } });
    for (const key of keys) {
      const isWanted = this.#wanted.has(key);
      if (isWanted && !this.#withheld.has(key)) this.#withheld.add(key);
      else if (!isWanted && closed.includes(key)) this.#withheld.delete(key);
      else continue;
      const service = this.#serviceOfPort.get(key);
      const changed = service === undefined ? [] : [this.#withoutWithheld(service)];
      overlay.update({ complete: false, changed, removed: [] });
    }
    await overlay.applied();
    const put = keys.flatMap((key) => this.#wanted.get(key) ?? []);
    if (put.length > 0) await applyToRelay({ listeners: { put } });
  }

  #rememberServices({ complete, changed, removed }: NetworkUpdate): void {
    const services = changed.filter((item) => item.kind === "endpoint");
    const outdated = complete
      ? [...this.#services.keys()]
      : [...removed, ...services.map(dependencyKey)];
    for (const key of outdated) {
      for (const port of this.#services.get(key)?.ports ?? []) {
        this.#serviceOfPort.delete(portKey(port));
      }
      this.#services.delete(key);
    }
    for (const service of services) {
      if (service.ports.length > 0) this.#services.set(dependencyKey(service), service);
      for (const port of service.ports) this.#serviceOfPort.set(portKey(port), service);
    }
  }

  #withoutWithheld(service: NetworkService): NetworkService {
    return {
      ...service,
      ports: service.ports.filter((port) => !this.#withheld.has(portKey(port))),
    };
  }
}
