import { join } from "node:path";
import {
  createDocker,
  createTestNode,
  formSwarm,
  type LocalNode,
} from "@waggle/local-swarm/testing";
import { createHosts, type Hosts } from "@waggle/test-hosts";
import { installNode } from "../installed-node.ts";

const MANAGERS = 3;

export interface Swarm {
  readonly hosts: Hosts;
  /** The first one created the swarm. */
  readonly nodes: readonly [LocalNode, ...LocalNode[]];
  /** Runs the docker command line. The first words are separated by spaces. */
  docker(words: string, ...more: string[]): Promise<string>;
}

interface SwarmOptions {
  readonly nodes: number;
  /** With only one, all nodes share it, and have no overlay networks. */
  readonly hosts: number;
}

/** Runs `use` with a new swarm of three managers and maybe workers. All processes on its hosts end afterwards. */
export async function withSwarm<T>(
  { nodes: count, hosts: hostCount }: SwarmOptions,
  use: (swarm: Swarm) => Promise<T>,
): Promise<T> {
  const hosts = await createHosts({ count: hostCount, engines: false });
  try {
    const program = installNode(join(hosts.get("h1").directory, "program"));
    const nodes = Array.from({ length: count }, (_, index) => {
      const host = hosts.all[index % hostCount]!;
      return createTestNode({
        name: `n${index + 1}`,
        directory: host.directory,
        program,
        launcher: host.command([]),
        engine: "none",
        ...(hostCount === 1 ? { flags: ["--no-overlay"] } : { listenAddress: host.address }),
      });
    }) as [LocalNode, ...LocalNode[]];
    await Promise.all(nodes.map((node) => node.start()));
    await formSwarm(nodes.slice(0, MANAGERS), nodes.slice(MANAGERS));
    const { socketPath } = nodes[0];
    const docker = createDocker({ directory: hosts.get("h1").directory, socketPath });
    return await use({
      hosts,
      nodes,
      docker: async (words, ...more) => (await docker.run(...words.split(" "), ...more)).trim(),
    });
  } finally {
    await hosts.close();
  }
}
