import { isIPv6 } from "node:net";
import type { Agent, AgentEvent, NetworkUpdate } from "@waggle/swarm-agent";
import { orTimeout, runPeriodically, sleep } from "@waggle/swarm-state/internal";
import { parseAddress } from "@waggle/transport";
import { type HostAddress, isWaggleDevice } from "../base/addresses.ts";
import type { NodeContext } from "../base/context.ts";
import type { IdentityStore } from "../base/identity/identity-store.ts";
import type { Identity } from "../base/identity/identity.ts";
import { resolveLocalAddress } from "../peer/network/member-addresses.ts";
import { METRICS_COLLECT_TIMEOUT_MS } from "./limits.ts";
import { type IndexedUpdate, MemberIndex } from "./member-index.ts";
import type { NodeNetworks } from "./overlay/node-networks.ts";
import { openNodeNetworks } from "./overlay/open-networks.ts";
import { UsedPaths } from "./overlay/used-paths.ts";
import { PublishedPorts } from "./published-ports.ts";
import { Readiness, type ReadinessOptions } from "./readiness/readiness.ts";
import { type RunningRelay, startNodeRelay } from "./relay/start-node-relay.ts";

/**
 * How long a node that is leaving or shutting down keeps serving routes after its health check
 * starts failing. Applies only if a load balancer has requested that check.
 */
const BALANCER_NOTICE_MS = 8_000;

/**
 * How often a node without an IPv6 address checks whether it has got one. Published ports then
 * listen there too.
 */
const IPV6_ADDRESS_CHECK_MS = 5_000;

/**
 * The pipeline that applies network updates on a node. First, readiness decides which tasks get
 * traffic. Then each port goes to the kernel's overlay networks, or to the relay if the kernel
 * cannot serve it.
 */
export class TaskTraffic {
  /** `undefined` before `open`. */
  networks: NodeNetworks | undefined;
  /** `undefined` before `open`. */
  relay: RunningRelay | undefined;
  readonly paths: UsedPaths;
  readonly #context: NodeContext;
  readonly #identity: IdentityStore;
  readonly #members = new MemberIndex();
  readonly #readiness: Readiness;
  #ports: PublishedPorts | undefined;
  #isWithdrawn = false;
  #stopIpv6Watch: (() => void) | undefined;

