export const DEFAULT_USER_PORT = 7376;
export const DEFAULT_HTTPS_DASHBOARD_PORT = 7443;

/**
 * Where a manager listens while the swarm has users. An address is `none`, a port, or a host with an optional port. The default
 * host is that of the node's listen address.
 */
export interface UserSettings {
  /** For the Engine API over mutual TLS. */
  readonly address?: string | undefined;
  /** For the dashboard over HTTPS, if the node has a dashboard. */
  readonly dashboardAddress?: string | undefined;
  /** Host names and IP addresses at which users reach this machine. Invitations and links have the first. */
  readonly publicNames?: readonly string[] | undefined;
}
