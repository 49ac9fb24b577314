/**
 * The dashboard's listen address. It is loopback only, because the dashboard has no TLS and its
 * token controls the swarm.
 */
export const DASHBOARD_HOST = "127.0.0.1";
export const DEFAULT_DASHBOARD_PORT = 7377;

/** How a manager serves a web page with live data. */
export interface DashboardSettings {
  /** 0: any free port. `undefined`: the first free one from the default port upwards. */
  readonly port: number | undefined;
  /** The socket of this node's Engine API. */
  readonly socketPath: string;
  /** Called with the link when it is known, and when it changes. The link contains the token. */
  readonly onLink: (link: string) => void;
  /** Returns the files of the page by name, with `index.html`. Called at the first request. */
  readonly loadPage: () => Promise<ReadonlyMap<string, Uint8Array>>;
}

export const DEFAULT_USER_PORT = 7376;
export const DEFAULT_HTTPS_DASHBOARD_PORT = 7443;

/**
 * Where a manager listens while the swarm has users. An address is `none`, a port, or a host with
 * an optional port. The default host is that of the node's listen address.
 */
export interface UserSettings {
  /** For the Engine API over mutual TLS. */
  readonly address?: string | undefined;
  /** For the dashboard over HTTPS, if the node has a dashboard. */
  readonly dashboardAddress?: string | undefined;
  /**
   * Host names and IP addresses at which users reach this machine. Invitations and links have the
   * first.
   */
  readonly publicNames?: readonly string[] | undefined;
}
