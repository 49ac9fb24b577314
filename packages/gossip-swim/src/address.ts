/** The address of a node. UDP packets and TCP streams use the same host and port. */
export interface Address {
  /** Host name or IP literal. */
  readonly host: string;
  /** 1 to 65 535. */
  readonly port: number;
}

/** An address to join through. */
export interface Seed extends Address {
  /**
   * Current IP addresses of the host name; empty if the lookup failed. Absent if the host is an IP
   * address.
   */
  readonly ips?: readonly string[] | undefined;
}

/** Compares the text of two addresses; does not resolve names. */
export function isSameAddress(a: Address, b: Address): boolean {
  return a.port === b.port && a.host === b.host;
}

/** Formats an address as `HOST:PORT`, with brackets around IPv6. */
export function addressText({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
