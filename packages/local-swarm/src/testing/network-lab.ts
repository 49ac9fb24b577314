import { execFileSync } from "node:child_process";

const PORT = 2377;
const tag = `lab${process.pid}`;
const subnet = `10.${200 + (process.pid % 50)}.${Math.floor(process.pid / 50) % 250}`;
const namespace = (index: number): string => `${tag}n${index}`;
const cable = (index: number): string => `${tag}v${index}`;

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
  try {
    ip("link", "add", tag, "type", "bridge");
    made.push(() => ip("link", "del", tag));
    ip("link", "set", tag, "up");
    for (let index = 0; index < hosts; index += 1) {
      ip("netns", "add", namespace(index));
      made.push(() => ip("netns", "del", namespace(index)));
      const inside = `${tag}p${index}`;
      ip("link", "add", cable(index), "type", "veth", "peer", "name", inside);
      // The kernel deletes the devices of a namespace only later, and the next lab uses the same names.
      made.push(() => ip("link", "del", cable(index)));
      ip("link", "set", inside, "netns", namespace(index));
      ip("link", "set", cable(index), "master", tag, "up");
      const within = ["-n", namespace(index)];
      ip(...within, "addr", "add", `${subnet}.${index + 1}/24`, "dev", inside);
      ip(...within, "link", "set", inside, "up");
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
