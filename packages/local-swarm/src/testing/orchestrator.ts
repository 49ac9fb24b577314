import type { Host } from "@waggle/test-hosts";
import { formSwarm, type LocalNode, type LocalNodeOptions } from "../index.ts";
import { createTestNode } from "./test-node.ts";

/**
 * The program that serves the swarm's API on a host: `swarm-node`, or the Engine in Docker Swarm.
 */
export type SwarmNode = Pick<LocalNode, "socketPath" | "client" | "isRunning" | "start" | "stop">;

/** A host of a swarm, with its node. */
export interface Machine<Node extends SwarmNode = LocalNode> {
  readonly host: Host;
  readonly node: Node;
  readonly isManager: boolean;
}

/** How a `HostSwarm` creates its nodes and joins them into a swarm. */
export interface Orchestrator<Node extends SwarmNode> {
  readonly name: string;
  createNode(host: Host, options: Partial<LocalNodeOptions>): Node | Promise<Node>;
  form(managers: readonly Machine<Node>[], workers: readonly Machine<Node>[]): Promise<void>;
}

export const WAGGLE: Orchestrator<LocalNode> = {
  name: "Waggle",
  createNode: (host, options) =>
    createTestNode({
      name: host.name,
      directory: host.directory,
      launcher: host.command([]),
      listenAddress: `${host.address}:2377`,
      ...options,
    }),
  form: (managers, workers) =>
    formSwarm(
      managers.map(({ node }) => node),
      workers.map(({ node }) => node),
    ),
};
