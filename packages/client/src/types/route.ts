/** The certificate of a route's host name. */
export interface RouteCertificateJson {
  /**
   * `own`: from the route's secrets. `acme`: from an ACME CA. `swarm`: from the swarm's own.
   * `none`: it has none yet.
   */
  readonly Source: "own" | "acme" | "swarm" | "none";
  /** When it expires, in RFC 3339. */
  readonly NotAfter?: string | undefined;
  /**
   * Whether the first certificate from the intended CA is being ordered, and no attempt has failed.
   */
  readonly IsAwaited?: boolean | undefined;
  /** Why there is none, or why it is not valid or not renewed. */
  readonly Problem?: string | undefined;
}

/** An item of `GET /routes`, which is sorted by host name and path. */
export interface RouteJson {
  readonly Host: string;
  readonly Path: string;
  /** Where clients reach it, with the nodes' port if that is not the standard one. */
  readonly URL: string;
  readonly ServiceID: string;
  readonly ServiceName: string;
  /** Absent if the service is in no stack. */
  readonly Stack?: string | undefined;
  /** The port of the tasks. Absent in a redirect. */
  readonly Port?: number | undefined;
  /** The host name to which clients are sent. */
  readonly Redirect?: string | undefined;
  readonly HasPassword: boolean;
  /** The addresses and subnets of the clients that may use it. Absent if all may. */
  readonly Allow?: readonly string[] | undefined;
  /** The service's tasks that get requests. */
  readonly ReadyTasks: number;
  /** Absent in a route without TLS. */
  readonly Certificate?: RouteCertificateJson | undefined;
  /** Why nodes do not serve it, such as a port that they cannot open. */
  readonly Problems: readonly string[];
  /** Whether no node serves routes, or one of them cannot open the port of `URL`. */
  readonly IsClosed?: boolean | undefined;
}

/**
 * The requests of a route. Each node counts from the start of its relay, or from the creation of
 * the route.
 */
export interface RouteCountsJson {
  readonly Host: string;
  readonly Path: string;
  /** All answered requests. */
  readonly Requests: number;
  /** Those with a status from 400 to 499. */
  readonly ClientErrors: number;
  /** Those with a status from 500, even if the relay itself gave it. */
  readonly ServerErrors: number;
}

/** The response of `GET /routes/traffic`. */
export interface RouteTrafficJson {
  /** Unix milliseconds. */
  readonly At: number;
  /** The sums of the nodes that have responded. Empty if none has. */
  readonly Routes: readonly RouteCountsJson[];
  /** The nodes whose requests are not in the sums, and why. */
  readonly Missing: readonly { readonly Hostname: string; readonly Reason: string }[];
}
