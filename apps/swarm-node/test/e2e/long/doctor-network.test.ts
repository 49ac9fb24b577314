import { mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  type CommandResult,
  createDocker,
  createRootlessNode,
  createTestNode,
  formSwarm,
  type LocalNode,
} from "@waggle/local-swarm/testing";
import type { Finding } from "@waggle/node/internal";
import { createHosts, type Host, type Hosts } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { tryInProcess } from "../command-in-process.ts";
import { swarmNode } from "../swarm-node-command.ts";

const tags = ["hosts", "docker", "nft", "conntrack", "setpriv", "wg", "wireguard-go"];

describe("doctor network", { tags }, () => {
  let hosts: Hosts;
  let nodes: LocalNode[] = [];

  const nodeOn = (
    host: Host,
    prefix: readonly string[] = [],
    flags: readonly string[] = [],
  ): LocalNode =>
    createTestNode({
      name: host.name,
      directory: host.directory,
      launcher: host.command(prefix),
      listenAddress: `${host.address}:2377`,
      engine: "none",
      flags,
    });

  const doctor = (...args: string[]): Promise<CommandResult> =>
    tryInProcess(nodes[0]!, ["doctor", "network", ...args]);

  /**
   * Waits until the doctor reports exactly these problems, and returns them. A busy machine may
   * cause others at first.
   */
  async function untilProblems(args: string[], expected: readonly string[]): Promise<Finding[]> {
    let problems: Finding[] = [];
    const look = async (): Promise<string[]> => {
      const { code, stdout } = await doctor("--format=json", ...args);
      problems = (JSON.parse(stdout) as Finding[]).filter(({ level }) => level !== "ok");
      expect(code).toBe(problems.some(({ level }) => level === "fault") ? 1 : 0);
      return problems.map(({ level, subject, check }) => `${level} ${subject} ${check}`).sort();
    };
    await expect.poll(look).toEqual(expected.toSorted());
    return problems;
  }

  /** Runs the printed commands, as an administrator would. */
  async function applyFixes(problems: readonly Finding[]): Promise<void> {
    for (const { fix = "" } of problems) {
      const [, host = "", command = ""] = /on (h\d): (.*)/.exec(fix) ?? [];
      await hosts.get(host).run(["sh", "-ec", command]);
    }
  }

  const setFirewall = (host: string, input: string, forward = ""): Promise<string> =>
    hosts.get(host).run(["nft", "-f", "-"], {
      input: `add table inet wall; delete table inet wall; table inet wall {
        chain in { type filter hook input priority 0; ${input}
        }
        chain through { type filter hook forward priority 0; ${forward}
        }
      }\n`,
    });

  async function restartThird(prefix: readonly string[]): Promise<void> {
    await nodes[2]!.stop();
    nodes[2] = nodeOn(hosts.get("h3"), prefix);
    await nodes[2].start();
  }

  beforeAll(async () => {
    hosts = await createHosts({ count: 3, engines: false });
    nodes = hosts.all.map((host) => nodeOn(host));
    await Promise.all(nodes.map((node) => node.start()));
    // The doctor must understand both kinds of networks.
    await formSwarm(nodes.slice(0, 1), nodes.slice(1), { encrypts: false });
    const { directory } = hosts.get("h1");
    const docker = createDocker({ directory, socketPath: nodes[0]!.socketPath });
    const run = (line: string): Promise<string> => docker.run(...line.split(" "));
    await run("network create --driver overlay --opt encrypted --subnet 10.50.0.0/24 back");
    await run("service create -d --name web --mode global -p 8080:80 process sleep 1000");
    await run(
      "service create -d --name db --mode global --network back --constraint node.hostname!=h3 process sleep 1000",
    );
  });

  afterAll(() => hosts.close());

  test("says what works, and leaves nothing behind", async () => {
    const passed = "TCP 2377, UDP 2377, UDP 4789, UDP 4788, MTU 1500";
    const expected = [
      "ok       h1: kernel, programs, addresses, forwarding and DNS",
      "ok       h3: kernel, programs, addresses, forwarding and DNS",
      `ok       h1 -> h3: ${passed}, network ingress`,
      `ok       h3 -> h1: ${passed}, network ingress`,
      expect.stringMatching(/^ok {7}h2 -> h1: .*network back/),
    ];
    await expect
      .poll(async () => (await doctor()).stdout.split("\n"))
      .toEqual(expect.arrayContaining(expected));
    const list = "nft list tables; ip route; ip link";
    await expect
      .poll(() => hosts.get("h2").run(["sh", "-c", list]))
      .not.toMatch(/doctor|wglt-|198\.18\./);
    expect(await doctor("h1", "h9")).toMatchObject({ code: 1, stdout: "" });
  });

  test("names each port that a firewall blocks, with a command that opens it", async () => {
    await setFirewall(
      "h2",
      `ip saddr ${hosts.get("h3").address} th dport { 2377, 4788, 4789 } drop; iifname "wgl-*" drop;`,
      "policy drop;",
    );
    const problems = await untilProblems(
      ["h3", "h2"],
      [
        "fault h3 -> h2 node-port",
        "fault h3 -> h2 gossip-port",
        "fault h3 -> h2 vxlan-port",
        // They share no encrypted network.
        "warning h3 -> h2 wireguard-port",
        "fault h2 dns-port",
        "fault h2 forwarding",
      ],
    );
    await applyFixes(problems);
    await untilProblems(["h3", "h2"], []);
    await setFirewall("h2", "");
  });

  test("names rules of iptables, and a node that the manager cannot reach", async () => {
    const block = (rule: string) => hosts.get("h2").run(`iptables -A INPUT ${rule}`.split(" "));
    await block("-p tcp --dport 2377 -j DROP");
    await block("-p udp --dport 4788 -j DROP");
    await applyFixes(await untilProblems(["h1", "h2"], ["fault h1 -> h2 node-port"]));
    const problems = await untilProblems(["h1", "h2"], ["fault h1 -> h2 wireguard-port"]);
    expect(problems[0]?.fix).toBe(
      `on h2: iptables -I INPUT -s ${hosts.get("h1").address} -p udp --dport 4788 -j ACCEPT`,
    );
    await hosts.get("h2").run(["iptables", "-F", "INPUT"]);
  });

  test("names a path that loses large packets, and a route that overlaps a network", async () => {
    await setFirewall("h2", "udp dport 4789 meta length > 1410 drop;");
    await hosts.get("h2").run("ip route add 10.50.0.128/25 via 10.88.0.1".split(" "));
    const [overlap, mtu] = await untilProblems(
      ["h3", "h2"],
      ["fault h2 address-overlap", "fault h3 -> h2 mtu"],
    );
    expect(overlap?.message).toBe(
      "the subnet 10.50.0.0/24 of the network back overlaps 10.50.0.128/25 on the device eth0",
    );
    expect(mtu?.message).toContain("packets of 1500 bytes are lost, and those of 1400 arrive");
    expect(mtu?.fix).toBe("on h3: ip link set eth0 mtu 1400 && systemctl restart swarm-node");
    await setFirewall("h2", "");
    await hosts.get("h2").run("ip route del 10.50.0.128/25".split(" "));
  });

  test("is advised by `explain` when the nodes find a blocked path themselves", async () => {
    await setFirewall("h2", `ip saddr ${hosts.get("h3").address} udp dport 4789 drop;`);
    await expect
      .poll(async () => (await tryInProcess(nodes[0]!, ["explain", "service", "web"])).stdout, {
        interval: 1_000,
        timeout: 120_000,
      })
      .toMatch(/from h3 to h2: packets of the overlay network ingress .*doctor network/s);
    await setFirewall("h2", "");
  });

  test("names a missing program and a missing kernel module", async () => {
    const host = hosts.get("h3");
    const bin = join(host.directory, "bin");
    await mkdir(bin);
    for (const name of ["ip", "bridge", "sh"]) {
      await symlink((await host.run(["which", name])).trim(), join(bin, name));
    }
    await restartThird(["env", `PATH=${bin}`]);
    const [program] = await untilProblems(["h3", "h3"], ["fault h3 overlay"]);
    expect(program?.fix).toBe("on h3: apt-get install nftables && systemctl restart swarm-node");

    // All hosts share one kernel. So this `ip` answers as it does without the module.
    const script =
      '#!/bin/sh\n[ "$1" = -V ] || { echo "Error: Unknown device type." >&2; exit 2; }\n';
    await writeFile(join(host.directory, "ip"), script, { mode: 0o755 });
    await restartThird(["env", `PATH=${host.directory}:${bin}`]);
    const [kernel] = await untilProblems(["h3", "h3"], ["fault h3 overlay"]);
    expect(kernel?.fix).toBe("on h3: modprobe vxlan && systemctl restart swarm-node");
  });

  test("warns of a node without root, and names the blocked port of its relay", async () => {
    await nodes[2]!.stop();
    const rootless = await createRootlessNode(hosts.get("h3"), { name: "n3" });
    await rootless.start();
    const { JoinTokens: tokens } = await nodes[0]!.client.swarm.inspect();
    const request = { RemoteAddrs: [`${hosts.get("h1").address}:2377`], JoinToken: tokens.Worker };
    await rootless.client.swarm.join({ ListenAddr: "0.0.0.0:2377", ...request });
    await setFirewall("h3", "tcp dport 4789 reject with tcp reset;");
    const [overlay, relay] = await untilProblems(
      ["h1", "n3"],
      ["warning n3 overlay", "fault h1 -> n3 relay-port"],
    );
    expect(overlay?.message).toContain("requires root");
    expect(relay?.fix).toContain(
      `on n3: iptables -I INPUT -s ${hosts.get("h1").address} -p tcp --dport 4789 -j ACCEPT`,
    );
  });

  test("checks a node behind NAT, also while the swarm encrypts its networks", async () => {
    const [manager, host, outside] = [hosts.get("h1"), hosts.get("h2"), "203.0.113.2"];
    // The manager's host translates, so h2 cannot reach its own public address.
    const translate = (exception: string): Promise<string> =>
      manager.run(["nft", "-f", "-"], {
        input: `add table ip router; delete table ip router; table ip router {
          chain out { type filter hook postrouting priority 400; ip daddr ${outside} ip daddr set ${host.address};
          }
          chain in { type filter hook prerouting priority -450; ${exception} ip saddr ${host.address} ip saddr set ${outside};
          }
        }\n`,
      });
    await manager.run(["ip", "route", "add", outside, "via", host.address]);
    await translate("udp dport 4789 accept;");
    await nodes[1]!.stop();
    nodes[1] = nodeOn(host, [], [`--advertise-addr=${outside}`]);
    await nodes[1].start();
    await untilProblems(["h1", "h2"], ["fault h2 -> h1 source-address"]);

    await translate("");
    await untilProblems(["h1", "h2"], []);

    await swarmNode(nodes[0]!, "update", "--encrypt-networks");
    await setFirewall("h2", 'iifname "eth0" udp dport 4789 drop;');
    await untilProblems(["h1", "h2"], []);
    expect(await swarmNode(nodes[0]!, "doctor", "network", "h1", "h2")).toMatch(
      /h2 -> h1: .*UDP 4788.*network ingress/,
    );
  });
});
