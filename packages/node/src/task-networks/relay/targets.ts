import { isDeepStrictEqual } from "node:util";
import type { Address, Changes, Target } from "@waggle/relay";
import type { NetworkAddress, NetworkMember, TargetPort } from "@waggle/swarm-state";
import { LOOPBACK } from "../../base/addresses.ts";
import type { Multimap } from "../../base/multimap.ts";
import type { MemberChange, Members } from "../member-index.ts";
import { idOf, type ServicePlan } from "./service-plan.ts";

export interface LocalTask {
  readonly hasEnded: boolean;
  /** The pid of a process task. A container's pid may belong to another machine. */
  readonly pid: number | undefined;
}

export interface TargetsOptions {
  readonly nodeId: string;
  readonly hasOverlay: boolean;
  readonly members: Members;
  /** The port that a task on this node uses in place of a target port. */
  readonly localPortOf: (taskId: string, targetPort: number) => number | undefined;
  /**
   * What the agent knows of a task on this node. The managers learn it later, or not at all while
   * they are unreachable.
   */
  readonly localTaskOf?: (taskId: string) => LocalTask | undefined;
}

/**
 * Derives the targets of this node's relay. The targets of tasks on other nodes are not stored.
 * Instead, each method computes those that it may affect before it changes a field, and `take`
 * compares them with the new ones.
 */
export class Targets {
  readonly #options: TargetsOptions;
  readonly #tasksOfService: Pick<Multimap<string>, "get">;
  readonly #plans = new Map<string, ServicePlan>();
  readonly #lostNodes = new Set<string>();
  #ingressIds: ReadonlySet<string> = new Set();
  #ownAddresses: readonly NetworkAddress[] = [];
  /** The targets that the relay has, by task id, for the tasks that may have changed. */
  readonly #stale = new Map<string, readonly Target[]>();
  /** The targets of this node's tasks. They are stored, because they also depend on the agent. */
  readonly #own = new Map<string, readonly Target[]>();

  constructor(options: TargetsOptions, tasksOfService: Pick<Multimap<string>, "get">) {
    this.#options = options;
    this.#tasksOfService = tasksOfService;
  }

  planOf(serviceId: string): ServicePlan | undefined {
    return this.#plans.get(serviceId);
  }

  isLost(nodeId: string): boolean {
    return this.#lostNodes.has(nodeId);
  }

