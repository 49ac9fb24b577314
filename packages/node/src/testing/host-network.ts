import type {
  Changes,
  HostNetwork,
  HostNetworkOptions,
  Member,
  NetworkChange,
  NetworkService,
  OverlayNetwork,
} from "@waggle/host-network";
import type { Relay, RelayChange, Route, TrustedProxies } from "@waggle/relay";
import type { HostNetworkPort } from "../base/platform.ts";
import { LOCAL_PORT_MIN } from "../task-networks/limits.ts";
import type { SimulatedProcess } from "./process.ts";

const MTU = 1_450;

/** What a node has told the kernel of its host about overlay networks. It carries no traffic. */
export class NetworkTables {
  readonly networks = new Map<string, OverlayNetwork>();
  readonly members = new Map<string, Member>();
  readonly services = new Map<string, NetworkService>();
  /** Addresses of hosts whose tasks get no connections. */
  readonly lostHosts = new Set<string>();
  /** The routes of its relay, by id. */
  readonly routes = new Map<string, Route>();
  /** The proxies that its relay trusts. */
  proxies: TrustedProxies | undefined;
  /** Whether the health check of its relay fails. */
  isDraining = false;

  /** The host's key for encrypted networks, both private and public. Empty before its first use. */
  wireGuardKey = "";

  /** Addresses of hosts that encrypted packets of this one do not reach. */
  plainOnlyHosts: readonly string[] = [];

  clear(): void {
    for (const table of [this.networks, this.members, this.services]) table.clear();
  }

  /**
   * The host's networks as one process sees them.
   * @param newKey - The key that the process uses if it has stored none.
   */
  portOf(process: SimulatedProcess, newKey: string): HostNetworkPort {
    let lastPort = LOCAL_PORT_MIN;
    return {
      open: (options) => process.call(() => this.#open(process, options, newKey)),
      routes: () => ({}),
      startNameStandIn: ignore,
      openRelay: () => Promise.resolve(this.#relayOf(process)),
      claimPorts: () => ({
        claimFree: () => Promise.resolve((lastPort += 2)),
        keep: ignore,
        release: ignore,
        close: ignore,
      }),
    };
  }

  #relayOf(process: SimulatedProcess): Relay {
    const apply = ({ routes, proxies, isDraining }: RelayChange): Promise<void> =>
      process.call(() => {
        change(this.routes, routes);
        this.proxies = proxies ?? this.proxies;
        this.isDraining = isDraining ?? this.isDraining;
      });
    const replaceAll: Relay["replaceAll"] = ({
      routes = [],
      proxies = { subnets: [] },
      isDraining = false,
    }) => apply({ routes: { put: routes, remove: [...this.routes.keys()] }, proxies, isDraining });
    const close: Relay["close"] = ({ keep }) =>
      process.call(() => {
        if (!keep) this.routes.clear();
      });
    return { ...idleRelay, apply, replaceAll, close };
  }

  #open(process: SimulatedProcess, options: HostNetworkOptions, newKey: string): HostNetwork {
    this.wireGuardKey = options.wireGuardKey ?? newKey;
    options.onWireGuardKey?.(this.wireGuardKey);
    // Lost hosts are state of the process, so a new process starts with none.
    this.lostHosts.clear();
    return {
      capabilities: { overlay: true, mtu: MTU, encryption: { publicKey: this.wireGuardKey } },
      problems: [],
      obstacles: [],
      subscribe: () => ignore,
      apply: (change) => process.call(() => this.#apply(change)),
      replaceAll: ({ networks, members, services }) =>
        process.call(() => {
          this.clear();
          this.#apply({
            networks: { put: networks },
            members: { put: members },
            services: { put: services },
          });
        }),
      bridgeOf: (id) => {
        const network = this.networks.get(id);
        return (
          network && { ...network, bridge: id, gateway: network.address, mtu: MTU, dnsServers: [] }
        );
      },
      containerStarted: done,
      keepClientAddresses: done,
      probeEncryption: () => process.call(() => this.plainOnlyHosts),
      hostLost: (host) => process.call(() => void this.lostHosts.add(host)),
      hostReturned: (host) => process.call(() => void this.lostHosts.delete(host)),
      close: ({ keep }) => process.call(() => (keep ? undefined : this.clear())),
    };
  }

  #apply({ networks, members, services }: NetworkChange): void {
    change(this.networks, networks);
    change(this.members, members);
    change(this.services, services);
  }
}

function change<T extends { readonly id: string }>(
  table: Map<string, T>,
  { put = [], remove = [] }: Changes<T> = {},
): void {
  for (const id of remove) table.delete(id);
  for (const item of put) table.set(item.id, item);
}

function ignore(): void {
  // A simulated host has nothing to do here.
}

function done(): Promise<void> {
  return Promise.resolve();
}

/** A relay without traffic. All simulated hosts have overlay networks, so they need no other. */
export const idleRelay: Omit<Relay, "apply" | "replaceAll" | "close"> = {
  peerPort: undefined,
  problems: [],
  portOf: () => undefined,
  setCredentials: done,
  subscribe: () => ignore,
  stats: () =>
    Promise.resolve({
      processes: 0,
      connectionsTotal: 0,
      connectionsFailedTotal: 0,
      connectionsOpen: 0,
      targetFailuresTotal: 0,
    }),
};
