import type { ContainerSpec } from "@waggle/swarm-state";
import { macOf } from "@waggle/swarm-state/internal";
import { resolverSettingsOf, resolverText } from "../../execution/resolver-file.ts";
import type { TaskNetwork } from "../../task-networks.ts";

/** Group of the task's network devices, so that one command can remove them all. */
export const DEVICE_GROUP = "1";

/**
 * Input for `ip -batch` on the host: for each network a veth pair, from the network's bridge to the
 * task's namespace.
 */
export function vethCommands(
  taskId: string,
  namespace: string,
  networks: readonly TaskNetwork[],
): string {
  return toLines(
    networks.flatMap(({ bridge, mtu }, index) => {
      const device = hostDevice(taskId, index);
      return [
        `link add ${device} mtu ${mtu} master ${bridge} type veth peer name eth${index} netns ${namespace}`,
        `link set ${device} up`,
      ];
    }),
  );
}

/** Input for `ip -batch` in the namespace. */
export function addressCommands(networks: readonly TaskNetwork[]): string {
  const [first] = networks;
  const hasDefaultRoute = first?.internal === false;
  return toLines([
    "link set lo up",
    ...networks.flatMap(({ address, subnet, mtu }, index) => [
      // Each end of a veth pair has its own MTU.
      `link set eth${index} mtu ${mtu} address ${macOf(address)} group ${DEVICE_GROUP}`,
      `link set eth${index} up`,
      `address add ${address}/${subnet.replace(/.*\//, "")} dev eth${index}`,
    ]),
    ...(hasDefaultRoute ? [`route add default via ${first.gateway} dev eth0`] : []),
    ...ipv6Commands(networks),
  ]);
}

/**
 * Commands that configure IPv6. The addresses are unique, so duplicate address detection is
 * skipped.
 */
function ipv6Commands(networks: readonly TaskNetwork[]): string[] {
  const defaultNetwork = networks.find(({ ipv6, internal }) => ipv6 !== undefined && !internal);
  return networks.flatMap((network, index) => {
    if (network.ipv6 === undefined) return [];
    const { address, subnet, gateway } = network.ipv6;
    return [
      `address add ${address}/${subnet.replace(/.*\//, "")} dev eth${index} nodad`,
      ...(network === defaultNetwork ? [`route add default via ${gateway} dev eth${index}`] : []),
    ];
  });
}

/**
 * Builds the task's `resolv.conf`. Of the spec's DNS servers it lists only those inside the task's
 * own namespace; the node forwards to the others. musl would query them in parallel with the node,
 * and use the first response.
 */
export function resolverFile(
  networks: readonly TaskNetwork[],
  ofNode: string,
  dns?: ContainerSpec["dns"],
): string {
  const local = (dns?.servers ?? []).filter((server) => /^(127\.|::1$)/.test(server));
  const servers = [...(networks[0]?.dnsServers ?? []), ...local];
  return resolverText(servers, resolverSettingsOf(dns ?? {}, ofNode));
}

/** The name of the host end of a veth pair. The kernel allows 15 characters. */
function hostDevice(taskId: string, index: number): string {
  return `wp${taskId.slice(-11)}${index.toString(36)}`;
}

function toLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join("");
}
