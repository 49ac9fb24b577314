import type { Route, Service } from "@waggle/swarm-state";

/** The certificate that nodes present for a route. */
export interface RouteCertificate {
  /** `own`: from the route's secrets. `swarm`: from the swarm's own authority. */
  readonly source: "own" | "acme" | "swarm" | "none";
  /** In Unix milliseconds. */
  readonly notAfterMs?: number | undefined;
  /**
   * Whether the first certificate from the intended CA is being ordered, and no attempt has failed.
   */
  readonly isAwaited?: boolean | undefined;
  /** A human-readable summary of the certificate and its expiry. */
  readonly summary: string;
  /** Why there is none, or why it is not valid or not renewed. */
  readonly problem?: string | undefined;
}

/** A route that is in effect, with its state. */
export interface RouteView {
  readonly route: Route;
  readonly service: Service;
  /** The route's URL, with the nodes' port, if that is not the standard one. */
  readonly url: string;
  /** The service's tasks that get requests. */
  readonly readyTasks: number;
  /** Absent without TLS. */
  readonly certificate?: RouteCertificate | undefined;
  /** Why nodes do not serve it. */
  readonly problems: readonly string[];
  /** Whether no node serves routes, or one of them cannot open the port of `url`. */
  readonly isClosed?: boolean | undefined;
}

/** Reads of routes. */
export interface RouteReads {
  /** Sorted by host name and path. */
  listRoutes(): Promise<readonly RouteView[]>;
}
