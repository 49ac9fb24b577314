import { createHash } from "node:crypto";
import type { ResourceSet } from "../core/resource-set.ts";
import { SKIPPED_COMPARISONS_MAX } from "../limits.ts";
import type { HostSystem } from "../system.ts";
import type { DriftMonitor } from "./drift-monitor.ts";
import type { Kernel } from "./kernel.ts";
import type { Reconciler } from "./reconciler.ts";

/** Lists what the monitors leave out, because traffic causes many events of these kinds. */
const LIST_UNMONITORED = "ip -batch - && exec bridge fdb show";
const IP_BATCH = "route show default\nneigh show nud permanent\n";

/** A forwarding entry that a bridge has learned from traffic. */
const LEARNED_ENTRY = /^\S+ dev \S+ (?:vlan \d+ )?master \S+ *\n/gm;

/** The tables of iptables-legacy, relative to `/proc/sys`. */
const LEGACY_TABLES = "../net/ip_tables_names";

export interface DriftCheckDependencies {
  readonly system: Pick<HostSystem, "run" | "readSetting">;
  readonly resources: Pick<ResourceSet, "settings">;
  readonly monitor: Pick<DriftMonitor, "eventCount">;
  readonly reconciler: Pick<Reconciler, "changeCount" | "hasOpenProblems" | "routesIpv6">;
  readonly kernel: Pick<Kernel, "readWireGuard">;
}

/**
 * Decides whether the regular comparison with the kernel is needed. That starts 16 programs, which
 * would be a quarter of an idle node's work.
 */
export class DriftCheck {
  readonly #deps: DriftCheckDependencies;
  #lastDigest: string | undefined;
  #skipped = 0;

  constructor(deps: DriftCheckDependencies) {
    this.#deps = deps;
  }

  /** Whether anything may have changed since the last call. If so, the caller must compare. */
  async needsComparison(): Promise<boolean> {
    const digest = await this.#readDigest();
    const isSame = digest !== undefined && digest === this.#lastDigest;
    this.#lastDigest = digest;
    this.#skipped = isSame && this.#skipped < SKIPPED_COMPARISONS_MAX ? this.#skipped + 1 : 0;
    return this.#skipped === 0;
  }

  /** `undefined` on a host where a change could go unnoticed. */
  async #readDigest(): Promise<string | undefined> {
    const { system, resources, monitor, reconciler, kernel } = this.#deps;
    // The listing leaves out IPv6 networks, and iptables-legacy sends no events.
    if (reconciler.routesIpv6 || (await system.readSetting(LEGACY_TABLES))) return undefined;
    if (monitor.eventCount === undefined || reconciler.hasOpenProblems) return undefined;
    const { exitCode, output } = await system.run("sh", ["-c", LIST_UNMONITORED], IP_BATCH);
    if (exitCode !== 0) return undefined;
    const settings = await Promise.all(
      resources.settings().map((path) => system.readSetting(path)),
    );
    // WireGuard sends no events either.
    const wireGuard = await kernel.readWireGuard();
    // With the count of changes, the same damage after a repair gives another digest.
    return createHash("sha256")
      .update(JSON.stringify([monitor.eventCount, reconciler.changeCount, settings, wireGuard]))
      .update(output.replaceAll(LEARNED_ENTRY, ""))
      .digest("hex");
  }
}
