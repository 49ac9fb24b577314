import { HostNetworkError } from "../errors.ts";
import type { NetworkBridge } from "../host-network.ts";
import { HALF_CLOSED_SECONDS } from "../limits.ts";
import type { HostSystem } from "../system.ts";
import type { MemberNamespace } from "../types.ts";
import { HALF_CLOSED_SETTING } from "./half-closed.ts";

const TABLE = "waggle_clients";

/**
 * Makes a member respond to each client through the host that received the connection, because only
 * this host can translate the response. The member learns that host from the first frame, so its
 * rules do not change with the hosts.
 * @throws HostNetworkError `unsupported`.
 */
export async function setReturnPath(
  system: HostSystem,
  { address, namespace }: MemberNamespace,
  { subnet, gateway }: NetworkBridge,
): Promise<void> {
  const run = async (args: readonly string[], input?: string): Promise<string> => {
    const result = await system.run("nsenter", [`--net=${namespace}`, ...args], input);
    if (result.exitCode === 0) return result.output;
    throw new HostNetworkError(
      "unsupported",
      `cannot keep the addresses of clients, which needs Linux 5.16, nftables 1.0.2 and nsenter: ${result.errors.trim()}`,
    );
  };
  const links = await run(["ip", "-o", "addr", "show", "to", address]);
  const [, device = ""] = links.split(/\s+/);
  await run(["nft", "-f", "-"], rulesOf(device, subnet));
  // Extend the conntrack timeout in the member's namespace too, because the mark is lost when the
  // entry expires.
  await run(["sh", "-c", `echo ${HALF_CLOSED_SECONDS} >/proc/sys/${HALF_CLOSED_SETTING}`]);
  // Replies must leave through this device, and those of UDP must get its address.
  await run(["ip", "route", "replace", "default", "via", gateway, "dev", device]);
}

/**
 * Returns the nftables rules for a member's namespace. They mark each connection with the last four
 * bytes of the sender's MAC address, which are that host's IPv4 address in the network.
 */
function rulesOf(device: string, subnet: string): string {
  return `
table netdev ${TABLE}
delete table netdev ${TABLE}
table ip ${TABLE}
delete table ip ${TABLE}
table netdev ${TABLE} {
  map hosts { type mark : ether_addr; flags dynamic; size 65535; }
  chain ingress {
    type filter hook ingress device "${device}" priority 0;
    ip saddr != ${subnet} meta mark set @ll,64,32 add @hosts { meta mark : ether saddr }
  }
  chain egress {
    type filter hook egress device "${device}" priority 0;
    ether daddr set meta mark map @hosts
  }
}
table ip ${TABLE} {
  chain prerouting {
    type filter hook prerouting priority -150;
    iifname "${device}" ct state new ct mark set meta mark
    iifname "${device}" meta mark set 0
  }
  chain output {
    type filter hook output priority -150;
    ct mark != 0 meta mark set ct mark
  }
}
`;
}
