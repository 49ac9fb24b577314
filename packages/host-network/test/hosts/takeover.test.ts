import type { Host } from "@waggle/test-hosts";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { Kernel } from "../../src/driver/kernel.ts";
import { createHostSystem, type HostSystem } from "../../src/system.ts";
import { config } from "../support/core.ts";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";
import { startWeb, webState } from "../support/web.ts";

// Processes on hosts of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

/** All that programs can leave in the network of a host. */
async function tracesOn(host: Host): Promise<string> {
  const commands = [
    "ip -br link show",
    "ip -4 -br addr show",
    "ip -4 route show table all",
    "nft list ruleset",
    "iptables-save",
    "sysctl net.ipv4.ip_forward",
    "ss -Hlnptu",
  ];
  const outputs = await Promise.all(commands.map((command) => host.run(command.split(" "))));
  // Counters, times and handles differ without a change.
  return outputs.join("\n").replaceAll(/^#.*\n|\[\d+:\d+\]/gm, "");
}

describe("a host whose networks another process takes over", { tags: ["hosts"] }, () => {
  let lab: Lab;
  let before: string;
  let tasks: RemoteProcess[];
  let client: RemoteProcess;

  beforeAll(async () => {
    lab = await createLab(2);
    await lab.agents[1]!.call("close", false);
    before = await tracesOn(lab.hosts[0]!);
    await lab.agents[1]!.kill();
    await lab.startAgent(1);
    tasks = await startWeb(lab);
    client = lab.startClient(2);
  });

  afterAll(() => lab.close());

  const port = (): readonly [string, number] => [lab.hosts[0]!.address, 8080];

  test("news of a lost host before the first state removes no network", async () => {
    const devices = () => lab.hosts[0]!.run(["ip", "-brief", "link", "show", "type", "bridge"]);
    const present = await devices();
    await lab.agents[1]!.kill();
    await lab.startAgent(1);
    await lab.agents[1]!.call("hostLost", lab.hosts[1]!.address);
    await lab.agents[1]!.call("hostReturned", lab.hosts[1]!.address);
    expect(await devices()).toBe(present);
    await lab.agents[1]!.call("replaceAll", webState(lab, 1));
  });

  test("a download goes on while the process is killed and the next one takes over", async () => {
    const download = await client.call("open", "tcp", ...port());
    await client.call("download", download);
    const answers: unknown[] = [];
    for (let round = 0; round < 3; round += 1) {
      await lab.agents[1]!.kill();
      await client.call("receiveMore", download);
      answers.push(...((await client.call("askAll", 2, "tcp", ...port())) as unknown[]));
      await lab.startAgent(1);
      await lab.agents[1]!.call("replaceAll", webState(lab, 1));
      expect(await lab.agents[1]!.call("takeMessages")).toEqual([]);
      await client.call("receiveMore", download);
    }
    expect(answers.sort()).toEqual([1, 1, 1, 2, 2, 2].map((n) => `web.${n} to 10.20.1.251`));
    expect(await client.call("finish", download)).toBe("the end");
  });

  test("a table from before 0.2.0 gets the new rules together with its content", async () => {
    const host = lab.hosts[0]!;
    const lines = async (): Promise<string[]> =>
      (await host.run("nft -t list table ip waggle".split(" "))).split("\n").sort();
    const present = await lines();
    await lab.agents[1]!.kill();
    const fixture = new URL("../fixtures/table-63c8fc0.nft", import.meta.url).pathname;
    await host.run(["nft", "-f", fixture]);
    const download = await client.call("open", "tcp", ...port());
    await client.call("download", download);
    // This replaces the table, and adds nothing after that transaction.
    const system = createHostSystem();
    const run: HostSystem["run"] = (program, args, input) => {
      const [first, ...rest] = host.command([program, ...args]);
      return system.run(first, rest, input);
    };
    await new Kernel({ ...system, run }, config, "").read([]);
    expect(await lines()).toEqual(present);
    const answers = await client.call("askAll", 2, "tcp", ...port());
    expect(answers).toEqual(["web.1 to 10.20.1.251", "web.2 to 10.20.1.251"]);
    await lab.startAgent(1);
    await lab.agents[1]!.call("replaceAll", webState(lab, 1));
    await client.call("receiveMore", download);
    expect(await client.call("finish", download)).toBe("the end");
  });

  test("two processes cannot manage the same host", async () => {
    const agent = lab.agents[1]!;
    await expect(lab.startAgent(1)).rejects.toThrow("in-use: another process manages");
    await lab.agents[1]!.kill();
    lab.agents[1] = agent;
  });

  test.for([
    ["all nftables rules", "nft flush ruleset"],
    ["a rule that never changes", "nft flush chain ip waggle prerouting"],
    ["an element", "nft delete element ip waggle vip_targets { 10.20.1.5 . 0 }"],
    ["a neighbour", "ip neigh flush all nud permanent"],
    ["a virtual IP", "ip addr del 10.20.1.5/32 dev wgl-4097"],
    ["the tunnel", "ip link del wglx-4097"],
    ["the MAC address of the bridge", "ip link set wgl-4097 address 02:00:00:00:00:01"],
    ["forwarding", "sysctl -w net.ipv4.ip_forward=0"],
  ])("%s that another program removes comes back", async ([, command]) => {
    await lab.hosts[0]!.run(command!.split(" "));
    await lab.agents[1]!.call("compare");
    const answer = await tasks[1]!.call("askAll", 2, "tcp", "10.20.1.5", 80);
    expect(answer).toEqual(["web.1 to 10.20.1.251", "web.2 to 10.20.1.251"]);
    expect(await client.call("askAll", 2, "tcp", ...port())).toEqual(answer);
    await lab.agents[1]!.call("takeMessages");
    await lab.agents[1]!.call("compare");
    expect(await lab.agents[1]!.call("takeMessages")).toEqual([]);
  });

  test("close leaves everything, or nothing", async () => {
    await lab.agents[1]!.call("close", true);
    expect(await client.call("askAll", 2, "tcp", ...port())).toHaveLength(2);
    await lab.agents[1]!.kill();
    await lab.startAgent(1);
    await lab.agents[1]!.call("close", false);
    await tasks[1]!.kill();
    // The kernel removes the task's network a little later.
    await expect.poll(() => tracesOn(lab.hosts[0]!)).toBe(before);
    await lab.agents[1]!.kill();
  });

  test("without networks, a running process has nothing on the host", async () => {
    await lab.startAgent(1);
    const { networks, members, services } = webState(lab, 1);
    const living = members.filter(({ id }) => id !== "web.1");
    await lab.agents[1]!.call("replaceAll", { networks: [], members: living, services });
    expect(await tracesOn(lab.hosts[0]!)).toBe(before);
    await lab.agents[1]!.call("apply", { networks: { put: networks } });
    expect(await client.call("askAll", 1, "tcp", ...port())).toEqual(["web.2 to 10.20.1.251"]);
    await lab.agents[1]!.call("apply", { networks: { remove: ["1"] } });
    expect(await tracesOn(lab.hosts[0]!)).toBe(before);
  });
});
