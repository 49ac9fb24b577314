import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Member, NetworkService, NetworkState } from "../../src/index.ts";
import { createLab, type Lab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const at = (network: number, position: number): readonly [string, string] => [
  `10.20.${network}.${position}`,
  `fd00:${network}::${position.toString(16)}`,
];

/** Networks 1 and 2 are isolated. Name, host, position, and networks, with the gateway's last. */
const TASKS = [
  ["preview", 1, 11, [4, 1]],
  ["near", 1, 12, [1, 3]],
  ["far", 2, 13, [1, 3]],
  ["retired", 1, 14, [2]],
  ["peer", 1, 15, [1, 3]],
  ["old", 1, 16, [1]],
  ["old-far", 2, 17, [1]],
] as const;

/** The tasks that are a service of their own. Its virtual IP is 100 further. */
const SERVED = TASKS.filter(([name]) => name !== "peer");
const publishedOf = (position: number): number => 8_000 + position;
const isolatedOf = (networks: readonly number[]): number => Math.min(...networks);

function stateOf(lab: Lab, self: number): NetworkState {
  const underlayOf = (host: number) => (host === self ? undefined : `2001:db8::${host}`);
  const tasks = TASKS.map(([id, host, position, networks]): Member => {
    const addresses = networks.map((n) => ({ networkId: `${n}`, address: at(n, position)[0] }));
    return { id, host: underlayOf(host), addresses, names: [], serviceId: id, ready: true };
  });
  const services = SERVED.map(([id, , position, networks]): NetworkService => {
    const network = isolatedOf(networks);
    const networkId = `${network}`;
    const port = { publishedPort: publishedOf(position), targetPort: 80, networkId };
    return {
      id,
      addresses: [{ networkId, virtualIp: at(network, position + 100)[0], names: [] }],
      ports: (["tcp", "udp"] as const).map((protocol) => ({ ...port, protocol })),
      exemptFromIsolation: id.startsWith("old"),
    };
  });
  const [otherHost] = lab.otherHosts(self, [1, 2, 3, 4]);
  return {
    networks: [1, 2, 3, 4].map((id) =>
      lab.networkOn(self, id, {
        ipv6Subnet: `fd00:${id}::/64`,
        routingOnly: id < 3,
        isolated: id < 3,
      }),
    ),
    members: [...tasks, { ...otherHost!, host: underlayOf(3 - self) }],
    services,
  };
}

describe("isolated networks", { tags: ["hosts", "nft", "ss"] }, () => {
  let lab: Lab;
  const processes = new Map<string, RemoteProcess>();
  const inside = (name: string, command: string): Promise<string> =>
    lab.runInside(1, processes.get(name)!, ["sh", "-c", command]);

  beforeAll(async () => {
    lab = await createLab(2, { ipv6AddressOf: (host) => `2001:db8::${host}` });
    await Promise.all([1, 2].map((n) => lab.agents[n]!.call("replaceAll", stateOf(lab, n))));
    processes.set("host", lab.startClient(1, "host"));
    await processes.get("host")!.call("listen", true);
    await Promise.all(
      TASKS.map(async ([name, host, position, networks]) => {
        const addresses = Object.fromEntries(networks.map((n) => [n, at(n, position)[0]]));
        const task = await lab.startMember(host, name, addresses);
        processes.set(name, task);
        const routes = at(networks.at(-1)!, 250 + host).map(
          (via) => `ip route replace default via ${via}`,
        );
        await lab.runInside(host, task, ["sh", "-c", routes.join(" && ")]);
        const network = isolatedOf(networks);
        await lab.agents[host]!.call("pinMember", {
          networkId: `${network}`,
          address: at(network, position)[0],
          namespace: `/proc/${task.pid}/ns/net`,
        });
      }),
    );
  });

  afterAll(() => lab.close());

  type Target = readonly [name: string, addresses: readonly string[], port: number];
  const own = TASKS.map(([name, , n, networks]): Target => [name, at(isolatedOf(networks), n), 80]);
  const vips = SERVED.map(([name, , n, networks]): Target => [
    name,
    at(isolatedOf(networks), n + 100),
    80,
  ]);

  /** Expects an answer from these targets, in each family and protocol. */
  async function expectAnswers(source: string, targets: readonly Target[]): Promise<void> {
    for (const [name, addresses, port] of targets) {
      for (const address of addresses) {
        for (const protocol of ["tcp", "udp"]) {
          const answer = await processes.get(source)!.call("whoAnswers", protocol, address, port);
          expect(answer, `${source}, ${protocol}, ${address}`).toBe(name);
        }
      }
    }
  }

  /** Sends to the targets, and returns those at which a packet has arrived. */
  async function arrivals(source: string, targets: readonly Target[], from?: string) {
    const mark = crypto.randomUUID();
    const others = targets.filter(([name]) => name !== source);
    for (const [, addresses, port] of others) {
      for (const address of addresses) {
        await processes.get(source)!.call("knock", mark, address, port, from ?? "");
      }
    }
    // These answers come after the earlier packets, and prove that the servers receive.
    await expectAnswers("host", own);
    const names = [...new Set(others.map(([name]) => name))];
    const got = await Promise.all(names.map((name) => processes.get(name)!.call("hasGot", mark)));
    return names.filter((_, index) => got[index]);
  }

  const named = (targets: readonly Target[], ...names: string[]): Target[] =>
    targets.filter(([name]) => names.includes(name));

  describe.for([0, 1])("with bridge-nf-call-iptables=%i", (value) => {
    beforeAll(async () => {
      const settings = ["ip", "ip6"].map((ip) => `net.bridge.bridge-nf-call-${ip}tables=${value}`);
      await Promise.all(lab.hosts.map((host) => host.run(["sysctl", "-e", ...settings])));
    });

    test("a member reaches only those with which it shares another network", async () => {
      await expectAnswers("peer", named(own, "near", "far"));
      expect(await arrivals("peer", own)).toEqual(["near", "far"]);
      expect(await arrivals("preview", [...own, ...vips])).toEqual([]);
      expect(await arrivals("retired", [...own, ...vips])).toEqual([]);
    });

    test("exempt services reach each other, and no others", async () => {
      await expectAnswers("old", named([...own, ...vips], "old-far"));
      expect(await arrivals("old", [...own, ...vips])).toEqual(["old-far"]);
    });

    test("members reach their host and all published ports", async () => {
      for (const [source, gateway] of [
        ["preview", 1],
        ["near", 3],
      ] as const) {
        const hosts = ["10.88.0.1", "2001:db8::1", "10.88.0.2", ...at(gateway, 251)];
        const ports = SERVED.map(([name, , n]): Target => [name, hosts, publishedOf(n)]);
        await expectAnswers(source, [["host", at(1, 251), 80], ...ports]);
      }
    });

    test.for([251, 252])("the host at .%i does not route between members", async (host) => {
      const routes = (verb: string): string =>
        [12, 13]
          .flatMap((n) =>
            at(1, n).map((to, family) => `ip route ${verb} ${to} via ${at(1, host)[family]}`),
          )
          .join(" && ");
      await inside("preview", routes("add"));
      expect(await arrivals("preview", named(own, "near", "far"))).toEqual([]);
      await inside("preview", routes("del"));
    });

    test("a member can send from its own addresses only", async () => {
      const host: Target[] = [["host", ["10.88.0.1"], 80]];
      expect(await arrivals("preview", host, at(4, 11)[0])).toEqual(["host"]);
      for (const [name, other] of [
        ["preview", at(1, 252)[0]],
        ["preview", at(1, 15)[0]],
        ["preview", "203.0.113.7"],
        ["near", "203.0.113.7"],
      ] as const) {
        await inside(name, `ip addr add ${other}/32 dev lo`);
        expect(await arrivals(name, host, other), `${name} as ${other}`).toEqual([]);
        await inside(name, `ip addr del ${other}/32 dev lo`);
      }
    });
  });

  test("a member's MAC address is pinned to its port", async () => {
    const entries = await lab.hosts[0]!.run(["bridge", "fdb", "show", "br", "wgl-4097"]);
    expect(entries).toMatch(/^02:42:0a:14:01:0c dev vp-\d+ sticky .*static/m);
  });

  test("a comparison finds no differences, and restores a removed table", async () => {
    const agent = lab.agents[1]!;
    await agent.call("takeMessages");
    await agent.call("compare");
    expect(await agent.call("takeMessages")).toEqual([]);
    await lab.hosts[0]!.run(["nft", "delete", "table", "bridge", "waggle"]);
    await agent.call("compare");
    expect(await arrivals("preview", own)).toEqual([]);
    await agent.call("close", false);
    expect(await lab.hosts[0]!.run(["nft", "list", "tables"])).toBe("");
  });
});
