import { HostSwarm } from "@waggle/local-swarm/testing";
import { missingForHosts } from "@waggle/test-hosts";
import { installNode } from "./built-node.ts";
import { deployServer, describeStream, measureStream, type Pair } from "./encryption/stream.ts";
import type { PartOptions, Report } from "./figures.ts";
import { watchHost } from "./idle/host-cost.ts";

export function missingForEncryption(): string | undefined {
  return missingForHosts({ engines: false, programs: { iperf3: "iperf3", wg: "wireguard-tools" } });
}

/** Measures a TCP stream between two nodes, with and without WireGuard. */
export async function measureEncryption({ rounds }: PartOptions): Promise<Report> {
  const size = { managers: 1, workers: 1 };
  await using swarm = await HostSwarm.create({ ...size, engines: [], program: installNode });
  await swarm.start();
  const sender = swarm.hosts.get("h1");
  const program = [...swarm.program, `--socket=${swarm.managers[0]!.node.socketPath}`];
  const pair: Pair = {
    receiver: "h2",
    cli: (env, args) => sender.run(["env", ...env, ...program, ...args]),
    onSender: (argv) => sender.run(argv),
    watchCpu: async () => {
      const watches = await Promise.all(swarm.hosts.all.map(watchHost));
      const startedMs = performance.now();
      return async (ofClient) => {
        const seconds = (performance.now() - startedMs) / 1_000;
        const costs = await Promise.all(watches.map((read) => read()));
        const percent = costs.reduce((sum, cost) => sum + (cost.get("all")?.cpuPercent ?? 0), 0);
        return ofClient + (seconds * percent) / 100;
      };
    },
  };
  // In this order, because turning encryption on would also encrypt the plain network.
  const encrypted = await measureStream(pair, await deployServer(pair, "encrypted"), rounds);
  const plain = await measureStream(pair, await deployServer(pair, "plain"), rounds);
  const isUserspace = (await sender.run(["ip", "link", "show", "type", "tun"])).includes("wgle-");
  return {
    rows: [
      describeStream("plain network", plain),
      describeStream(isUserspace ? "wireguard-go" : "the kernel's WireGuard", encrypted),
    ],
    json: { encryption: { plain, encrypted, isUserspace } },
  };
}
