import { randomInt } from "node:crypto";
import type { AnswerOf } from "@waggle/swarm-state/calls";
import { DOCTOR_PROBE_TIMEOUT_MS } from "../limits.ts";
import type { DOCTOR_CALLS } from "./messages.ts";
import { countPackets } from "./packet-counters.ts";
import { runProgram } from "./run-program.ts";

/**
 * Runs in a new network namespace, which disappears with its devices when the script ends.
 * Arguments: the pid of the node, bridge, device, own address, gateway, and a command.
 */
const CONNECT = `
  node=$1 bridge=$2 device=$3 address=$4 gateway=$5; shift 5
  ip link add eth0 type veth peer name "$device" netns "$node"
  nsenter --target "$node" --net ip link set "$device" master "$bridge" up
  ip link set eth0 up
  ip address add "$address/32" dev eth0
  ip route add default via "$gateway" dev eth0 onlink
  exec "$@"`;

/**
 * Arguments: gateway, timeout, and addresses for datagrams. The node answers the query itself, with
 * a name or an error.
 */
const PROBE = `
  const [gateway, timeoutMs, ...targets] = process.argv.slice(1);
  const resolver = new dns.promises.Resolver({ timeout: Math.floor(timeoutMs / 3), tries: 1 });
  resolver.setServers([gateway]);
  const ask = () =>
    resolver.resolvePtr(gateway.split(".").reverse().join(".") + ".in-addr.arpa")
      .then(() => true, ({ code }) => code === "ENOTFOUND");
  (async () => {
    const resolves = (await ask()) || (await ask()) || (await ask());
    const socket = dgram.createSocket("udp4").on("error", () => {});
    for (const target of targets) await new Promise((sent) => socket.send("probe", 9, target, sent));
    socket.close();
    console.log(resolves);
  })();`;

/**
 * Connects a temporary member to a network, and tests what tasks need of their host: its DNS
 * server, and forwarding within the network and to the address `outside`. The datagrams are dropped
 * before they leave the host.
 */
export async function probeAsMember(
  { bridge, gateway }: { readonly bridge: string; readonly gateway: string },
  outside: string | undefined,
): Promise<AnswerOf<typeof DOCTOR_CALLS.probeAsMember>> {
  // Any address of the network may belong to a task. This range is reserved for tests (RFC 2544).
  const [third, fourth] = [randomInt(256), randomInt(1, 127) * 2];
  const [own, neighbour] = [`198.18.${third}.${fourth}`, `198.18.${third}.${fourth + 1}`];
  const targets = outside === undefined ? [neighbour] : [neighbour, outside];
  // An isolated network admits an unknown member only at a port with this prefix.
  const device = `wglt-${third}-${fourth}`;
  const route = [`${own}/31`, "dev", bridge];
  const counters = await countPackets(
    targets.map((target) => ({ hook: "postrouting", match: `ip saddr ${own} ip daddr ${target}` })),
  );
  try {
    await runProgram("ip", ["route", "add", ...route]);
    const output = await runProgram("unshare", [
      ...["--net", "sh", "-ec", CONNECT, "sh"],
      ...[String(process.pid), bridge, device, own, gateway],
      ...[process.execPath, "-e", PROBE, gateway, String(DOCTOR_PROBE_TIMEOUT_MS), ...targets],
    ]).finally(() => runProgram("ip", ["route", "del", ...route]));
    return { resolves: output.trim() === "true", forwards: (await counters.read()).every(Boolean) };
  } finally {
    await counters.remove();
  }
}