  /** Call it when the indexes have these changes, before any other method. */
  membersChanged(changes: readonly MemberChange[]): void {
    for (const { id, before } of changes) this.#markStale(id, before);
    const { nodeId, hasOverlay, members } = this.#options;
    if (!hasOverlay || !changes.some(({ id }) => id === nodeId)) return;
    // The own addresses decide which tasks this node reaches directly.
    const addresses = members.get(nodeId)?.addresses ?? [];
    if (isDeepStrictEqual(addresses, this.#ownAddresses)) return;
    this.#markAll();
    this.#ownAddresses = addresses;
  }

  ownTaskChanged(taskId: string): void {
    this.#markStale(taskId, this.#options.members.get(taskId));
  }

  /** `undefined`: the relay does nothing for the service. */
  setPlan(serviceId: string, plan: ServicePlan | undefined): void {
    this.#markService(serviceId);
    if (plan === undefined) this.#plans.delete(serviceId);
    else this.#plans.set(serviceId, plan);
  }

  setLost(nodeId: string, isLost: boolean): void {
    for (const member of this.#options.members.ofNode(nodeId)) this.#markStale(member.id, member);
    if (isLost) this.#lostNodes.add(nodeId);
    else this.#lostNodes.delete(nodeId);
  }

  setIngressIds(ids: ReadonlySet<string>): void {
    if (isDeepStrictEqual(ids, this.#ingressIds)) return;
    this.#markAll();
    this.#ingressIds = new Set(ids);
  }

  /** The changes since the last call. */
  take(): Required<Changes<Target>> {
    const { nodeId, members } = this.#options;
    const put: Target[] = [];
    const remove: string[] = [];
    for (const [taskId, before] of this.#stale) {
      const member = members.get(taskId);
      const targets = this.#targetsOf(member);
      if (member?.nodeId === nodeId && targets.length > 0) this.#own.set(taskId, targets);
      else this.#own.delete(taskId);
      for (const target of targets) {
        const earlier = before.find(({ id }) => id === target.id);
        if (!isDeepStrictEqual(earlier, target)) put.push(target);
      }
      for (const { id } of before) if (!targets.some((each) => each.id === id)) remove.push(id);
    }
    this.#stale.clear();
    return { put, remove };
  }

  /**
   * The address at which this relay reaches a task. `undefined` if only the relay on the task's
   * node can.
   */
  addressOf(member: NetworkMember, port: number, ingressId: string): Address | undefined {
    const { nodeId, localPortOf } = this.#options;
    if (member.relayNetworkIds !== undefined) {
      const localPort = member.nodeId === nodeId ? localPortOf(member.id, port) : undefined;
      return localPort === undefined ? undefined : { host: LOOPBACK, port: localPort };
    }
    const shared = member.addresses.filter((each) =>
      this.#ownAddresses.some(({ networkId }) => networkId === each.networkId),
    );
    // Published ports use the ingress network, which may be encrypted when the others are not.
    const isIngress = (id: string): boolean => id === ingressId || this.#ingressIds.has(id);
    const best = shared.find(({ networkId }) => isIngress(networkId)) ?? shared[0];
    return best && { host: best.address, port };
  }

  /** `member` is the task as it was at the last `take`, unless it is already marked. */
  #markStale(taskId: string, member: NetworkMember | undefined): void {
    if (this.#stale.has(taskId)) return;
    const isOwn = member?.nodeId === this.#options.nodeId;
    this.#stale.set(taskId, isOwn ? (this.#own.get(taskId) ?? []) : this.#targetsOf(member));
  }

  #markService(serviceId: string): void {
    const { members } = this.#options;
    for (const id of this.#tasksOfService.get(serviceId)) this.#markStale(id, members.get(id));
  }

  #markAll(): void {
    for (const serviceId of this.#plans.keys()) this.#markService(serviceId);
  }

  #targetsOf(member: NetworkMember | undefined): readonly Target[] {
    const plan = member && this.#plans.get(member.serviceId);
    if (member === undefined || plan === undefined) return [];
    const { nodeId, localTaskOf } = this.#options;
    const isOwn = member.nodeId === nodeId;
    const ready = member.ready && !this.#lostNodes.has(member.nodeId);
    // Only this node's tasks are needed while they are not ready: peers may still connect to them.
    if (!ready && !isOwn) return [];
    const { hasEnded = false, pid } = (isOwn ? localTaskOf?.(member.id) : undefined) ?? {};
    // Another program may have its port by now.
    if (hasEnded) return [];
    const targets: Target[] = [];
    for (const port of isOwn ? plan.offered : plan.used) {
      const address = this.addressOf(member, port.port, plan.ingressId);
      if (!listensOn(member, port) || (isOwn && address === undefined)) continue;
      targets.push({
        id: idOf(member.id, port),
        protocol: port.protocol,
        pool: idOf(member.serviceId, port),
        ready,
        ...(address === undefined ? { peer: member.nodeId } : { address }),
        ...(pid !== undefined && { pid }),
      });
    }
    return targets;
  }
}

/**
 * Whether a task listens on a port. A task without addresses has only the ports that its service
 * had when it started.
 */
function listensOn(
  { relayNetworkIds, targetPorts = [] }: NetworkMember,
  wanted: TargetPort,
): boolean {
  return (
    relayNetworkIds === undefined ||
    targetPorts.some(({ protocol, port }) => protocol === wanted.protocol && port === wanted.port)
  );
}
