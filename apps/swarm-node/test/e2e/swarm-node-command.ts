import {
  type CommandResult,
  type LocalNode,
  startCommand,
  swarmNodeProgram,
} from "@waggle/local-swarm/testing";

/** Runs a command of `swarm-node` for this node. */
export function trySwarmNode(
  node: Pick<LocalNode, "dataDirectory">,
  args: readonly string[],
  input?: string,
): Promise<CommandResult> {
  const [command, ...program] = swarmNodeProgram();
  const line = [...program, `--data-dir=${node.dataDirectory}`, ...args];
  return startCommand(command, line, { input }).result;
}

/** Returns the output of a command that must succeed. */
export async function swarmNode(node: LocalNode, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await trySwarmNode(node, args);
  if (code !== 0) {
    throw new Error(`swarm-node ${args.join(" ")} failed (${code}): ${stdout}${stderr}`);
  }
  return stdout;
}
