import { type HostCapabilities, mustBeSupported } from "../capabilities.ts";
import { Admission } from "../core/admission.ts";
import { checkAddress, invalid } from "../core/check-values.ts";
import { bridgeName } from "../core/config.ts";
import { isolationObstacles, obstaclesOf } from "../core/failures.ts";
import { HostResources } from "../core/host-resources.ts";
import { mappingOf } from "../core/ipv6.ts";
import { NetworkModel, nothingAffected } from "../core/model.ts";
import { mtuOf } from "../core/mtu.ts";
import { nextHostAddress } from "../core/next-host.ts";
import type { RepairScope } from "../core/read-events.ts";
import type { Link } from "../core/read-links.ts";
import { bridgeTable } from "../core/table-bridge.ts";
import { ipv4Table } from "../core/table.ts";
import { Forwarder } from "../dns/forwarder.ts";
import { followHostResolvers } from "../dns/host-resolvers.ts";
import { NameServer } from "../dns/server.ts";
import { FallbackDnsServer } from "../dns/fallback-server.ts";
import { HostNetworkError, isHostNetworkError } from "../errors.ts";
import type { HostNetwork, HostNetworkProblem, NetworkBridge } from "../host-network.ts";
import {
  COMPARISON_INTERVAL_MS,
  COMPARISON_INTERVAL_MS_PER_MEMBER,
  DNS_PORT_PREFERRED,
  RETRY_INTERVAL_MS,
} from "../limits.ts";
import type {
  HostNetworkObstacle,
  Member,
  MemberNamespace,
  NetworkChange,
  NetworkState,
} from "../types.ts";
import { DriftCheck } from "./drift-check.ts";
import { DriftMonitor } from "./drift-monitor.ts";
import { keepHalfClosed } from "./half-closed.ts";
import { Kernel } from "./kernel.ts";
import { MemberMtus } from "./member-mtu.ts";
import type { HostNetworkDependencies } from "./dependencies.ts";
import { pinMember } from "./pin-member.ts";
import { probeEncryption } from "./probe-encryption.ts";
import { PublishedPorts } from "./published-ports.ts";
import { Reconciler, incomplete } from "./reconciler.ts";
import { redirectInside } from "./redirect.ts";
import { setReturnPath } from "./return-path.ts";
import { ChangeBatcher } from "./change-batcher.ts";
import { runInSlices } from "./run-in-slices.ts";
import { type FlowChange, FlowCleaner } from "./stale-flows.ts";

/** Implements {@link HostNetwork}: keeps the desired state and applies it to the kernel. */
export class HostNetworkDriver implements HostNetwork {
  readonly capabilities: HostCapabilities;
  readonly #deps: HostNetworkDependencies;
  readonly #model = new NetworkModel((network) => mustBeSupported(network, this.capabilities));
  readonly #admission = new Admission(this.#model);
  readonly #wanted: HostResources;
  readonly #ports: PublishedPorts;
  readonly #kernel: Kernel;
  readonly #reconciler: Reconciler;
  readonly #names: NameServer;
  readonly #fallbackDns: FallbackDnsServer | undefined;
  readonly #flows: FlowCleaner;
  readonly #driftMonitor: DriftMonitor;
  readonly #driftCheck: DriftCheck;
  readonly #memberMtus: MemberMtus;
  readonly #batcher = new ChangeBatcher(() => this.#round());
  readonly #subscribers = new Set<() => void>();
  #obstacles: readonly HostNetworkObstacle[] = [];
  /** The problems and obstacles that the subscribers know. */
  #reported = "[[],[]]";
  #cancelRetry: (() => void) | undefined;
  #cancelTimer: () => void = () => undefined;
  /** Whether a desired state has been applied. Until then, nothing on the host may be removed. */
  #hasState = false;
  /**
   * Whether a change has been requested. Until then, reconciling would remove the earlier process's
   * networks.
   */
  #hasChange = false;
  #closing: Promise<void> | undefined;

