import type { HostCapabilities } from "./capabilities.ts";
import type { HostNetworkObstacle, MemberNamespace, NetworkChange, NetworkState } from "./types.ts";

/** What you need to connect a container or process to a network. */
export interface NetworkBridge {
  /** Name of the existing Linux bridge, which has the gateway's address. */
  readonly bridge: string;
  readonly subnet: string;
  readonly gateway: string;
  readonly mtu: number;
  readonly internal: boolean;
  /**
   * This host's DNS server, and that of another host in the network as a fallback, if there is one.
   * With `standIn`, use only the first.
   */
  readonly dnsServers: readonly string[];
  /** Absent if the network has no IPv6. */
  readonly ipv6?: { readonly subnet: string; readonly gateway: string };
}

/** A problem that only the administrator of this host can solve. */
export interface HostNetworkProblem {
  readonly type: "port-taken";
  readonly message: string;
  readonly serviceId: string;
  readonly protocol: "tcp" | "udp";
  readonly publishedPort: number;
  /** The addresses at which the port is taken, if it works at the others. */
  readonly addresses?: readonly string[];
}

/** The overlay networks of this host. Declare the desired state; it is applied and maintained. */
export interface HostNetwork {
  readonly capabilities: HostCapabilities;
  /**
   * Published ports that other programs occupy. Retried every five seconds. A program that listens
   * only on loopback addresses is no problem.
   */
  readonly problems: readonly HostNetworkProblem[];
  /** What the kernel has refused, and with the option `partial` the items that wait. */
  readonly obstacles: readonly HostNetworkObstacle[];
  /**
   * Calls `listener` when `problems` or `obstacles` have changed. Returns an unsubscribe function.
   */
  subscribe(listener: () => void): () => void;
  /**
   * Applies changes. Resolves when they are in effect. The cost depends on the size of the change,
   * not of the state.
   *
   * The first call in a process, of this method or of {@link replaceAll}, also removes resources of
   * an earlier process that are not wanted. So call `replaceAll` first after a restart.
   * @throws HostNetworkError `invalid-argument`, `unsupported`, `incomplete`, `closed`.
   */
  apply(change: NetworkChange): Promise<void>;
  /**
   * Replaces the whole state. Compares it with the kernel and changes only the differences. Throws
   * the same errors as {@link apply}.
   */
  replaceAll(state: NetworkState): Promise<void>;
  /** `undefined` if this host does not have the network. */
  bridgeOf(networkId: string): NetworkBridge | undefined;
  /**
   * Configures new bridge ports. Call it after connecting a container or process to the bridge of a
   * network. Otherwise a member may not be able to reach itself through its own service, or may
   * keep another MTU than the network has, until the next regular comparison with the kernel.
   */
  containerStarted(networkId: string): Promise<void>;
  /**
   * Prepares a member of this host for `Member.directNetworkId`. Adds nftables rules to its
   * namespace, and moves its default route to this network. Idempotent.
   * @throws HostNetworkError `unsupported`, `invalid-argument`, `closed`.
   */
  keepClientAddresses(member: MemberNamespace): Promise<void>;
  /**
   * Redirects TCP connections from this address of a member to `target`, another of its IPv4
   * addresses. Published ports then reach a server that listens only there. Adds an nftables rule
   * to the member's namespace. Idempotent.
   * @throws HostNetworkError `unsupported`, `invalid-argument`, `closed`.
   */
  redirectInside?(member: MemberNamespace, target: string): Promise<void>;
  /**
   * Ties a member's MAC address to its interface, so that no other member on this host can take its
   * traffic. Call it for each member of an isolated network on this host. Idempotent.
   * @throws HostNetworkError `unsupported`, `invalid-argument`, `closed`.
   */
  pinMember?(member: MemberNamespace): Promise<void>;
  /**
   * Tries the encrypted tunnels of the networks whose `encryptionStage` is `accepting`. Resolves to
   * the hosts that only plain frames reach, and that the next stage would therefore cut off. It
   * asks the members with `isHost`, and takes up to 6 s for one that does not answer.
   * @throws HostNetworkError `closed`. The error of a socket, if a network lacks its address.
   */
  probeEncryption(): Promise<readonly string[]>;
  /**
   * Marks a host as lost. Its members get no new connections, and existing ones are reset.
   * This applies until {@link hostReturned}, also to members that are added later.
   */
  hostLost(host: string): Promise<void>;
  /** Reverts {@link hostLost}. */
  hostReturned(host: string): Promise<void>;
  /**
   * Stops managing the networks. With `keep`, traffic continues and the next process takes over.
   * Otherwise removes all devices, addresses, rules and tables. Idempotent.
   */
  close(options: { readonly keep: boolean }): Promise<void>;
}
