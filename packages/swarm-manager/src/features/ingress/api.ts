import type { Network } from "@waggle/swarm-state";

/** Enlarges the ingress network. */
export interface IngressWrites {
  /**
   * Replaces the ingress network with a larger one that has the same name and options, and resolves
   * to it. Services move there within seconds. Their tasks keep running in the retired network,
   * which is removed after the last of them. Each call enlarges the network again.
   */
  growIngress(request: {
    /** The new IPv4 subnet, no smaller than the current one. Empty: a free one of the pool. */
    readonly subnet: string;
  }): Promise<Network>;
}