  constructor(deps: HostNetworkDependencies) {
    const { config, system } = deps;
    this.#deps = deps;
    this.capabilities = deps.capabilities;
    this.#ports = new PublishedPorts(this.#model, deps);
    this.#wanted = new HostResources(config, this.#model, (port) => this.#ports.takenAt(port));
    this.#kernel = new Kernel(system, config, deps.privateKey);
    const { resources } = this.#wanted;
    this.#reconciler = new Reconciler({ ...deps, kernel: this.#kernel, resources });
    const isReady = (member: Member): boolean => this.#wanted.isReady(member);
    this.#memberMtus = new MemberMtus(deps, this.#model.networks);
    const forwarder = new Forwarder(followHostResolvers(this.#model, deps.resolvers));
    const directory = { model: this.#model, isReady };
    this.#names = new NameServer(directory, forwarder);
    this.#fallbackDns = deps.standIn && new FallbackDnsServer(deps.standIn, directory, deps);
    this.#flows = new FlowCleaner({
      ...deps,
      ...directory,
      table: config.table,
      changeTable: (commands) =>
        this.#kernel.changeTable(commands).catch((error: unknown) => [String(error)]),
    });
    this.#driftMonitor = new DriftMonitor({
      ...deps,
      table: config.table,
      staticChains: [
        ipv4Table({ ...config, dnsPort: DNS_PORT_PREFERRED }),
        bridgeTable(config),
      ].flatMap(({ chains }) => Object.keys(chains)),
      bridgePrefix: `${config.devicePrefix}-`,
      isWanted: (identity) => resources.has(identity),
      repair: (scope) => this.#repair(scope),
    });
    this.#driftCheck = new DriftCheck({
      system,
      resources,
      kernel: this.#kernel,
      monitor: this.#driftMonitor,
      reconciler: this.#reconciler,
    });
  }

  get problems(): readonly HostNetworkProblem[] {
    return this.#ports.problems;
  }

  get obstacles(): readonly HostNetworkObstacle[] {
    return this.#obstacles;
  }

  subscribe(listener: () => void): () => void {
    this.#subscribers.add(listener);
    return () => void this.#subscribers.delete(listener);
  }

  async start(): Promise<void> {
    this.#wanted.adopt(await this.#reconciler.adopt());
    this.#setTimer();
  }

  async apply(change: NetworkChange): Promise<void> {
    await this.#request(() => Promise.resolve(change));
  }

  async replaceAll(state: NetworkState): Promise<void> {
    await this.#request(() => {
      this.#reconciler.expectDifferences();
      this.#admission.forgetWaiting();
      return runInSlices(this.#model.changeTo(state));
    });
  }

  bridgeOf(networkId: string): NetworkBridge | undefined {
    const network = this.#model.networks.get(networkId);
    if (network === undefined) return undefined;
    const { config } = this.#deps;
    const { vxlanId, subnet, address, internal } = network;
    const mapping = mappingOf(network);
    const other = nextHostAddress(this.#model, network);
    return {
      bridge: bridgeName(config, vxlanId),
      subnet,
      gateway: address,
      mtu: mtuOf(network, config),
      internal,
      dnsServers: other === undefined ? [address] : [address, other],
      ...(mapping && { ipv6: { subnet: mapping.subnet, gateway: mapping.toIpv6(address) } }),
    };
  }

  async containerStarted(networkId: string): Promise<void> {
    this.#mustBeOpen();
    const bridge = this.bridgeOf(networkId)?.bridge;
    if (bridge === undefined) return;
    const { failures, links } = await this.#kernel.setUpPorts(() => true, bridge);
    await this.#memberMtus.alignIfChanged(links);
    if (failures.length > 0) throw incomplete(failures);
  }

  async keepClientAddresses(member: MemberNamespace): Promise<void> {
    await setReturnPath(this.#deps.system, member, this.#requireBridge(member));
  }

  async pinMember(member: MemberNamespace): Promise<void> {
    await pinMember(this.#deps.system, member, this.#requireBridge(member).bridge);
  }

  async redirectInside(member: MemberNamespace, target: string): Promise<void> {
    this.#mustBeOpen();
    for (const address of [member.address, target]) checkAddress("address", address);
    await redirectInside(this.#deps.system, member, target);
  }

  async probeEncryption(): Promise<readonly string[]> {
    this.#mustBeOpen();
    return probeEncryption(this.#model, this.#deps.config);
  }

  async hostLost(host: string): Promise<void> {
    this.#mustBeOpen();
    if (!this.#hasChange) {
      this.#wanted.noteLost(host, true);
      return;
    }
    let gone: ReadonlySet<string> = new Set();
    try {
      await this.#derive(() => {
        gone = this.#servedAddresses(this.#model.membersByHost.get(host));
        return this.#setLost(host, true);
      });
    } finally {
      await this.#cleanFlows({ lost: gone });
    }
  }

  async hostReturned(host: string): Promise<void> {
    this.#mustBeOpen();
    if (!this.#hasChange) {
      this.#wanted.noteLost(host, false);
      return;
    }
    await this.#derive(() => this.#setLost(host, false));
  }

  close({ keep }: { readonly keep: boolean }): Promise<void> {
    this.#closing ??= this.#close(keep);
    return this.#closing;
  }

  async #close(keep: boolean): Promise<void> {
    this.#cancelTimer();
    await this.#batcher.idle();
    this.#cancelRetry?.();
    this.#driftMonitor.stop();
    await this.#flows.idle();
    await this.#fallbackDns?.close({ keep });
    await Promise.all([this.#names.close(), this.#ports.close()]);
    const failures = keep ? [] : await this.#reconciler.removeAll();
    await this.#kernel.close();
    await this.#deps.unlock();
    if (failures.length > 0) throw incomplete(failures);
  }

  #mustBeOpen(): void {
    if (this.#closing === undefined) return;
    throw new HostNetworkError("closed", "the host network was closed; nothing was changed");
  }

  #requireBridge({ networkId }: MemberNamespace): NetworkBridge {
    this.#mustBeOpen();
    const bridge = this.bridgeOf(networkId);
    if (bridge === undefined) throw invalid(`this host has no network ${networkId}`);
    return bridge;
  }

  /** Queues a change. Resolves when it is in effect. */
  async #request(find: () => Promise<NetworkChange>): Promise<void> {
    this.#hasChange = true;
    let gone: ReadonlySet<string> = new Set();
    let leaving: ReadonlySet<string> = new Set();
    let ended: ReadonlySet<string> = new Set();
    const applied = this.#derive(async () => {
      const change = await find();
      const unready = (change.members?.put ?? []).filter(
        ({ id, ready }) => !ready && this.#model.members.get(id)?.ready === true,
      );
      leaving = this.#servedAddresses(unready.map(({ id }) => id));
      const removedIds = change.members?.remove ?? [];
      const removed = this.#servedAddresses(removedIds);
      ended = this.#servedAddresses(removedIds.filter((id) => this.#model.members.get(id)?.ready));
      const target = this.#deps.partial ? this.#admission : this.#model;
      const affected = await runInSlices(target.apply(change));
      gone = removed;
      const networks = [...affected.networks].flatMap((id) => this.#model.networks.get(id) ?? []);
      for (const network of networks) this.#reconciler.prepareFor(network);
      this.#memberMtus.note(networks);
      this.#ports.check(affected.services);
      await runInSlices(this.#wanted.update(affected));
      this.#fallbackDns?.noteChange(affected);
    });
    // If some commands failed, the others are in effect and need the same further steps.
    await applied.catch((error: unknown) => {
      if (!isHostNetworkError(error) || error.code !== "incomplete") throw error;
    });
    await this.#flows.cut(ended);
    await this.#cleanFlows({ leaving, removed: gone });
    await this.#memberMtus.alignIfChanged();
    await applied;
  }

  /** Cleans the flows of these members, and all others if rules were missing. */
  async #cleanFlows(members: Omit<FlowChange, "isUnbalanced">): Promise<void> {
    const isUnbalanced = this.#reconciler.takeUnbalancedFlows();
    const hasMembers = Object.values(members).some(({ size }) => size > 0);
    if (isUnbalanced || hasMembers) await this.#flows.clean({ ...members, isUnbalanced });
  }

  async #setLost(host: string, isLost: boolean): Promise<void> {
    await runInSlices(this.#wanted.setLost(host, isLost));
    const members = new Set(this.#model.membersByHost.get(host));
    this.#fallbackDns?.noteChange({ ...nothingAffected(), members });
  }

  /** Queues a change of the desired resources. Resolves when the kernel has them. */
  async #derive(change: () => Promise<void>): Promise<void> {
    this.#mustBeOpen();
    await this.#batcher.request(change);
  }

  async #round(): Promise<void> {
    this.#hasState = true;
    this.#names.forgetResponses();
    const hasNetworks = this.#model.networks.size > 0;
    // Start the DNS server only once there is a state. Until then, the fallback DNS server or
    // another host responds.
    if (hasNetworks) this.#kernel.dnsPort = await this.#names.listen(DNS_PORT_PREFERRED);
    if (hasNetworks) this.#driftMonitor.start();
    else this.#driftMonitor.stop();
    await this.#ports.reserve(this.#wanted);
    try {
      await this.#reconciler.reconcile(hasNetworks);
    } finally {
      await this.#ports.release();
      this.#report();
      if (hasNetworks) await this.#fallbackDns?.update(this.#kernel.dnsPort);
      else await this.#fallbackDns?.close({ keep: false });
    }
    if (!hasNetworks) await this.#names.close();
  }

  /** Publishes what is not in effect after a round, and plans the next attempt. */
  #report(): void {
    const { config, clock } = this.#deps;
    const { failures, missingPrograms } = this.#reconciler;
    const refused = obstaclesOf(failures, this.#model.networks, config);
    const missing = [...missingPrograms, ...isolationObstacles(this.#model.networks, config)];
    this.#obstacles = [...refused, ...missing, ...this.#admission.obstacles];
    if (failures.length > 0 || !this.#ports.areAllReserved) {
      this.#cancelRetry ??= clock.setTimer(RETRY_INTERVAL_MS, () => {
        this.#cancelRetry = undefined;
        void this.#repair("none");
      });
    }
    const now = JSON.stringify([this.problems, this.#obstacles]);
    if (now === this.#reported) return;
    this.#reported = now;
    for (const subscriber of [...this.#subscribers]) subscriber();
  }

  /** Addresses of members to which services may have connections. */
  #servedAddresses(ids: Iterable<string>): ReadonlySet<string> {
    const addresses = new Set<string>();
    for (const id of ids) {
      const member = this.#model.members.get(id);
      if (member?.serviceId === undefined) continue;
      for (const { address } of member.addresses) addresses.add(address);
    }
    return addresses;
  }

  #setTimer(): void {
    const ofSizeMs = this.#model.members.size * COMPARISON_INTERVAL_MS_PER_MEMBER;
    const delayMs = Math.max(COMPARISON_INTERVAL_MS, ofSizeMs);
    this.#cancelTimer = this.#deps.clock.setTimer(delayMs, () => {
      void this.#repair("regular").finally(() => {
        if (this.#closing === undefined) this.#setTimer();
      });
    });
  }

  async #regularScope(): Promise<"all" | "none"> {
    if ((await this.#driftCheck.needsComparison()) || this.#memberMtus.hasFailed) return "all";
    // These cost less than a check. The table is gone if its `nft` was killed.
    await keepHalfClosed(this.#deps.system);
    await this.#kernel.holdTranslation();
    return "none";
  }

  /** Finds and reverts changes of other programs. Also tries again what has failed. */
  async #repair(cause: RepairScope | "none" | "regular"): Promise<void> {
    if (!this.#hasState || this.#closing !== undefined) return;
    // The reconciler has logged each error, and a timer tries again.
    const ignore = (): undefined => undefined;
    let links: readonly Link[] | undefined;
    let scope = cause;
    await this.#batcher
      .request(async () => {
        if (scope === "regular") scope = await this.#regularScope();
        if (scope === "none" || scope === "all") this.#ports.checkShared();
        if (scope === "host") this.#reconciler.expectHostDifferences();
        if (scope === "all") {
          // The next reconciliation restarts the monitors, and its full comparison finds any
          // changes that they missed.
          this.#driftMonitor.stopGrown();
          this.#reconciler.expectDifferences();
        } else if (scope !== "none") links = await this.#reconciler.setUpPorts().catch(ignore);
      })
      .catch(ignore);
    await this.#cleanFlows({}).catch(ignore);
    if (scope === "all") await this.#memberMtus.align();
    else await this.#memberMtus.alignIfChanged(links);
  }
}
