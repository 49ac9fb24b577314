import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { NetworkService, NetworkState } from "../../src/index.ts";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";
import { web, webState } from "../support/web.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const idle: NetworkService = {
  id: "idle",
  addresses: [{ networkId: "1", virtualIp: "10.20.1.6", names: ["idle"] }],
  ports: [{ protocol: "tcp", publishedPort: 8081, targetPort: 80, networkId: "1" }],
};

/** The address of a host, between the hosts. */
const addressOf = (host: number): string => `2001:db8::${host}`;

describe("networks with IPv6, on hosts with IPv6 addresses", { tags: ["hosts"] }, () => {
  let lab: Lab;
  /** The tasks of `web` in network 1. */
  let tasks: RemoteProcess[];
  /** On host 1, in network 2 and in the internal network 3. */
  let stranger: RemoteProcess;
  let hidden: RemoteProcess;
  /** Processes of the hosts themselves. */
  let clients: RemoteProcess[];

  const stateOf = (self: number): NetworkState => ({
    networks: [1, 2, 3].map((id) =>
      lab.networkOn(self, id, { ipv6Subnet: `fd00:${id}::/64`, internal: id === 3 }),
    ),
    members: webState(lab, self).members.map((member) => ({
      ...member,
      host: member.host && addressOf(3 - self),
    })),
    services: [web, idle],
  });

  beforeAll(async () => {
    lab = await createLab(2, { ipv6AddressOf: addressOf });
    await Promise.all([1, 2].map((host) => lab.agents[host]!.call("replaceAll", stateOf(host))));
    [stranger, hidden, ...tasks] = await Promise.all([
      lab.startMember(1, "stranger", { 2: "10.20.2.11" }),
      lab.startMember(1, "hidden", { 3: "10.20.3.11" }),
      lab.startMember(1, "web.1", { 1: "10.20.1.11" }),
      lab.startMember(2, "web.2", { 1: "10.20.1.12" }),
    ]);
    clients = [lab.startClient(1), lab.startClient(2)];
    await clients[1]!.call("listen", true);
  });

  afterAll(() => lab.close());

  const ask = (from: RemoteProcess, address: string, port = 80): Promise<unknown> =>
    from.call("askAll", 1, "tcp", address, port);
  const fromHost1 = ["web.1 to fd00:1::fb", "web.2 to fd00:1::fb"];

  test("members on different hosts reach each other in both families", async () => {
    expect(await ask(tasks[0]!, "fd00:1::c")).toEqual(["web.2 to fd00:1::b"]);
    expect(await ask(tasks[0]!, "10.20.1.12")).toEqual(["web.2 to 10.20.1.11"]);
    expect(await lab.agents[1]!.call("bridgeOf", "1")).toMatchObject({
      mtu: 1430,
      ipv6: { subnet: "fd00:1::/64", gateway: "fd00:1::fb" },
    });
  });

  test.for(["tcp", "udp"])("virtual IPs and published ports balance %s", async (protocol) => {
    for (const from of [tasks[0]!, clients[0]!]) {
      expect(await from.call("askAll", 2, protocol, "fd00:1::5", 80)).toEqual(fromHost1);
    }
    for (const from of clients) {
      expect(await from.call("askAll", 2, protocol, addressOf(1), 8080)).toEqual(fromHost1);
    }
  });

  test("a service without ready members refuses connections", async () => {
    await expect(ask(tasks[0]!, "fd00:1::6")).rejects.toThrow("ECONNREFUSED");
    await expect(ask(clients[0]!, "fd00:1::6")).rejects.toThrow("ECONNREFUSED");
    await expect(ask(clients[1]!, addressOf(1), 8081)).rejects.toThrow("ECONNREFUSED");
  });

  test("names have AAAA and PTR records", async () => {
    const resolve = (name: string, type: string): Promise<unknown> =>
      tasks[0]!.call("resolve", ["10.20.1.251"], name, type);
    const reverse = (digits: string): string =>
      `${digits.padStart(24, "0").padStart(32, "fd000001").split("").reverse().join(".")}.ip6.arpa`;
    expect(await resolve("web", "AAAA")).toEqual(["fd00:1::5"]);
    expect(await resolve("web", "A")).toEqual(["10.20.1.5"]);
    expect(new Set((await resolve("tasks.web", "AAAA")) as string[])).toEqual(
      new Set(["fd00:1::b", "fd00:1::c"]),
    );
    expect(await resolve(reverse("c"), "PTR")).toEqual(["web.2.task"]);
    await expect(resolve(reverse("1000c"), "PTR")).rejects.toThrow("ENOTFOUND");
  });

  test("networks do not reach each other, and an internal one reaches nothing else", async () => {
    for (const address of ["fd00:1::b", "fd00:1::5", "fd00:3::b"]) {
      await expect(ask(stranger, address)).rejects.toThrow("ECONNREFUSED");
    }
    expect(await ask(stranger, addressOf(2))).toEqual([`client to ${addressOf(1)}`]);
    await expect(ask(hidden, addressOf(2))).rejects.toThrow("ECONNREFUSED");
  });

  test("a comparison finds no differences, and the host still accepts router advertisements", async () => {
    await lab.agents[1]!.call("compare");
    expect(await lab.agents[1]!.call("takeMessages")).toEqual([]);
    expect(await lab.hosts[0]!.run(["cat", "/proc/sys/net/ipv6/conf/eth0/accept_ra"])).toBe("2\n");
  });

  test("datagrams move away from a member that is no longer ready, and its answers still arrive", async () => {
    const from = clients[0]!;
    const flow = await from.call("open", "udp", "fd00:1::5", 80);
    const first = String(await from.call("ask", flow)).startsWith("web.1") ? 0 : 1;
    const member = stateOf(1).members[first]!;
    await from.call("askForLater", flow);
    await lab.agents[1]!.call("apply", { members: { put: [{ ...member, ready: false }] } });
    expect(await from.call("ask", flow)).toBe(fromHost1[1 - first]);
    await tasks[first]!.call("answerNow");
    await expect.poll(() => from.call("lateAnswers")).toEqual([`late ${member.id}`]);
    await lab.agents[1]!.call("apply", { members: { put: [member] } });
  });

  test("connections to a lost host are reset", async () => {
    const open = (): Promise<unknown> => clients[0]!.call("open", "tcp", "fd00:1::5", 80);
    const connections = [await open(), await open()];
    await lab.agents[1]!.call("hostLost", addressOf(2));
    const closed = (): Promise<unknown[]> =>
      Promise.all(connections.map((each) => clients[0]!.call("isClosed", each)));
    await expect.poll(closed).toContain(true);
    const kept = connections[(await closed()).indexOf(false)];
    expect(await clients[0]!.call("ask", kept)).toBe("web.1 to fd00:1::fb");
  });

  test("the next process removes everything", async () => {
    await lab.agents[1]!.kill();
    await lab.startAgent(1);
    await lab.agents[1]!.call("close", false);
    const host = lab.hosts[0]!;
    expect(await host.run(["nft", "list", "tables"])).not.toContain("waggle");
    expect(await host.run(["cat", "/proc/sys/net/ipv6/conf/all/forwarding"])).toBe("0\n");
  });
});
