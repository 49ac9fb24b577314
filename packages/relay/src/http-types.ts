/**
 * Says what happens to the HTTP requests for a host name and a path. It has either `pool` or
 * `redirect`. Of several routes with the same host and path, the one with the lowest id is used.
 */
export interface Route {
  readonly id: string;
  /**
   * In lower case and punycode, without a port or a final dot. `*.example.com` stands for each name
   * with one more label that has no route of its own.
   */
  readonly host: string;
  /**
   * A prefix of whole segments: `/api` matches `/api/a`, but not `/apis`. The longest wins.
   * Default: `/`.
   */
  readonly path?: string | undefined;
  /** Requests go to the ready TCP targets of this pool, round-robin unless it is `sticky`. */
  readonly pool?: string | undefined;
  /** Requests are redirected to this host name, with their path and query. */
  readonly redirect?: string | undefined;
  /** Whether requests without TLS are redirected to HTTPS. Default: true. */
  readonly tls?: boolean | undefined;
  /**
   * Demands a password (basic authentication). The text has lines `NAME:HASH` with bcrypt hashes,
   * as `htpasswd -B` writes them. Other lines, and hashes with a cost above 14, are ignored. So an
   * empty text refuses every request.
   */
  readonly htpasswd?: string | undefined;
  /** A request with a larger body gets status 413. Default: no limit. */
  readonly bodyBytesMax?: number | undefined;
  /**
   * How long to hold (queue) requests while a target is expected. While the pool has no ready
   * target, requests wait for up to this time. It counts from when the pool lost its last target,
   * or from when the route began to expect one. 0 holds no request, and answers the held ones.
   * Default: 15 s, and only after the pool has lost a target.
   */
  readonly holdMs?: number | undefined;
  /** What the targets speak: HTTP/1.1, or HTTP/2 without TLS, which gRPC needs. Default: `http`. */
  readonly protocol?: "http" | "h2c" | undefined;
  /**
   * If all routes of a host name set this, ACME `http-01` challenge requests are routed like any
   * other request, not answered by the relay. Default: false.
   */
  readonly passesChallenges?: boolean | undefined;
  /**
   * Keeps a client on one target while that is ready and reachable, by a cookie or by the client's
   * address. All relays with the same ids of pools and targets make the same choice.
   */
  readonly sticky?: "cookie" | "address" | undefined;
  /**
   * `path`, or its first segments. Targets get requests without this prefix, which is in
   * `X-Forwarded-Prefix`. Default: they get the whole path.
   */
  readonly stripPrefix?: string | undefined;
  /**
   * Whether text responses are compressed with gzip. A strong `ETag` then gets a suffix, which
   * targets do not see in conditional requests. Default: false.
   */
  readonly compress?: boolean | undefined;
  /**
   * Addresses or subnets, as in {@link TrustedProxies.subnets}. Other clients get status 403, so an
   * empty list refuses all. Default: all are allowed.
   */
  readonly allow?: readonly string[] | undefined;
  /**
   * Headers of every response, by name. They replace the target's, except that `Vary` is added; an
   * empty value removes it. They never make an error cacheable.
   */
  readonly responseHeaders?: Readonly<Record<string, string>> | undefined;
}

/**
 * The certificate that HTTPS listeners present for one host name. The relay keeps it only in
 * memory.
 */
export interface HostCertificate {
  /** The host name, as in {@link Route.host}. */
  readonly id: string;
  /** The certificate, followed by intermediate ones, as PEM. */
  readonly chain: string;
  /** The private key, as PEM. */
  readonly key: string;
}

/** The load balancers and proxies in front of the HTTP listeners. */
export interface TrustedProxies {
  /**
   * Addresses or subnets, such as `10.0.0.0/24` or `2001:db8::1`. Only their `X-Forwarded-For` and
   * `X-Forwarded-Proto` count.
   */
  readonly subnets: readonly string[];
  /**
   * Whether their connections may or must start with a header of the PROXY protocol, version 1
   * or 2. Default: they must not.
   */
  readonly proxyProtocol?: "optional" | "required" | undefined;
}

/** The upper bounds of {@link RouteStats.latencyCounts}. */
export const LATENCY_BOUNDS_MS: readonly number[] = [
  5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000,
];

/** Counters of a route since it was added. */
export interface RouteStats {
  /** The id of the route. Empty for requests that matched none. */
  readonly id: string;
  /** Answered requests by class of status: five numbers, for 1xx (WebSockets) to 5xx. */
  readonly statusCounts: readonly number[];
  /**
   * Answered requests by the time until the head of the response. One number for each of 5, 10, 25,
   * 50, 100, 250, 500, 1,000, 2,500 and 10,000 ms, and a last one for slower requests. Each request
   * counts in one of them.
   */
  readonly latencyCounts: readonly number[];
  readonly latencySumMs: number;
  /** Requests in progress, including streams and WebSockets. */
  readonly open: number;
  /** Requests that wait for a target now. */
  readonly held?: number | undefined;
  /** Requests that had to wait, by what became of them. */
  readonly holdCounts?: HoldCounts | undefined;
}

/** Counts of held requests by outcome. */
export interface HoldCounts {
  /** A target became ready. */
  readonly released: number;
  /** No target became ready in time. */
  readonly expired: number;
  /** The client left. */
  readonly abandoned: number;
  /** The hold queue was full. */
  readonly refused: number;
}

/** A route whose requests mostly get a status of 500 or above, for most of its clients. */
export interface FailingRoute {
  readonly id: string;
  /** The status of one of the failed requests. */
  readonly status: number;
}
