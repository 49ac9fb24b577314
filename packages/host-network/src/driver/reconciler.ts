import { compare, takeChanges } from "../core/compare.ts";
import { isIsolated } from "../core/derive-isolation.ts";
import { usesWireGuard } from "../core/encryption.ts";
import { isIpv6 } from "../core/ipv6.ts";
import { planOf } from "../core/plan.ts";
import type { Link } from "../core/read-links.ts";
import type { ResourceChange, ResourceSet } from "../core/resource-set.ts";
import { identityOf, type Resource } from "../core/resource.ts";
import { HostNetworkError } from "../errors.ts";
import { ATTEMPTS_MAX, FAILURES_NAMED_MAX } from "../limits.ts";
import type { HostSystem } from "../system.ts";
import type { HostNetworkObstacle, OverlayNetwork } from "../types.ts";
import { DnsFirewall } from "./dns-firewall.ts";
import { Firewall } from "./firewall.ts";
import { adoptForwarding, startForwarding, stopForwarding } from "./forwarding.ts";
import { keepHalfClosed } from "./half-closed.ts";
import { Ipv6Routing } from "./ipv6-routing.ts";
import type { Kernel } from "./kernel.ts";
import type { HostNetworkDependencies } from "./dependencies.ts";
import { runInSlices } from "./run-in-slices.ts";
import { findUplinks } from "./underlay.ts";

const EFFECTS = {
  conntrack: "UDP clients keep sending to members that have stopped",
  iptables: "the firewall of this host drops connections from other machines to published ports",
};

/** Looks for the programs that this host needs besides those of `probeCapabilities`. */
async function findMissingPrograms(system: HostSystem): Promise<HostNetworkObstacle[]> {
  const isMissing = async (name: string): Promise<boolean> =>
    (await system.run(name, ["--version"])).exitCode !== 0;
  const names: (keyof typeof EFFECTS)[] = [];
  if (await isMissing("conntrack")) names.push("conntrack");
  if ((await isMissing("iptables")) && (await hasIptablesRules(system))) names.push("iptables");
  return names.map((name) => ({
    kind: "program",
    id: name,
    message: `the program ${name} is missing, so ${EFFECTS[name]}. Install ${name}`,
  }));
}

/**
 * Whether the host has iptables rules. Legacy rules cannot be read without iptables-legacy, so the
 * existence of its table counts.
 */
async function hasIptablesRules(system: HostSystem): Promise<boolean> {
  const { output } = await system.run("nft", ["list", "chain", "ip", "filter", "FORWARD"]);
  if (/\b(drop|reject|DOCKER-USER)\b/.test(output)) return true;
  const script = 'while read -r name; do echo "$name"; done </proc/net/ip_tables_names';
  return (await system.run("sh", ["-c", script])).output.includes("filter");
}

/** What a reconciler needs. */
export interface ReconcilerDependencies extends Pick<
  HostNetworkDependencies,
  "system" | "config" | "underlay" | "logger"
> {
  readonly kernel: Kernel;
  readonly resources: ResourceSet;
}

/**
 * Applies desired resources to the kernel: normally only the changes; after an error, and
 * regularly, all differences.
 */
export class Reconciler {
  readonly #deps: ReconcilerDependencies;
  readonly #firewall: Firewall;
  readonly #dnsFirewall: DnsFirewall;
  readonly #ipv6: Ipv6Routing;
  /** Whether the kernel may differ from the last applied state. */
  #isStale = true;
  /** Whether the last attempt succeeded. Later differences then come from other programs. */
  #isSettled = false;
  #isHostPrepared = false;
  /** Whether nothing of this package is on the host. */
  #isHostEmpty = false;
  #wereRulesMissing = false;
  #changeCount = 0;
  #failures: readonly string[] = [];
  #missingPrograms: readonly HostNetworkObstacle[] = [];

  constructor(deps: ReconcilerDependencies) {
    this.#deps = deps;
    this.#firewall = new Firewall(deps.system, deps.config.table);
    this.#dnsFirewall = new DnsFirewall(deps);
    this.#ipv6 = new Ipv6Routing(deps);
  }

  /** The errors of the last call of `reconcile`. */
  get failures(): readonly string[] {
    return this.#failures;
  }

  /** How many changes it has tried to apply. */
  get changeCount(): number {
    return this.#changeCount;
  }

  /** Whether a network has IPv6. */
  get routesIpv6(): boolean {
    return this.#ipv6.isNeeded;
  }

  /** Whether the last comparison has left something that the next one may fix. */
  get hasOpenProblems(): boolean {
    return this.#missingPrograms.length > 0 || this.#dnsFirewall.hasFailed;
  }

  /** Programs that the networks of this host need, as of the last comparison. */
  get missingPrograms(): readonly HostNetworkObstacle[] {
    return this.#missingPrograms;
  }

  /**
   * Makes the next call of `reconcile` set up what this network needs for isolation and for IPv6,
   * if it is the first.
   */
  prepareFor(network: OverlayNetwork): void {
    const { kernel, config } = this.#deps;
    const { ipv6Subnet } = network;
    if (isIsolated(network, config) && !kernel.hasBridgeTable) {
      kernel.hasBridgeTable = true;
      this.#isStale = true;
    }
    const needsRouting = ipv6Subnet !== undefined && !this.#ipv6.isNeeded;
    const needsTable =
      usesWireGuard(network) || ipv6Subnet !== undefined || isIpv6(config.underlayAddress);
    if (!needsRouting && (!needsTable || kernel.hasIpv6Table)) return;
    kernel.hasIpv6Table = true;
    this.#ipv6.isNeeded ||= needsRouting;
    this.#isStale = true;
  }

