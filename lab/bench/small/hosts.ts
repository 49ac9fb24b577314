import { readlinkSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "@waggle/test-hosts";
import { isInContainer, readProc } from "../../support/processes.ts";

/** Megabytes by the kind of process. */
export type Sizes = Record<"node" | "relay" | "helpers" | "all", number>;

/** The programs that a node keeps open. */
const HELPERS = /^(?:\/\S*\/)?(?:nft|ip|sh|conntrack)\0/;

/**
 * Gives a host its own copy of Node. Its pages then count against the host's memory, and no other
 * host shares them.
 */
export async function withOwnNode(host: Host, program: readonly string[]): Promise<string[]> {
  await host.run(["cp", process.execPath, nodeOf(host)]);
  return [nodeOf(host), ...program.slice(1)];
}

function nodeOf({ directory }: Host): string {
  return join(directory, "node");
}

/** The proportional set size of a process. 0 if it has ended. */
export function proportionalMegabytes(pid: number): number {
  return (Number(/^Pss: +(\d+)/m.exec(readProc(pid, "smaps_rollup"))?.[1] ?? 0) * 1_024) / 1e6;
}

/**
 * The proportional set sizes of the node and of all that it has started, except for the programs of
 * tasks.
 */
export async function sizesOn(host: Host, nodePid: number | undefined): Promise<Sizes> {
  const sizes = { node: 0, relay: 0, helpers: 0, all: 0 };
  for (const pid of await host.processes()) {
    const isNode = programOf(pid) === nodeOf(host);
    const isHelper = HELPERS.test(readProc(pid, "cmdline")) && !isInContainer(pid);
    if (!isNode && !isHelper) continue;
    const megabytes = proportionalMegabytes(pid);
    sizes[pid === nodePid ? "node" : isNode ? "relay" : "helpers"] += megabytes;
    sizes.all += megabytes;
  }
  return sizes;
}

function programOf(pid: number): string {
  try {
    return readlinkSync(`/proc/${pid}/exe`);
  } catch {
    return "";
  }
}

export function describeSizes({ node, relay, helpers, all }: Sizes): string {
  const [a, b, c, sum] = [node, relay, helpers, all].map((megabytes) => megabytes.toFixed(0));
  return `${sum} MB (node ${a}, relay ${b}, helpers ${c})`;
}
