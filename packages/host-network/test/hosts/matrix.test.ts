import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Member, NetworkService, NetworkState } from "../../src/index.ts";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

/**
 * Tasks on host 1: in network 1, in network 2, and in the internal network 3. Then a program of
 * host 1, and a machine that routes the networks through host 1.
 */
const SOURCES = ["same", "other", "internal", "host", "machine"] as const;
type Source = (typeof SOURCES)[number];

const HOST = ["10.88.0.1", "2001:db8::1"] as const;
const MACHINE = ["10.88.0.3", "2001:db8::3"] as const;
const at = (network: number, position: number): readonly [string, string] => [
  `10.20.${network}.${position}`,
  `fd00:${network}::${position.toString(16)}`,
];

/** On port 80 of each host, a program listens at all addresses. */
const PROGRAM = 80;
const PUBLISHED = 8080;
const PUBLISHED_UNREADY = 8081;
/** Rules like Docker's translate it, at all addresses of host 1. */
const TRANSLATED = 8082;
/** Published, but another program has it at one address in each family. */
const SHARED = 8083;
const SHARED_AT = ["10.88.0.101", "2001:db8::101"] as const;

const OUTSIDE: readonly Source[] = ["same", "other", "host", "machine"];

/** A destination, who answers there, and for which sources. All others are refused. */
type Row = readonly [string, readonly [string, string], number, string?, (readonly Source[])?];

const ROWS: readonly Row[] = [
  ["a virtual IP", at(1, 5), PROGRAM, "web", ["same", "host"]],
  ["a virtual IP of the internal network", at(3, 5), PROGRAM, "db", ["internal", "host"]],
  ["a virtual IP, at a published port that its task lacks", at(3, 5), PUBLISHED],
  ["a virtual IP, at a translated port that its task lacks", at(1, 5), TRANSLATED],
  ...[1, 3].flatMap((network) =>
    [PROGRAM, PUBLISHED, PUBLISHED_UNREADY, TRANSLATED].map((port): Row => [
      `a virtual IP of network ${network} without a ready task, at port ${port}`,
      at(network, 6),
      port,
    ]),
  ),
  ["a task on the other host", at(1, 12), PROGRAM, "web", ["same", "host"]],
  ["a task that is not ready", at(1, 11), PROGRAM, "same", ["same", "host"]],
  ["a task of the internal network", at(3, 12), PROGRAM, "db", ["internal", "host"]],
  ["the gateway, at a program's port", at(1, 251), PROGRAM, "host", ["same", "host"]],
  ["the gateway, at a published port", at(1, 251), PUBLISHED, "web", ["same", "host"]],
  ["the gateway, at a published port without a ready task", at(1, 251), PUBLISHED_UNREADY],
  ["the internal gateway, at a program's port", at(3, 251), PROGRAM, "host", ["host"]],
  ["the internal gateway, at a published port", at(3, 251), PUBLISHED, "web", ["host"]],
  ["the other host's gateway", at(1, 252), PROGRAM, "other host", ["same", "host"]],
  ["the other host's internal gateway", at(3, 252), PROGRAM],
  ["a program of the host", HOST, 9000, "another program", OUTSIDE],
  ["a published port", HOST, PUBLISHED, "web", OUTSIDE],
  ["a published port without a ready task", HOST, PUBLISHED_UNREADY],
  ["a translated port", HOST, TRANSLATED, "other host", OUTSIDE],
  ["a shared port, at the other program's address", SHARED_AT, SHARED, "another program", OUTSIDE],
  ["a shared port, at another address", HOST, SHARED, "web", OUTSIDE],
  ["a program of another machine", MACHINE, PROGRAM, "machine", OUTSIDE],
];

function service(id: string, networks: number[], vip: number, ports: number[]): NetworkService {
  return {
    id,
    addresses: networks.map((n) => ({ networkId: `${n}`, virtualIp: at(n, vip)[0], names: [id] })),
    ports: ports.flatMap((publishedPort) =>
      (["tcp", "udp"] as const).map((protocol) => ({
        protocol,
        publishedPort,
        targetPort: PROGRAM,
        networkId: "1",
      })),
    ),
  };
}

/** Name, host, network, position in it, and service. Those of `idle` are not ready. */
const TASKS = [
  ["same", 1, 1, 11, "idle"],
  ["other", 1, 2, 11, "none"],
  ["internal", 1, 3, 11, "idle"],
  ["without IPv6", 1, 4, 11, "none"],
  ["web", 2, 1, 12, "web"],
  ["db", 2, 3, 12, "db"],
] as const;

function stateOf(lab: Lab, self: number): NetworkState {
  const underlayOf = (host: number) => (host === self ? undefined : `2001:db8::${host}`);
  const tasks = TASKS.map(([id, host, network, position, serviceId]): Member => {
    const addresses = [{ networkId: `${network}`, address: at(network, position)[0] }];
    const ready = serviceId !== "idle";
    return { id, host: underlayOf(host), addresses, names: [], serviceId, ready };
  });
  const [otherHost] = lab.otherHosts(self, [1, 2, 3, 4]);
  return {
    networks: [1, 2, 3, 4].map((id) =>
      lab.networkOn(self, id, {
        internal: id > 2,
        ...(id < 4 && { ipv6Subnet: `fd00:${id}::/64` }),
      }),
    ),
    members: [...tasks, { ...otherHost!, host: underlayOf(3 - self) }],
    services: [
      service("web", [1], 5, [PUBLISHED, SHARED]),
      service("db", [3], 5, []),
      service("idle", [1, 3], 6, [PUBLISHED_UNREADY]),
    ],
  };
}

