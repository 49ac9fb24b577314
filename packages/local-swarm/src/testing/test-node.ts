import { resolve } from "node:path";
import { LocalNode, type LocalNodeOptions } from "../index.ts";

const MAIN = resolve(import.meta.dirname, "../../../../apps/swarm-node/src/main.ts");

/** The command of `swarm-node` in this repository: its sources, or the built file that `WAGGLE_BUILT_PROGRAM` names. */
export function swarmNodeProgram(): readonly [string, ...string[]] {
  const built = process.env["WAGGLE_BUILT_PROGRAM"];
  return [
    process.execPath,
    ...(built === undefined ? ["--conditions=@waggle/source", MAIN] : [built]),
  ];
}

/** A node that runs the program of this repository, unless `program` names another. */
export function createTestNode(
  options: Omit<LocalNodeOptions, "program"> & Partial<LocalNodeOptions>,
): LocalNode {
  return new LocalNode({ program: swarmNodeProgram(), ...options });
}