  /** Create it right after the start of gossip, so that it sees the notices of all nodes. */
  constructor(
    context: NodeContext,
    identity: IdentityStore,
    options: Pick<ReadinessOptions, "gossip" | "isResumed">,
  ) {
    this.#context = context;
    this.#identity = identity;
    this.paths = new UsedPaths(identity.current.nodeId, this.#members);
    this.#readiness = new Readiness({
      ...options,
      nodeId: identity.current.nodeId,
      members: this.#members,
      onUpdate: (update) => this.#distribute(update),
      onNode: (nodeId, isLost) => this.relay?.routing.nodeChanged(nodeId, isLost),
      onHost: (host, isLost) => this.networks?.hostChanged(host, isLost),
      clock: context.platform.clock,
      random: context.platform.random.next,
    });
  }

  /** Opens the overlay networks and the relay. Call `close` even if it fails. */
  async open(storesKey: boolean): Promise<{ networks: NodeNetworks; relay: RunningRelay }> {
    const context = this.#context;
    const { nodeId, advertiseAddress, trust } = this.#identity.current;
    const networks = (this.networks = await openNodeNetworks({
      ...context,
      nodeId,
      address: parseAddress(advertiseAddress).host,
      localAddress: await resolveLocalAddress(this.#identity.current, context.platform.network),
      dataPathPort: trust?.dataPathPort,
      storesKey,
      isRouted: (task) => this.relay?.routing.isRouted(task) === true,
      finishRequests: async (task, options) => this.relay?.routing.finishRequests(task, options),
    }));
    this.#reportMissingWireGuard(networks);
    const hasOverlay = networks.drivers.length > 0;
    const relay = (this.relay = await startNodeRelay(context, this.#identity, {
      hasOverlay,
      members: this.#members,
    }));
    const ports = (this.#ports = new PublishedPorts({
      overlay: networks,
      applyToRelay: (change) => relay.routing.apply(change),
    }));
    // Most hosts have no IPv6 address, and then need no process for the relay.
    if (hasOverlay && relay.host === "::") {
      this.#stopIpv6Watch = whenHostHasIpv6(context, () => {
        const published = relay.routing.serveIpv6();
        if (published) ports.update({ complete: false, changed: [], removed: [] }, published);
      });
    }
    return { networks, relay };
  }

  /** Takes an update from the managers. */
  update(update: NetworkUpdate): void {
    this.#readiness.update(update);
    if (this.networks?.drivers.length !== 0) this.paths.update(update);
  }

  /** Call it with each event of the agent, also during its start. */
  agentChanged(event: AgentEvent): void {
    this.#readiness.agentChanged(event);
    // A removed node receives no more route updates, so fail its health check.
    if (event.type === "session:refused" && event.fatal) this.relay?.routing.setLeaving(true);
    else if (event.type === "session:opened") this.relay?.routing.setLeaving(this.#isWithdrawn);
  }

  /**
   * Fails the health check, and gives a load balancer that uses it time to notice. Call it before
   * the relay or the machine stops.
   */
  async withdraw(): Promise<void> {
    const { clock } = this.#context.platform;
    if (this.relay === undefined) return;
    this.#isWithdrawn = true;
    this.relay.routing.setLeaving(true);
    const stats = await orTimeout(clock, METRICS_COLLECT_TIMEOUT_MS, this.relay.relay.stats());
    if (stats !== "timeout" && (stats.healthChecksTotal ?? 0) > 0) {
      await sleep(clock, BALANCER_NOTICE_MS);
    }
  }

  /** Call it when the agent has started. */
  follow(agent: Agent): void {
    this.#readiness.follow(agent);
    this.relay?.routing.follow(agent);
  }

  /** `keep: true` leaves the networks and the relay working for the next process. */
  async close(options: { readonly keep: boolean }): Promise<void> {
    this.#readiness.stop();
    this.#stopIpv6Watch?.();
    this.#context.conditions.set("encryption", []);
    await this.relay?.close(options);
    await this.networks?.close(options);
  }

  #reportMissingWireGuard(networks: NodeNetworks): void {
    const { noEncryption } = networks.diagnose();
    if (noEncryption === undefined) return;
    const message = `the swarm encrypts its networks, so tasks with networks, published ports and routes do not work on this node. ${noEncryption} Then restart the node`;
    const report = ({ trust }: Identity): void =>
      this.#context.conditions.set(
        "encryption",
        trust?.encryptNetworks === true ? [{ kind: "host", subject: "wireguard", message }] : [],
      );
    report(this.#identity.current);
    this.#identity.subscribe(report);
  }

  #distribute(update: IndexedUpdate): void {
    const published = this.relay?.routing.update(update);
    if (published) this.#ports?.update(update, published);
  }
}

/**
 * Calls `onFound` once, as soon as this host has an IPv6 address that other networks can reach.
 * That may be immediately, or only after a router has advertised one. Returns a cancel function.
 */
function whenHostHasIpv6(
  { platform, ticks, logger }: NodeContext,
  onFound: () => void,
): () => void {
  const context = { clock: ticks, logger, immediate: true };
  return runPeriodically(context, "serve IPv6", IPV6_ADDRESS_CHECK_MS, ({ stop }) => {
    if (!platform.network.addresses().some(isReachableIpv6)) return;
    stop();
    onFound();
  }).stop;
}

/**
 * Whether other networks can reach this IPv6 address. Excludes link-local, loopback and overlay
 * addresses.
 */
function isReachableIpv6({ interfaceName, address }: HostAddress): boolean {
  const isInternal = /^lo\d*$/.test(interfaceName) || isWaggleDevice(interfaceName);
  return isIPv6(address) && !/^fe80:/i.test(address) && !isInternal;
}
