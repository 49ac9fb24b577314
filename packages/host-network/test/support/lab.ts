import { createHosts } from "@waggle/test-hosts";
import type { Host, Hosts } from "@waggle/test-hosts";
import type { Member, NetworkBridge, OverlayNetwork } from "../../src/index.ts";
import { macOf } from "../../src/core/ipv4.ts";
import { RemoteProcess, programArgv } from "./remote-calls.ts";

/** Hosts that share networks, each with a process that manages them. */
export interface Lab {
  readonly hosts: readonly Host[];
  /** By number of the host, from 1. */
  readonly agents: RemoteProcess[];
  /** Starts the process that manages the networks of a host, in the place of an earlier one. */
  startAgent(host: number, namesFile?: string): Promise<void>;
  /** A network as that host has it: `10.20.ID.0/24`, in which host N is `.25N`. */
  networkOn(host: number, id: number, more?: Partial<OverlayNetwork>): OverlayNetwork;
  /** All other hosts, as members of networks. */
  otherHosts(host: number, networkIds: readonly number[]): Member[];
  /**
   * Puts a process into a network, as container engines do: with a network namespace, a cable and
   * an address.
   */
  startMember(
    host: number,
    name: string,
    networks: Readonly<Record<string, string>>,
  ): Promise<RemoteProcess>;
  /** A process in the network of a host itself. */
  startClient(host: number, name?: string): RemoteProcess;
  /** Runs a program in a member's network. */
  runInside(host: number, member: RemoteProcess, argv: readonly string[]): Promise<string>;
  close(): Promise<void>;
}

export interface LabOptions {
  /** Name servers for other names. Default: none; the machine's own are never asked. */
  readonly resolvers?: readonly string[];
  /** Whether hosts have a Docker Engine. Default: no. */
  readonly engines?: boolean;
  /** Gives the hosts IPv6 addresses, which they use instead of their IPv4 addresses. */
  readonly ipv6AddressOf?: (host: number) => string;
}

export async function createLab(
  count: number,
  { resolvers = [], engines = false, ipv6AddressOf }: LabOptions = {},
): Promise<Lab> {
  const set: Hosts = await createHosts({ count, engines });
  const hosts = set.all;
  const agents: RemoteProcess[] = [];
  const processes: RemoteProcess[] = [];
  const start = (host: Host, argv: readonly string[]): RemoteProcess => {
    const process = new RemoteProcess(host.command(argv));
    processes.push(process);
    return process;
  };
  const hostAt = (number: number): Host => hosts[number - 1]!;
  const startAgent = async (number: number, namesFile?: string): Promise<void> => {
    const host = hostAt(number);
    const address = ipv6AddressOf?.(number) ?? host.address;
    if (address !== host.address) {
      await host.run(["ip", "addr", "replace", `${address}/64`, "dev", "eth0", "nodad"]);
    }
    agents[number] = start(host, programArgv("agent-process.ts"));
    await agents[number].call("start", address, resolvers, namesFile);
  };
  await Promise.all(hosts.map((_, index) => startAgent(index + 1)));
  let devices = 0;
  return {
    hosts,
    agents,
    startAgent,
    networkOn: (host, id, more) => ({
      id: String(id),
      vxlanId: 4096 + id,
      subnet: `10.20.${id}.0/24`,
      address: `10.20.${id}.25${host}`,
      internal: false,
      ...more,
    }),
    otherHosts: (self, networkIds) =>
      hosts.flatMap(({ name, address }, index) => {
        const number = index + 1;
        if (number === self) return [];
        const addresses = networkIds.map((id) => ({
          networkId: String(id),
          address: `10.20.${id}.25${number}`,
        }));
        return [{ id: name, host: address, addresses, names: [name], ready: true, isHost: true }];
      }),
    startMember: async (number, name, networks) => {
      const host = hostAt(number);
      const argv = ["unshare", "--net", ...programArgv("member-process.ts", name)];
      const member = start(host, argv);
      // The namespace is its own once it answers.
      await member.call("resolve", [], "", "A").catch(() => undefined);
      for (const [networkId, address] of Object.entries(networks)) {
        const bridge = (await agents[number]!.call("bridgeOf", networkId)) as NetworkBridge;
        devices += 1;
        await plugIn(host, member, { bridge, address, device: `vp-${devices}` });
        await agents[number]!.call("containerStarted", networkId);
      }
      await member.call("listen", ipv6AddressOf !== undefined);
      return member;
    },
    startClient: (number, name = "client") =>
      start(hostAt(number), programArgv("member-process.ts", name)),
    runInside: (number, { pid }, argv) =>
      hostAt(number).run(["nsenter", `--net=/proc/${pid}/ns/net`, ...argv]),
    close: async () => {
      await Promise.all(processes.map((process) => process.kill()));
      await set.close();
    },
  };
}

async function plugIn(
  host: Host,
  { pid }: RemoteProcess,
  cable: { readonly bridge: NetworkBridge; readonly address: string; readonly device: string },
): Promise<void> {
  const { bridge, address, device } = cable;
  const inside = `in-${device}`;
  // Both ends need the MTU: what is too long for the tunnel is lost without a word.
  const outside = [
    `link add ${device} mtu ${bridge.mtu} master ${bridge.bridge} type veth peer name ${inside} mtu ${bridge.mtu} netns ${pid}`,
    `link set ${device} up`,
  ];
  const within = [
    "link set lo up",
    `link set ${inside} address ${macOf(address)}`,
    `addr add ${address}/24 dev ${inside}`,
    `link set ${inside} up`,
    `route replace default via ${bridge.gateway}`,
  ];
  if (bridge.ipv6 !== undefined) {
    const position = Number(address.split(".")[3]).toString(16);
    within.push(
      `addr add ${bridge.ipv6.subnet.replace("/", `${position}/`)} dev ${inside} nodad`,
      `route replace default via ${bridge.ipv6.gateway}`,
    );
  }
  await host.run(["ip", "-batch", "-"], { input: `${outside.join("\n")}\n` });
  await host.run(["nsenter", `--net=/proc/${pid}/ns/net`, "ip", "-batch", "-"], {
    input: `${within.join("\n")}\n`,
  });
}
