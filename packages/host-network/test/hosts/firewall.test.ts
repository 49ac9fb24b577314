import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";
import { startWeb } from "../support/web.ts";

// Processes on hosts of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

describe("a host that forwards packets for its members", { tags: ["hosts"] }, () => {
  let lab: Lab;
  let tasks: RemoteProcess[];
  let neighbour: RemoteProcess;

  beforeAll(async () => {
    lab = await createLab(3);
    tasks = await startWeb(lab);
    neighbour = lab.startClient(3);
    await neighbour.call("serve", 9000);
    // An address behind the third host, to which the second one goes through the first.
    const [first, second, third] = lab.hosts;
    await third!.run(["ip", "addr", "add", "192.0.2.3/32", "dev", "lo"]);
    await first!.run(["ip", "route", "add", "192.0.2.3", "via", third!.address]);
    await second!.run(["ip", "route", "add", "192.0.2.3", "via", first!.address]);
  });

  afterAll(() => lab.close());

  test("members reach the world with the address of their host", async () => {
    const answer = await tasks[1]!.call("askAll", 1, "tcp", "192.0.2.3", 9000);
    expect(answer).toEqual([`another program to ${lab.hosts[0]!.address}`]);
  });

  test("it is no router for its neighbours", async () => {
    const client = lab.startClient(2);
    const call = (): Promise<unknown> => client.call("open", "tcp", "192.0.2.3", 9000, 1_000);
    await expect(call()).rejects.toThrow("abort");
    // It would be one without the package's rule.
    await lab.hosts[0]!.run(["nft", "flush", "set", "ip", "waggle", "unrouted"]);
    await client.call("open", "tcp", "192.0.2.3", 9000);
    await lab.agents[1]!.call("compare");
    await expect(call()).rejects.toThrow("abort");
  });

  test("members do not reach what listens on the loopback address of their host", async () => {
    const client = lab.startClient(1);
    await client.call("serve", 9000);
    // A member that sends packets for 127.0.0.0/8 to its gateway.
    const commands = [
      "sysctl -w net.ipv4.conf.all.route_localnet=1",
      "ip route del local 127.0.0.0/8 dev lo table local",
      "ip route del local 127.0.0.1 dev lo table local",
      "ip route add 127.0.0.0/8 via 10.20.1.251",
    ];
    for (const command of commands) await lab.runInside(1, tasks[1]!, command.split(" "));
    // Its own kernel drops the answer, but the host has seen the packet if it remembers the
    // connection.
    const reach = async (): Promise<string> => {
      const call = tasks[1]!.call("open", "tcp", "127.0.0.1", 9000, 500);
      await expect(call).rejects.toThrow("abort");
      return lab.hosts[0]!.run(["conntrack", "-L", "-p", "tcp", "--orig-dst", "127.0.0.1"]);
    };
    expect(await reach()).toBe("");
    // It would see it without the package's rules.
    await lab.hosts[0]!.run(["nft", "flush chain ip waggle input; flush chain ip waggle strays"]);
    expect(await reach()).toContain("src=10.20.1.11 dst=127.0.0.1");
    await lab.agents[1]!.call("compare");
  });

  test("a firewall that forwards nothing is opened for members alone", async () => {
    const host = lab.hosts[0]!;
    await host.run(["iptables", "-P", "FORWARD", "DROP"]);
    await expect(tasks[1]!.call("open", "tcp", "10.20.1.12", 80, 1_000)).rejects.toThrow("abort");
    await lab.agents[1]!.call("compare");
    expect(await host.run(["iptables", "-S", "FORWARD"])).toBe(
      "-P FORWARD DROP\n-A FORWARD -j WAGGLE\n",
    );
    expect(await tasks[1]!.call("askAll", 3, "tcp", "10.20.1.5", 80)).toHaveLength(3);
    expect(await neighbour.call("askAll", 3, "tcp", host.address, 8080)).toHaveLength(3);
    expect(await tasks[1]!.call("askAll", 1, "tcp", "192.0.2.3", 9000)).toHaveLength(1);
    await lab.agents[1]!.call("close", false);
    expect(await host.run(["iptables", "-S"])).not.toContain("WAGGLE");
  });

  test("firewalls that drop all input are opened for DNS alone", async () => {
    const host = lab.hosts[1]!;
    await lab.startClient(2).call("serve", 9000);
    const firewall = `add table inet own; add chain inet own in { type filter hook input priority 0; policy drop; }
      add table ip more; add chain ip more in { type filter hook input priority 5; }; add rule ip more in counter reject`;
    await host.run(["nft", firewall]);
    await host.run(["iptables", "-P", "INPUT", "DROP"]);
    for (const _ of [1, 2]) await lab.agents[2]!.call("compare");
    expect(await tasks[2]!.call("resolve", ["10.20.1.252"], "web", "A")).toEqual(["10.20.1.5"]);
    await expect(tasks[2]!.call("open", "tcp", "10.20.1.252", 9000, 500)).rejects.toThrow("abort");
    const rules = (): Promise<string> =>
      host.run(["sh", "-c", "iptables -S INPUT; nft list table inet own; nft list table ip more"]);
    expect((await rules()).match(/waggle-dns/g)).toHaveLength(3);
    // Administrators save their rules so.
    await host.run(["sh", "-c", "nft list table inet own | nft --check -f -"]);
    await lab.agents[2]!.call("close", false);
    expect(await rules()).not.toContain("waggle");
  });
});
