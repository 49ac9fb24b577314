import { execFileSync } from "node:child_process";

const PORT = 2377;
const tag = `lab${process.pid}`;
const subnet = `10.${200 + (process.pid % 50)}.${Math.floor(process.pid / 50) % 250}`;
const namespace = (index: number): string => `${tag}n${index}`;

/** The command that starts the n-th node's process in the lab, and its listen address. */
export function labHost(index: number): { launcher: readonly string[]; listenAddress: string } {
  return {
    launcher: ["nsenter", `--net=/run/netns/${namespace(index)}`],
    listenAddress: `${subnet}.${index + 1}:${PORT}`,
  };
}

/** Creates a network namespace for each node on one bridge. Needs the tag `hosts`. */
export function createNetworkLab(hosts: number): { remove(): void } {
  const made: (() => void)[] = [];
  const remove = (): void => {
    for (const undo of made.reverse()) undo();
    made.length = 0;
  };
  const addNamespace = (name: string): void => {
    ip("netns", "add", name);
    made.push(() => ip("netns", "del", name));
  };
  try {
    // The bridge gets its own namespace too, because another test's browser drops its requests when
    // the machine's network devices change.
    addNamespace(tag);
    ip("-n", tag, "link", "add", "switch", "up", "type", "bridge");
    for (let index = 0; index < hosts; index += 1) {
      addNamespace(namespace(index));
      const cable = ["type", "veth", "peer", "name", "eth0", "netns", namespace(index)];
      ip("-n", tag, "link", "add", `port${index}`, "master", "switch", "up", ...cable);
      const within = ["-n", namespace(index)];
      ip(...within, "addr", "add", `${subnet}.${index + 1}/24`, "dev", "eth0");
      ip(...within, "link", "set", "eth0", "up");
      ip(...within, "link", "set", "lo", "up");
    }
  } catch (error) {
    remove();
    throw error;
  }
  return { remove };
}

function ip(...args: string[]): void {
  execFileSync("ip", args, { stdio: ["ignore", "ignore", "pipe"] });
}
