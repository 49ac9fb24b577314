import type { HostConfig } from "../core/config.ts";
import { element, type Resource } from "../core/resource.ts";
import type { ResourceSet } from "../core/resource-set.ts";
import type { HostSystem } from "../system.ts";
import { Firewall } from "./firewall.ts";
import { startForwarding, stopForwarding } from "./forwarding.ts";
import { findUplinks, type Underlay } from "./underlay.ts";

const FORWARDING = "net/ipv6/conf/all/forwarding";

/** Subject of the resources that keep this host from forwarding other IPv6 traffic. */
const SUBJECT = "IPv6 forwarding";

/** What {@link Ipv6Routing} needs. */
export interface Ipv6RoutingParts {
  readonly system: HostSystem;
  readonly config: HostConfig;
  readonly underlay: Underlay;
  readonly resources: ResourceSet;
}

/** Makes this host the IPv6 gateway of its members. Hosts without IPv6 networks are not changed. */
export class Ipv6Routing {
  readonly #parts: Ipv6RoutingParts;
  readonly #firewall: Firewall;

  /** Whether a network has had IPv6 since the host was last empty. */
  isNeeded = false;

  constructor(parts: Ipv6RoutingParts) {
    this.#parts = parts;
    this.#firewall = new Firewall(parts.system, parts.config.table, "ip6tables");
  }

  /** Takes over from an earlier process, which left these resources. */
  adopt(left: readonly Resource[]): void {
    const inSet = (set: string): Resource[] =>
      left.filter((each) => each.kind === "element" && each.set === set);
    this.#parts.resources.replace(SUBJECT, inSet("unrouted6"));
    this.isNeeded = inSet("overlays6").length + inSet("unrouted6").length > 0;
  }

  /** Sets up forwarding and the firewall. Returns the errors. */
  async ensure(): Promise<string[]> {
    if (!this.isNeeded) return [];
    const { system, config, underlay, resources } = this.#parts;
    const uplinks = await findUplinks(system, underlay, "-6");
    if ((await system.readSetting(FORWARDING)) === "0") await this.#keepDefaultRoutes(uplinks);
    const unrouted = await startForwarding(system, FORWARDING);
    const elements = unrouted.map((device) => element("unrouted6", device));
    if (elements.length > 0) resources.replace(SUBJECT, elements);
    return this.#firewall.ensure({ ...config, uplinks });
  }

  /** Call it after the bridges were removed. */
  async remove(): Promise<void> {
    if (!this.isNeeded) return;
    const { system, resources } = this.#parts;
    await this.#firewall.remove();
    if (resources.of(SUBJECT).length > 0) await stopForwarding(system, FORWARDING);
    resources.replace(SUBJECT, []);
    this.isNeeded = false;
  }

  /** By default, a host that forwards ignores router advertisements, and drops the routes that it got from them. */
  async #keepDefaultRoutes(uplinks: readonly string[]): Promise<void> {
    const { system } = this.#parts;
    for (const device of uplinks) {
      const path = `net/ipv6/conf/${device}/accept_ra`;
      if ((await system.readSetting(path)) === "1") await system.writeSetting(path, "2");
    }
  }
}
