import { cpSync } from "node:fs";
import { dirname, join } from "node:path";
import { createTestNode, type LocalNode } from "@waggle/local-swarm/testing";
import type { Host } from "@waggle/test-hosts";
import { buildNode } from "./built-node.ts";

export interface Machine {
  readonly host: Host;
  readonly node: LocalNode;
}

/**
 * Copies the built program into a folder, so that a later build does not disturb a long run. Returns its command, with the
 * Node that runs npm. `WAGGLE_BUILT_PROGRAM` names another build.
 */
export function installNode(folder: string): readonly string[] {
  const app = dirname(dirname(process.env["WAGGLE_BUILT_PROGRAM"] ?? buildNode()[1]!));
  for (const name of ["package.json", "bin", "bundle"])
    cpSync(join(app, name), join(folder, name), { recursive: true });
  return [process.env["npm_node_execpath"] ?? process.execPath, join(folder, "bin/swarm-node.cjs")];
}

/** A node that runs as root on a host without an Engine. */
export function nodeOn(
  host: Host,
  program: readonly string[],
  flags: readonly string[] = [],
): LocalNode {
  const { name, directory, address: listenAddress } = host;
  const options = { name, directory, listenAddress, program, flags, engine: "none" };
  return createTestNode({ ...options, launcher: host.command([]), keepsTasks: true });
}
