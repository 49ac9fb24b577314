import type { HostCertificate, Route, TrustedProxies } from "./http-types.ts";
import type { Changes, Listener, Peer, RelayChange, RelayState, Target } from "./types.ts";

interface Item {
  readonly id: string;
}

/** The desired state. The controller and each process of the relay have a copy. */
export class Model {
  readonly listeners: Map<string, Listener> = new Map<string, Listener>();
  readonly targets: Map<string, Target> = new Map<string, Target>();
  readonly peers: Map<string, Peer> = new Map<string, Peer>();
  readonly routes: Map<string, Route> = new Map<string, Route>();
  readonly certificates: Map<string, HostCertificate> = new Map<string, HostCertificate>();
  acmeThumbprint = "";
  proxies: TrustedProxies = { subnets: [] };
  isDraining = false;

  get state(): RelayState {
    return {
      listeners: [...this.listeners.values()],
      targets: [...this.targets.values()],
      peers: [...this.peers.values()],
      routes: [...this.routes.values()],
      certificates: [...this.certificates.values()],
      acmeThumbprint: this.acmeThumbprint,
      proxies: this.proxies,
      isDraining: this.isDraining,
    };
  }

  apply(change: RelayChange): void {
    applyTo(this.listeners, change.listeners);
    applyTo(this.targets, change.targets);
    applyTo(this.peers, change.peers);
    applyTo(this.routes, change.routes);
    applyTo(this.certificates, change.certificates);
    this.acmeThumbprint = change.acmeThumbprint ?? this.acmeThumbprint;
    this.proxies = change.proxies ?? this.proxies;
    this.isDraining = change.isDraining ?? this.isDraining;
  }

  /** The change that leads to `state`. It also puts the items that stay the same. */
  changeTo(state: RelayState): RelayChange {
    return {
      listeners: replacing(this.listeners, state.listeners),
      targets: replacing(this.targets, state.targets),
      peers: replacing(this.peers, state.peers),
      routes: replacing(this.routes, state.routes ?? []),
      certificates: replacing(this.certificates, state.certificates ?? []),
      acmeThumbprint: state.acmeThumbprint ?? "",
      proxies: state.proxies ?? { subnets: [] },
      isDraining: state.isDraining ?? false,
    };
  }
}

/** Ids of all items that the changes remove or put. */
export function changedIds({ put = [], remove = [] }: Changes<Item> = {}): Set<string> {
  return new Set([...remove, ...put.map(({ id }) => id)]);
}

function applyTo<T extends Item>(items: Map<string, T>, changes: Changes<T> = {}): void {
  for (const id of changes.remove ?? []) items.delete(id);
  for (const item of changes.put ?? []) items.set(item.id, item);
}

function replacing<T extends Item>(items: Map<string, T>, put: readonly T[]): Changes<T> {
  const kept = changedIds({ put });
  return { put, remove: [...items.keys()].filter((id) => !kept.has(id)) };
}