  /** Makes the next call of `reconcile` compare everything with the kernel. */
  expectDifferences(): void {
    this.#isStale = true;
  }

  /** Makes the next call of `reconcile` check the firewall and IP forwarding. */
  expectHostDifferences(): void {
    this.#isHostPrepared = false;
  }

  /**
   * Whether rules were missing or outdated since the last call, so that UDP flows may lead to wrong
   * places.
   */
  takeUnbalancedFlows(): boolean {
    const were = this.#wereRulesMissing;
    this.#wereRulesMissing = false;
    return were;
  }

  /** Reads the resources that an earlier process left, and returns them. */
  async adopt(): Promise<readonly Resource[]> {
    const left = await this.#deps.kernel.peekTable();
    adoptForwarding(this.#deps, "ip", left);
    this.#ipv6.adopt(left);
    // The earlier process may have exited after changing the rules, but before cleaning up the
    // conntrack entries.
    this.#wereRulesMissing = left.length > 0;
    return left;
  }

  /**
   * Applies the desired resources. Without networks, removes everything that this package has
   * created.
   * @throws HostNetworkError `incomplete`.
   */
  async reconcile(hasNetworks: boolean): Promise<void> {
    const known = new Set(this.#failures);
    for (let attempt = 1; ; attempt += 1) {
      const applying = hasNetworks ? this.#attempt() : this.#empty();
      const failures = await applying.catch((error: unknown) => [messageOf(error)]);
      this.#isStale = failures.length > 0;
      this.#isSettled = !this.#isStale;
      const isNew = failures.some((failure) => !known.has(failure));
      if (isNew) {
        this.#deps.logger.warn("could not apply all network changes", { failures, attempt });
      }
      if (isNew && attempt < ATTEMPTS_MAX) continue;
      this.#failures = failures;
      if (failures.length > 0) throw incomplete(failures);
      return;
    }
  }

  /**
   * Sets up the ports of all members. They come and go at any time, so errors are normal, and
   * ignored. Returns all devices.
   */
  async setUpPorts(): Promise<readonly Link[]> {
    const { kernel, resources } = this.#deps;
    return (await kernel.setUpPorts((bridge) => resources.has(`bridge ${bridge}`))).links;
  }

  /** Removes everything. Returns the errors. */
  async removeAll(): Promise<string[]> {
    await this.#firewall.remove();
    await this.#dnsFirewall.remove();
    const failures = await this.#deps.kernel.removeAll();
    await stopForwarding(this.#deps, "ip");
    await this.#ipv6.remove();
    this.#missingPrograms = [];
    return failures;
  }

  async #empty(): Promise<string[]> {
    if (this.#isHostEmpty) return [];
    const failures = await this.removeAll();
    this.#isHostEmpty = failures.length === 0;
    this.#isHostPrepared = false;
    return failures;
  }

  async #attempt(): Promise<string[]> {
    const { kernel, config, resources } = this.#deps;
    if (this.#isHostEmpty) this.#isStale = true;
    this.#isHostEmpty = false;
    const failures = await this.#prepareHost();
    const changes = this.#isStale
      ? await this.#compare()
      : await runInSlices(takeChanges(resources));
    this.#changeCount += changes.length;
    const plan = await runInSlices(planOf(changes, config.table));
    this.#wereRulesMissing ||= this.#isStale ? changes.length > 0 : changes.some(isNewUdpPort);
    failures.push(...(await kernel.execute(plan)));
    if (this.#isStale) await this.setUpPorts();
    return failures;
  }

  async #compare(): Promise<ResourceChange[]> {
    const { kernel, logger, resources } = this.#deps;
    const isUnchanged = (await runInSlices(resources.takeChanges())).length === 0;
    const found = await kernel.read(resources.settings());
    const changes = await runInSlices(compare(found, resources));
    if (this.#isSettled && isUnchanged && changes.length > 0) {
      const examples = changes
        .slice(0, FAILURES_NAMED_MAX)
        .flatMap(({ before, after = before }) => (after === undefined ? [] : [identityOf(after)]));
      logger.warn("another program changed the networks; restoring them", {
        differences: changes.length,
        examples,
      });
    }
    return changes;
  }

  /** Sets up IP forwarding and the firewall. */
  async #prepareHost(): Promise<string[]> {
    if (this.#isHostPrepared && !this.#isStale) return [];
    const { system, kernel, underlay, config } = this.#deps;
    await kernel.holdTranslation();
    await keepHalfClosed(system);
    await startForwarding(this.#deps, "ip");
    const uplinks = await findUplinks(system, underlay);
    const failures = await this.#firewall.ensure({ ...config, uplinks });
    failures.push(...(await this.#ipv6.ensure()));
    this.#missingPrograms = await findMissingPrograms(system);
    await this.#dnsFirewall.ensure();
    this.#isHostPrepared = failures.length === 0;
    return failures;
  }
}

function isNewUdpPort({ after }: ResourceChange): boolean {
  return after?.kind === "element" && after.set === "published" && after.key.startsWith("udp");
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The error for changes that could not be applied. */
export function incomplete(failures: readonly string[]): HostNetworkError {
  const named = failures.slice(0, FAILURES_NAMED_MAX).join("; ");
  const more = failures.length - FAILURES_NAMED_MAX;
  return new HostNetworkError(
    "incomplete",
    `some network changes failed and will be tried again: ${named}${more > 0 ? `; and ${more} more` : ""}`,
  );
}
