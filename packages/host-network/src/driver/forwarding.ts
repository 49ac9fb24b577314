import type { ResourceSet } from "../core/resource-set.ts";
import { element, type Resource } from "../core/resource.ts";
import type { Family } from "../core/table.ts";
import type { HostSystem } from "../system.ts";
import { listLinks } from "./underlay.ts";

/** The setting that enables forwarding, and the set of devices that did not forward before. */
export const FORWARDING = {
  ip: { setting: "net/ipv4/ip_forward", set: "unrouted" },
  ip6: { setting: "net/ipv6/conf/all/forwarding", set: "unrouted6" },
} as const;

interface ForwardingDependencies {
  readonly system: HostSystem;
  /**
   * The host's network resources. For an element of an nftables set, `subject` is the set's name.
   */
  readonly resources: ResourceSet;
}

/** Takes over from an earlier process, which left these resources. */
export function adoptForwarding(
  { resources }: ForwardingDependencies,
  family: Family,
  left: readonly Resource[],
): void {
  const { set } = FORWARDING[family];
  const unrouted = left.filter((each) => each.kind === "element" && each.set === set);
  resources.replace(set, unrouted);
}

/**
 * Enables IP forwarding on this host, which is the gateway for the tasks attached to its networks.
 * If it was disabled, the host must still not forward packets between its other devices, so these
 * are added to the set.
 */
export async function startForwarding(
  { system, resources }: ForwardingDependencies,
  family: Family,
): Promise<void> {
  const { setting, set } = FORWARDING[family];
  if ((await system.readSetting(setting)) !== "0") return;
  const links = await listLinks(system, "-d", "-j", "link", "show");
  const unrouted = links.flatMap(({ ifname, link_type, linkinfo }) =>
    // Frames between ports of a bridge would count as forwarded packets too.
    ifname === undefined || link_type === "loopback" || linkinfo?.info_kind === "bridge"
      ? []
      : [element(set, ifname)],
  );
  await system.writeSetting(setting, "1");
  if (unrouted.length > 0) resources.replace(set, unrouted);
}

/**
 * Disables IP forwarding if this package has enabled it, unless the host has other bridges, which
 * may need it.
 */
export async function stopForwarding(
  { system, resources }: ForwardingDependencies,
  family: Family,
): Promise<void> {
  const { setting, set } = FORWARDING[family];
  if (resources.of(set).length === 0) return;
  const links = await listLinks(system, "-d", "-j", "link", "show");
  const hasBridges = links.some(({ linkinfo }) => linkinfo?.info_kind === "bridge");
  if (!hasBridges) await system.writeSetting(setting, "0");
  resources.replace(set, []);
}
