import type { HostCertificate, Route, RouteStats, TrustedProxies } from "./http-types.ts";

/** An IP address or host name, and a port. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The transport protocol of a listener or target. */
export type Protocol = "tcp" | "udp";

/**
 * A port of this host. Its connections, or UDP flows, go to the ready targets of a pool
 * round-robin.
 */
export interface Listener {
  readonly id: string;
  readonly protocol: Protocol;
  /**
   * An IP address of this host. `0.0.0.0` means all IPv4 addresses; `::` means all addresses, IPv4
   * too. On Linux, addresses at which another program has the port are left out.
   */
  readonly host: string;
  /** Makes `::` mean only the IPv6 addresses. Default: false. */
  readonly ipv6Only?: boolean | undefined;
  /** 0: the relay chooses a free one, and keeps it as long as the listener exists. */
  readonly port: number;
  /** Not used with `serves`; it may then be empty. */
  readonly pool: string;
  /** Makes this a port for the relay's routes: HTTP without or with TLS. Only for TCP. */
  readonly serves?: "http" | "https" | undefined;
  /**
   * Sends the client's address before its data, in this version of the PROXY protocol. Only for
   * TCP.
   */
  readonly proxyProtocol?: 1 | 2 | undefined;
}

/** A server to which connections go. It has either `address` or `peer`. */
export interface Target {
  /** The same on all relays. */
  readonly id: string;
  readonly protocol: Protocol;
  readonly pool: string;
  /**
   * Whether the listeners of this relay give it new connections. Existing TCP connections continue
   * when this becomes false, or when the target is removed. UDP flows move to another target, and
   * still get the replies of this one.
   */
  readonly ready: boolean;
  /**
   * Where this relay connects to it. Peers can use such a target too, even if it is not ready here.
   */
  readonly address?: Address | undefined;
  /**
   * The process that serves `address`, in the relay's pid namespace. When it has ended, the target
   * gets no connections, also while the relay has no controller: another program may have the port
   * by then.
   */
  readonly pid?: number | undefined;
  /** Id of the peer whose relay has this target with an `address`. */
  readonly peer?: string | undefined;
}

/** The relay of another host. Only peers may connect to this relay's targets. */
export interface Peer {
  /** The common name (CN) in its certificate. */
  readonly id: string;
  /** Its host and `peerPort`. Without it, its targets get no connections. */
  readonly address?: Address | undefined;
  /**
   * Whether its host has failed. Its targets then get no connections, and existing ones are reset.
   */
  readonly lost?: boolean | undefined;
}

/**
 * Added or changed items, and ids of removed ones. Removals come first. Removing an unknown id does
 * nothing.
 */
export interface Changes<T> {
  readonly put?: readonly T[];
  readonly remove?: readonly string[];
}

/** Changes that are applied together. Items can refer to pools and peers that do not exist yet. */
export interface RelayChange {
  readonly listeners?: Changes<Listener>;
  readonly targets?: Changes<Target>;
  readonly peers?: Changes<Peer>;
  readonly routes?: Changes<Route>;
  readonly certificates?: Changes<HostCertificate>;
  /** Replaces {@link RelayState.acmeThumbprint}. An empty text removes it. */
  readonly acmeThumbprint?: string | undefined;
  /** Replaces {@link RelayState.proxies}. */
  readonly proxies?: TrustedProxies | undefined;
  /** Replaces {@link RelayState.isDraining}. */
  readonly isDraining?: boolean | undefined;
}

/** The complete desired state. */
export interface RelayState {
  readonly listeners: readonly Listener[];
  readonly targets: readonly Target[];
  readonly peers: readonly Peer[];
  readonly routes?: readonly Route[] | undefined;
  readonly certificates?: readonly HostCertificate[] | undefined;
  /**
   * The thumbprint of an ACME account's key, in base64url. With it, the relay answers `http-01` for
   * its routes' names.
   */
  readonly acmeThumbprint?: string | undefined;
  /** The load balancers in front of the routes. Default: none. */
  readonly proxies?: TrustedProxies | undefined;
  /**
   * Makes the health check fail, so that load balancers use other hosts. Routes are still served.
   * Default: false.
   */
  readonly isDraining?: boolean | undefined;
}

/** The certificate of a relay, and the CAs that it trusts. All texts are PEM. */
export interface RelayCredentials {
  /** The own certificate, followed by intermediate ones. */
  readonly certificate: string;
  readonly key: string;
  /** Certificates of trusted CAs. */
  readonly roots: readonly string[];
}

/**
 * A listener whose port could not be opened, at all or at one address that is not loopback. It is
 * tried again twice a second.
 */
export interface RelayProblem {
  readonly listenerId: string;
  /** The system's error code, e.g. `EADDRINUSE` or `EACCES`. */
  readonly code: string;
  /** The cause and what to do, for users. */
  readonly message: string;
}

/** Counters since the relay's start, and current sizes. UDP flows count as connections. */
export interface RelayStats {
  readonly processes: number;
  /** Connections that listeners accepted. */
  readonly connectionsTotal: number;
  /** Accepted connections for which no target could be reached. */
  readonly connectionsFailedTotal: number;
  /** Accepted connections that are currently open. */
  readonly connectionsOpen: number;
  /**
   * Connections that were reset at a limit of the relay, or of their client. They do not count as
   * accepted.
   */
  readonly connectionsRefusedTotal?: number | undefined;
  /** Idle HTTP connections that were closed early, because the relay was near a limit. */
  readonly idleClosedTotal?: number | undefined;
  /** Failed attempts to reach a target. */
  readonly targetFailuresTotal: number;
  /** Requests for the health check. */
  readonly healthChecksTotal?: number | undefined;
  /** The routes that have had a request. */
  readonly routes?: readonly RouteStats[] | undefined;
}
