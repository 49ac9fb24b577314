/** Settings that all resources of this host share. */
export interface HostConfig {
  /** Name of the nftables table. */
  readonly table: string;
  /** Prefix of all network device names. */
  readonly devicePrefix: string;
  /** This host's address for the other hosts. */
  readonly underlayAddress: string;
  /** UDP port of the VXLAN tunnels. */
  readonly vxlanPort: number;
  /** UDP port of WireGuard. */
  readonly wireGuardPort: number;
  /** This host's WireGuard key. Absent if it does not support encryption. */
  readonly publicKey?: string | undefined;
  /** Whether the kernel has IPv6. */
  readonly hasIpv6?: boolean;
  /** Whether the kernel lacks the family `bridge` of nftables. */
  readonly cannotIsolate?: boolean;
  /** MTU of networks without their own. */
  readonly mtu: number;
}

/** Name of a network's bridge: at most 14 characters. The kernel allows 15. */
export function bridgeName({ devicePrefix }: HostConfig, vxlanId: number): string {
  return `${devicePrefix}-${vxlanId}`;
}

/**
 * Name of the VXLAN device in that bridge.
 * @param isSecond - Whether it is the one that replaces a plain device.
 */
export function tunnelName(
  { devicePrefix }: HostConfig,
  vxlanId: number,
  isSecond = false,
): string {
  return `${devicePrefix}${isSecond ? "y" : "x"}-${vxlanId}`;
}