const translation = (family: string, to: string): string => {
  const rule = `fib daddr type local meta l4proto { tcp, udp } th dport ${TRANSLATED} dnat to ${to}:${PROGRAM}`;
  return `table ${family} engine {
    chain prerouting { type nat hook prerouting priority -100; ${rule}; }
    chain output { type nat hook output priority -100; ${rule}; }
    chain postrouting { type nat hook postrouting priority 100; meta l4proto { tcp, udp } ct original proto-dst ${TRANSLATED} masquerade; }
  }\n`;
};

describe("who reaches what", { tags: ["hosts", "nft", "ss"] }, () => {
  let lab: Lab;
  const processes = new Map<string, RemoteProcess>();
  /**
   * The kernel sends only one error per second to an address, which would be a silent refusal of
   * UDP.
   */
  const unlimited = ["sysctl", "net.ipv4.icmp_ratemask=0", "net.ipv6.icmp.ratemask="];

  beforeAll(async () => {
    lab = await createLab(3, { ipv6AddressOf: (host) => `2001:db8::${host}` });
    const [first, , machine] = lab.hosts;
    const batch = (...lines: string[]) => ({ input: `${lines.join("\n")}\n` });
    await first!.run(
      ["ip", "-batch", "-"],
      batch(
        `addr add ${SHARED_AT[0]}/24 dev eth0`,
        `addr add ${SHARED_AT[1]}/64 dev eth0 nodad preferred_lft 0`,
      ),
    );
    await first!.run(["sysctl", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1"]);
    await first!.run(["nft", "-f", "-"], {
      input: translation("ip", "10.88.0.2") + translation("ip6", "[2001:db8::2]"),
    });
    await machine!.run(
      ["ip", "-batch", "-"],
      batch(`route add 10.20.0.0/16 via ${HOST[0]}`, `route add fd00::/16 via ${HOST[1]}`),
    );
    await Promise.all(
      ["host", "other host", "machine"].map(async (name, index) => {
        processes.set(name, lab.startClient(index + 1, name));
        await processes.get(name)!.call("listen", true);
        await lab.hosts[index]!.run(unlimited);
      }),
    );
    for (const address of [...SHARED_AT, "127.0.0.53"]) {
      await processes.get("host")!.call("serve", SHARED, address);
    }
    for (const address of HOST) await processes.get("host")!.call("serve", 9000, address);
    await Promise.all([1, 2].map((n) => lab.agents[n]!.call("replaceAll", stateOf(lab, n))));
    await Promise.all(
      TASKS.map(async ([name, host, network, position]) => {
        const task = await lab.startMember(host, name, { [network]: at(network, position)[0] });
        processes.set(name, task);
        await lab.runInside(host, task, unlimited);
      }),
    );
  });

  afterAll(() => lab.close());

  const ask = (source: string, ...destination: [string, string, number]): Promise<unknown> =>
    processes.get(source)!.call("whoAnswers", ...destination);

  test.concurrent.for(ROWS)("%s", async ([, addresses, port, server, sources = []]) => {
    const cells = SOURCES.flatMap((source) =>
      addresses.flatMap((address) =>
        ["tcp", "udp"].map(async (protocol) => {
          const answer = await ask(source, protocol, address, port);
          const expected = sources.includes(source) ? server : "refused";
          return answer === expected
            ? []
            : [`${source}, ${protocol}, ${address}: ${String(answer)}`];
        }),
      ),
    );
    expect((await Promise.all(cells)).flat()).toEqual([]);
  });

  test("a task of an internal network reaches the DNS server of each host", async () => {
    for (const server of [at(3, 251)[0], at(3, 252)[0]]) {
      expect(await processes.get("internal")!.call("resolve", [server], "db", "A")).toEqual([
        "10.20.3.5",
      ]);
    }
  });

  test("a task of an internal network does not reach its host at a link-local address", async () => {
    const task = processes.get("internal")!;
    const [, device] = /(in-vp-\d+)/.exec(await lab.runInside(1, task, ["ip", "link"]))!;
    await expect
      .poll(() => ask("internal", "tcp", `fe80::1%${device}`, PROGRAM), { timeout: 20_000 })
      .toBe("refused");
    expect(await lab.hosts[0]!.run("ip -6 addr show dev wgl-4100".split(" "))).toBe("");
  });

  test("a program keeps its loopback address of a published port", async () => {
    for (const protocol of ["tcp", "udp"]) {
      expect(await ask("host", protocol, "127.0.0.53", SHARED)).toBe("another program");
      expect(await ask("host", protocol, "127.0.0.1", SHARED)).toBe("web");
    }
    expect(await lab.agents[1]!.call("problems")).toEqual([
      expect.stringContaining(
        "port 8083/tcp at 10.88.0.101 and 127.0.0.53 and 2001:db8::101, so service web",
      ),
      expect.stringContaining(
        "port 8083/udp at 10.88.0.101 and 127.0.0.53 and 2001:db8::101, so service web",
      ),
    ]);
  });

  test("a comparison finds no differences", async () => {
    await lab.agents[1]!.call("takeMessages");
    await lab.agents[1]!.call("compare");
    expect(await lab.agents[1]!.call("takeMessages")).toEqual([]);
  });
});
