import type { Task } from "@waggle/swarm-state";
import type { StepOptions } from "./executor.ts";

/** A task's network on this host. */
export interface TaskNetwork {
  readonly networkId: string;
  /** Name of the existing Linux bridge. */
  readonly bridge: string;
  readonly subnet: string;
  /** This node's address in the network. */
  readonly gateway: string;
  /** The part of the subnet that the Docker Engine may use for its own containers. */
  readonly engineRange: string;
  readonly mtu: number;
  /** Whether the network has no access to other networks. */
  readonly internal: boolean;
  /** The task's address. */
  readonly address: string;
  /** DNS servers for the network's names, best first. */
  readonly dnsServers: readonly string[];
  /** The IPv6 addressing, if the network has any. */
  readonly ipv6?: Pick<TaskNetwork, "subnet" | "gateway" | "engineRange" | "address">;
}

/** Provides the overlay networks, e.g. with `@waggle/host-network`. */
export interface TaskNetworks {
  /**
   * Resolves when all networks of the task exist on this host. Idempotent.
   * @throws ExecutorError `temporary` if that takes more than a few seconds. Any other error
   *   rejects the task.
   */
  join(task: Task, options: StepOptions): Promise<readonly TaskNetwork[]>;
  /**
   * Called before the task counts as running, with the file of its network namespace. An error
   * fails the task. Idempotent. Default: nothing.
   */
  configure?(task: Task, namespace: string): Promise<void>;
  /** Called when the task is connected to the bridges. */
  started(task: Task): Promise<void>;
  /**
   * Called before the task is stopped. Removes it from load balancing, and resolves when the other
   * nodes have had time to learn this.
   */
  leave(task: Task, options: StepOptions): Promise<void>;
}

/** Sorts internal networks last, because the first network provides the default route. */
export function sortInternalLast(networks: readonly TaskNetwork[]): readonly TaskNetwork[] {
  return networks.toSorted((a, b) => Number(a.internal) - Number(b.internal));
}

/** A port on `127.0.0.1` that a task without addresses uses in place of a target port. */
export interface LocalPort {
  readonly protocol: "tcp" | "udp";
  readonly targetPort: number;
  readonly localPort: number;
}

/**
 * Connects tasks on a node without overlay networks, e.g. with `@waggle/relay`. Such tasks have
 * `relayNetworkIds`. The methods are idempotent. They throw ExecutorError `temporary` to be called
 * again; any other error rejects the task.
 */
export interface TaskRelay {
  /** Reserves ports for a container until its task has ended. */
  localPorts(task: Task, options: StepOptions): Promise<readonly LocalPort[]>;
  /**
   * The variables that give a process its ports and the addresses of other services, as
   * `NAME=value`. They replace those of the spec. Also called for processes with addresses, so that
   * a program works in both cases.
   */
  variables(task: Task, options: StepOptions): Promise<readonly string[]>;
  /**
   * Called before the task is stopped. Resolves when all relays have had time to remove it from
   * load balancing.
   */
  leave(task: Task, options: StepOptions): Promise<void>;
}
