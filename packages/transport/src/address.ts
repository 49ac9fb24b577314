/** Address of a node. TCP and UDP use the same port. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Formats an address for `parseAddress`: IPv6 hosts in brackets. */
export function formatAddress(address: Address): string {
  const host = address.host.includes(":") ? `[${address.host}]` : address.host;
  return `${host}:${address.port}`;
}
