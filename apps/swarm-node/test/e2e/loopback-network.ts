import { execFileSync } from "node:child_process";

/**
 * Creates a network namespace with only a loopback interface, for nodes with fixed ports. Needs
 * root and `ip`.
 */
export interface LoopbackNetwork {
  /** The command that starts a process in the namespace. */
  readonly launcher: readonly string[];
  remove(): void;
}

/** The interface has `addresses` besides those of every loopback interface. */
export function createLoopbackNetwork(addresses: readonly string[] = []): LoopbackNetwork {
  const name = `lab${process.pid}lo`;
  const ip = (...args: string[]): void => {
    execFileSync("ip", args, { stdio: ["ignore", "ignore", "pipe"] });
  };
  ip("netns", "add", name);
  ip("-n", name, "link", "set", "lo", "up");
  for (const address of addresses) ip("-n", name, "address", "add", `${address}/32`, "dev", "lo");
  return {
    launcher: ["nsenter", `--net=/run/netns/${name}`],
    remove: () => ip("netns", "del", name),
  };
}
