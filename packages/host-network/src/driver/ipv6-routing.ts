import type { Resource } from "../core/resource.ts";
import type { ResourceSet } from "../core/resource-set.ts";
import { Firewall } from "./firewall.ts";
import { adoptForwarding, FORWARDING, startForwarding, stopForwarding } from "./forwarding.ts";
import type { HostNetworkDependencies } from "./dependencies.ts";
import { findUplinks } from "./underlay.ts";

type Ipv6RoutingDependencies = Pick<HostNetworkDependencies, "system" | "config" | "underlay"> & {
  readonly resources: ResourceSet;
};

/** Makes this host the IPv6 gateway of its members. Hosts without IPv6 networks are not changed. */
export class Ipv6Routing {
  readonly #deps: Ipv6RoutingDependencies;
  readonly #firewall: Firewall;

  /** Whether a network has had IPv6 since the host was last empty. */
  isNeeded = false;

  constructor(deps: Ipv6RoutingDependencies) {
    this.#deps = deps;
    this.#firewall = new Firewall(deps.system, deps.config.table, "ip6tables");
  }

  /** Takes over from an earlier process, which left these resources. */
  adopt(left: readonly Resource[]): void {
    adoptForwarding(this.#deps, "ip6", left);
    this.isNeeded = left.some(
      (each) => each.kind === "element" && ["overlays6", "unrouted6"].includes(each.set),
    );
  }

  /** Sets up forwarding and the firewall. Returns the errors. */
  async ensure(): Promise<string[]> {
    if (!this.isNeeded) return [];
    const { system, config, underlay } = this.#deps;
    const uplinks = await findUplinks(system, underlay, "-6");
    if ((await system.readSetting(FORWARDING.ip6.setting)) === "0") {
      await this.#keepDefaultRoutes(uplinks);
    }
    await startForwarding(this.#deps, "ip6");
    return this.#firewall.ensure({ ...config, uplinks });
  }

  /** Call it after the bridges were removed. */
  async remove(): Promise<void> {
    if (!this.isNeeded) return;
    await this.#firewall.remove();
    await stopForwarding(this.#deps, "ip6");
    this.isNeeded = false;
  }

  /**
   * Preserves the uplinks' default routes. By default, a host that forwards ignores router
   * advertisements, and drops the routes that it got from them.
   */
  async #keepDefaultRoutes(uplinks: readonly string[]): Promise<void> {
    const { system } = this.#deps;
    for (const device of uplinks) {
      const path = `net/ipv6/conf/${device}/accept_ra`;
      if ((await system.readSetting(path)) === "1") await system.writeSetting(path, "2");
    }
  }
}
