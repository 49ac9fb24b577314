import { readdir, readlink } from "node:fs/promises";
import { isLoopback, readTcpListeners } from "../system/tcp-sockets.ts";
import type { Listener } from "./task-port.ts";

/** The Docker Engine's DNS server, which listens in the namespace of each container. */
const ENGINE_DNS = "127.0.0.11";

/**
 * The listeners in the network namespace of a process.
 * @param ownerPids - If the namespace may be shared: the processes whose sockets count.
 */
export async function findListeners(
  pid: number,
  ownerPids?: readonly number[],
): Promise<readonly Listener[]> {
  const owned = ownerPids && (await readOpenFiles(ownerPids));
  return (await readTcpListeners(pid))
    .filter(({ host, inode }) => host !== ENGINE_DNS && (owned?.has(`socket:[${inode}]`) ?? true))
    .flatMap(({ host, port }) =>
      addressesOf(host).map((each) => ({ host: each, port, isLocal: isLoopback(host) })),
    );
}

/** The addresses that may lead to a listener, from its own network namespace. */
function addressesOf(host: string): readonly string[] {
  if (host === "0.0.0.0") return ["127.0.0.1"];
  if (host.includes(".")) return [host];
  // The wildcard of IPv6 usually accepts IPv4 too, and many containers have no address `::1`.
  return /^0+$/.test(host) ? ["::1", "127.0.0.1"] : [host.replaceAll(/(.{4})\B/g, "$1:")];
}

async function readOpenFiles(pids: readonly number[]): Promise<ReadonlySet<string>> {
  const files = new Set<string>();
  // Processes end and close their files at any time.
  for (const pid of pids) {
    for (const fd of await readdir(`/proc/${pid}/fd`).catch(() => [])) {
      files.add(await readlink(`/proc/${pid}/fd/${fd}`).catch(() => ""));
    }
  }
  return files;
}
