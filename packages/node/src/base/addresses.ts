import { isIP } from "node:net";

/** An IP address of this machine. */
export interface HostAddress {
  readonly interfaceName: string;
  readonly address: string;
}

/** Addresses and names as this machine sees them. */
export interface Host {
  /** Addresses of all interfaces that are up, including loopback. */
  addresses(): readonly HostAddress[];
  /** The IP addresses of a host name. Empty if it does not resolve. */
  lookUp(name: string): Promise<readonly string[]>;
  /** The source address of packets to `target`, `undefined` without a route. Sends nothing. */
  sourceTowards(target: string): Promise<string | undefined>;
}

/**
 * Interfaces of containers and virtual machines. Other machines cannot reach their addresses.
 * Docker names its bridges `br-` and twelve digits of an id. A bridge such as `br-lan` belongs to
 * the machine.
 */
const CONTAINER_INTERFACE = /^(docker|br-[0-9a-f]{12}$|veth|virbr|cni)/;

/** Addresses at which other machines may reach this one. */
export function outsideAddresses(host: Host): readonly HostAddress[] {
  return host
    .addresses()
    .filter(
      ({ interfaceName, address }) =>
        !isLoopback(address) &&
        !/^fe80:/i.test(address) &&
        !CONTAINER_INTERFACE.test(interfaceName) &&
        !isWaggleDevice(interfaceName),
    );
}

/** The address of all local ports of tasks. */
export const LOOPBACK = "127.0.0.1";

/** Whether only this machine can reach the address. */
export function isLoopback(address: string): boolean {
  return /^(::ffff:)?127\.|^::1$/i.test(address);
}

/**
 * Whether a node's advertised host is an IP address that is on none of its interfaces. Without
 * hairpin NAT, the node cannot connect to that address itself.
 */
export function isBehindNat(advertised: string, host: Pick<Host, "addresses">): boolean {
  if (isIP(advertised) === 0 || isLoopback(advertised)) return false;
  return !host.addresses().some(({ address }) => address === advertised);
}

/** Whether the address means all addresses of the machine. */
export function isUnspecified(address: string): boolean {
  return address === "0.0.0.0" || (isIP(address) === 6 && /^[0:]+$/.test(address));
}

/**
 * Whether `@waggle/host-network` created this network device. A user's `wglan` is not one of them.
 */
export function isWaggleDevice(name: string): boolean {
  return /^wgl[exy]?-/.test(name);
}
