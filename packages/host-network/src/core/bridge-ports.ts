import type { Link } from "./read-links.ts";

/**
 * Lines for `ip` that set up the ports of members in bridges:
 *
 * - A port gets hairpin mode. If iptables filters bridged packets, a member needs this to reach
 *   itself through its own service.
 * - A port gets the name of its bridge as its alias. If the bridge is deleted, the port is put into
 *   the new one, also by a later process.
 *
 * @param links As listed by `ip -d -j link show`.
 */
export function portLines(links: readonly Link[], isWanted: (bridge: string) => boolean): string[] {
  return links.flatMap(({ ifname = "", ifalias, master, linkinfo = {} }) => {
    const bridge = master ?? ifalias;
    if (bridge === undefined || !isWanted(bridge) || linkinfo.info_kind === "vxlan") return [];
    return [
      ...(master === undefined ? [`master ${bridge}`] : []),
      ...(ifalias === undefined ? [`alias ${bridge}`] : []),
      ...(linkinfo.info_slave_data?.["hairpin"] === true ? [] : ["type bridge_slave hairpin on"]),
    ].map((setting) => `link set dev ${ifname} ${setting}`);
  });
}
