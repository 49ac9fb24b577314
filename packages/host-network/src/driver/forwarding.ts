import { type Link, parseLinks } from "../core/read-links.ts";
import type { HostSystem } from "../system.ts";

const IP_FORWARD = "net/ipv4/ip_forward";

/**
 * Enables IP forwarding on this host, which members need as their gateway.
 * @returns The devices between which the host must still not forward packets, because it did not before. Empty if forwarding was enabled
 * already.
 */
export async function startForwarding(
  system: HostSystem,
  setting: string = IP_FORWARD,
): Promise<string[]> {
  if ((await system.readSetting(setting)) !== "0") return [];
  const devices = (await listLinks(system)).flatMap(({ ifname, link_type, linkinfo }) =>
    // Frames between ports of a bridge would count as forwarded packets too.
    ifname === undefined || link_type === "loopback" || linkinfo?.info_kind === "bridge"
      ? []
      : [ifname],
  );
  await system.writeSetting(setting, "1");
  return devices;
}

/** Disables IP forwarding again, unless the host has other bridges, which may need it. */
export async function stopForwarding(
  system: HostSystem,
  setting: string = IP_FORWARD,
): Promise<void> {
  const links = await listLinks(system);
  if (links.some(({ linkinfo }) => linkinfo?.info_kind === "bridge")) return;
  await system.writeSetting(setting, "0");
}

async function listLinks(system: HostSystem): Promise<readonly Link[]> {
  const { output } = await system.run("ip", ["-d", "-j", "link", "show"]);
  return parseLinks(output);
}
