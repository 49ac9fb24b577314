import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { runCommand } from "./command.ts";
import { HOSTS_WITH_ARP_MAX } from "./limits.ts";

/**
 * The first three octets of every host address. Sets of hosts are isolated from each other and from
 * the machine, so all use the same subnet.
 */
export const SUBNET = "10.88.0";

/** A host as its network knows it. */
export interface HostNamespaces {
  readonly name: string;
  readonly address: string;
  /** Port of the switch that the host's cable is in. */
  readonly port: string;
  /** Files that hold the namespaces. */
  readonly net: string;
  readonly uts: string;
  /** Only of a host with own system folders. */
  readonly mounts?: string | undefined;
  /**
   * Only of a host with limited memory: its control group, and the file through which a process
   * enters it.
   */
  readonly memory?: { readonly group: string; readonly entry: string } | undefined;
}

export function addressOf(index: number): string {
  return `${SUBNET}.${index + 1}`;
}

/**
 * Argv that runs a program on a host. `nsenter` execs the program, so pid and signals are the
 * program's own.
 */
export function enter(
  { net, uts, mounts, memory }: Pick<HostNamespaces, "net" | "uts" | "mounts" | "memory">,
  argv: readonly string[],
): [string, ...string[]] {
  const own = mounts === undefined ? [] : [`--mount=${mounts}`];
  const line = ["nsenter", `--net=${net}`, `--uts=${uts}`, ...own, ...argv] as const;
  if (memory === undefined) return [...line];
  return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', memory.entry, ...line];
}

/**
 * Creates the hosts' namespaces and the switch that joins them: a bridge in a namespace of its own.
 * The machine's own network gets no interface, address or firewall rule, and its firewall does not
 * see the hosts' packets.
 */
export async function createNetwork(
  switchFile: string,
  hosts: readonly HostNamespaces[],
): Promise<void> {
  const files = [switchFile, ...hosts.flatMap(({ net, uts }) => [net, uts])];
  await Promise.all(files.map((file) => writeFile(file, "")));
  await Promise.all([
    runCommand(["unshare", `--net=${switchFile}`, "true"]),
    ...hosts.map(({ name, net, uts }) =>
      runCommand(["unshare", `--net=${net}`, `--uts=${uts}`, "hostname", name]),
    ),
  ]);
  await configure(switchFile, [
    "link add bridge type bridge",
    "link set bridge up",
    ...hosts.flatMap((host) => [...cable(host), `link set ${host.port} up`]),
  ]);
  await Promise.all(hosts.map(setUp));
  if (hosts.length <= HOSTS_WITH_ARP_MAX) return;
  const neighbours = hosts.map(
    ({ address }) => `neigh add ${address} lladdr ${macOf(address)} dev eth0 nud permanent`,
  );
  for (const { net } of hosts) await configure(net, neighbours);
}

/**
 * Gives a host on which nothing runs a new network, as a machine has it after a reboot: without
 * devices, rules and connections of before. It stays cut off.
 */
export async function resetNetwork(switchFile: string, host: HostNamespaces): Promise<void> {
  await configure(switchFile, [`link del ${host.port}`]);
  await runCommand(["umount", host.net]);
  await runCommand(["unshare", `--net=${host.net}`, "true"]);
  await configure(switchFile, cable(host));
  await setUp(host);
}

/**
 * The `ip` commands that connect a host to the switch with a veth pair. The host's end has a fixed
 * MAC address, which stays the same when the pair is recreated.
 */
function cable({ port, net, address }: HostNamespaces): string[] {
  const card = `name eth0 address ${macOf(address)}`;
  return [
    `link add ${port} type veth peer ${card} netns "${net}"`,
    `link set ${port} master bridge`,
  ];
}

function macOf(address: string): string {
  const bytes = address.split(".").map((byte) => Number(byte).toString(16).padStart(2, "0"));
  return `02:00:${bytes.join(":")}`;
}

async function setUp({ net, address }: HostNamespaces): Promise<void> {
  // A new namespace copies this from the machine, but a new machine does not forward packets.
  await runCommand(["nsenter", `--net=${net}`, "sysctl", "-qw", "net.ipv4.ip_forward=0"]);
  await configure(net, ["link set lo up", `addr add ${address}/24 dev eth0`, "link set eth0 up"]);
}

/**
 * Pulls a host's cable out of the switch, or puts it back. The host keeps its address, routes and
 * neighbours.
 */
export async function plug(switchFile: string, port: string, state: "up" | "down"): Promise<void> {
  await configure(switchFile, [`link set ${port} ${state}`]);
}

interface Loss {
  readonly from: HostNamespaces;
  readonly to: readonly Pick<HostNamespaces, "address">[];
  readonly percent: number;
}

/**
 * Drops a share of packets in the switch, and resolves to a function that ends the loss. Each call
 * has its own nftables table, so losses can overlap and the hosts' firewalls do not see them.
 */
export async function dropPackets(
  switchFile: string,
  { from, to, percent }: Loss,
): Promise<() => Promise<void>> {
  const nft = async (input: string): Promise<void> => {
    await runCommand(["nsenter", `--net=${switchFile}`, "nft", "-f", "-"], { input });
  };
  const table = `table bridge loss_${randomBytes(4).toString("hex")}`;
  const addresses = to.map(({ address }) => address).join(", ");
  await nft(`${table} {
    chain forward {
      type filter hook forward priority 0;
      iifname ${from.port} ip daddr { ${addresses} } numgen random mod 100 <= ${percent - 1} drop
    }
  }`);
  return () => nft(`delete ${table}`);
}

/** Runs `ip` commands in the network namespace that is bound to the file `net`. */
async function configure(net: string, lines: readonly string[]): Promise<void> {
  await runCommand(["nsenter", `--net=${net}`, "ip", "-batch", "-"], {
    input: `${lines.join("\n")}\n`,
  });
}
