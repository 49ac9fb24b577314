import { existsSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { NetworkService } from "../../src/index.ts";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";
import { startWeb, webState } from "../support/web.ts";

// Processes on hosts of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const idle: NetworkService = {
  id: "idle",
  addresses: [{ networkId: "1", virtualIp: "10.20.1.6", names: ["idle"] }],
  ports: [
    { protocol: "tcp", publishedPort: 8081, targetPort: 80, networkId: "1" },
    { protocol: "udp", publishedPort: 8081, targetPort: 80, networkId: "1" },
  ],
};

describe("a service with a task on each of three hosts", { tags: ["hosts"] }, () => {
  const numbers = [1, 2, 3];
  let lab: Lab;
  let tasks: RemoteProcess[];
  /** Processes of the hosts themselves. */
  let clients: RemoteProcess[];

  beforeAll(async () => {
    lab = await createLab(3);
    tasks = await startWeb(lab);
    clients = numbers.map((number) => lab.startClient(number));
    clients.unshift(clients[0]!);
    for (const number of numbers) {
      await lab.agents[number]!.call("apply", { services: { put: [idle] } });
    }
  });

  afterAll(() => lab.close());

  const all = (host: number): string[] => numbers.map((n) => `web.${n} to 10.20.1.25${host}`);

  test.for(numbers)("tasks take turns behind the virtual IP, from host %i", async (host) => {
    for (const client of [tasks[host]!, clients[host]!]) {
      expect(await client.call("askAll", 3, "tcp", "10.20.1.5", 80)).toEqual(all(host));
      expect(await client.call("askAll", 3, "udp", "10.20.1.5", 80)).toEqual(all(host));
    }
  });

  test.for(numbers)("tasks take turns behind the published port of host %i", async (host) => {
    const { address } = lab.hosts[host - 1]!;
    const elsewhere = (host % 3) + 1;
    for (const client of [clients[elsewhere]!, clients[host]!, tasks[host]!]) {
      expect(await client.call("askAll", 3, "tcp", address, 8080)).toEqual(all(host));
      expect(await client.call("askAll", 3, "udp", address, 8080)).toEqual(all(host));
    }
    expect(await clients[host]!.call("askAll", 3, "tcp", "127.0.0.1", 8080)).toEqual(all(host));
  });

  test("members reach each other directly, and are seen as themselves", async () => {
    const answer = await tasks[1]!.call("askAll", 1, "tcp", "10.20.1.13", 80);
    expect(answer).toEqual(["web.3 to 10.20.1.11"]);
  });

  test("a virtual IP answers pings as long as a task is ready", async () => {
    const ping = (address: string): Promise<string> =>
      lab.runInside(1, tasks[1]!, ["busybox", "ping", "-c", "1", "-W", "2", address]);
    expect(await ping("10.20.1.5")).toContain("1 packets received");
    await expect(ping("10.20.1.6")).rejects.toThrow("0 packets received");
  });

  test("without a ready task, connections are refused at once", async () => {
    for (const client of [tasks[1]!, clients[1]!]) {
      await expect(client.call("open", "tcp", "10.20.1.6", 80)).rejects.toThrow("ECONNREFUSED");
      await expect(client.call("askAll", 1, "udp", "10.20.1.6", 80)).rejects.toThrow(
        "ECONNREFUSED",
      );
      const { address } = lab.hosts[1]!;
      await expect(client.call("open", "tcp", address, 8081)).rejects.toThrow("ECONNREFUSED");
      await expect(client.call("askAll", 1, "udp", address, 8081)).rejects.toThrow("ECONNREFUSED");
    }
  });

  test("a published port that another program has stays that program's, and comes once it is free", async () => {
    const port = { protocol: "tcp", publishedPort: 9000, targetPort: 80, networkId: "1" } as const;
    const other = lab.startClient(1);
    await other.call("serve", 9000);
    const services = { put: [{ ...idle, ports: [port] }] };
    await lab.agents[1]!.call("apply", { services });
    expect(await lab.agents[1]!.call("problems")).toEqual([
      "another program of this host uses port 9000/tcp, so service idle is not available there: stop that program or publish another port",
    ]);
    expect(await clients[1]!.call("askAll", 1, "tcp", "127.0.0.1", 9000)).toEqual([
      "another program to 127.0.0.1",
    ]);
    await other.kill();
    await lab.agents[1]!.call("compare");
    expect(await lab.agents[1]!.call("problems")).toEqual([]);
    await expect(clients[1]!.call("open", "tcp", "127.0.0.1", 9000)).rejects.toThrow(
      "ECONNREFUSED",
    );
  });

  test("a connection is redirected to another address of its member", async () => {
    await lab.runInside(3, tasks[3]!, ["ip", "address", "add", "10.20.9.13/32", "dev", "lo"]);
    await tasks[3]!.call("serve", 9001, "10.20.9.13");
    const ask = (): Promise<unknown> => tasks[1]!.call("whoAnswers", "tcp", "10.20.1.13", 9001);
    expect(await ask()).toBe("refused");
    const namespace = `/proc/${tasks[3]!.pid}/ns/net`;
    const member = { networkId: "1", address: "10.20.1.13", namespace };
    await lab.agents[3]!.call("redirectInside", member, "10.20.9.13");
    expect(await ask()).toBe("another program");
    await lab.runInside(3, tasks[3]!, ["nft", "flush", "ruleset"]);
  });

  test.for([0, 1])(
    "replicas see each other through the virtual IP if bridge-nf-call-iptables is 1, not 0: %i",
    async (isOn, { skip }) => {
      const setting = "/proc/sys/net/bridge/bridge-nf-call-iptables";
      if (existsSync(setting)) await lab.hosts[0]!.run(["sh", "-c", `echo ${isOn} >${setting}`]);
      else if (isOn === 1) skip("needs the module br_netfilter");
      const put = webState(lab, 1).members.map((member) => ({ ...member, replica: member.id }));
      await lab.agents[1]!.call("apply", { members: { put } });
      // A replica that gets itself, and the host, still need another source address.
      const [own = "", ...others] = all(1);
      const expected = [
        own,
        ...others.map((line) => (isOn === 1 ? line.replace(".251", ".11") : line)),
      ];
      for (const protocol of ["tcp", "udp"]) {
        expect(await tasks[1]!.call("askAll", 3, protocol, "10.20.1.5", 80)).toEqual(expected);
        expect(await clients[1]!.call("askAll", 3, protocol, "10.20.1.5", 80)).toEqual(all(1));
      }
    },
  );

  test("only siblings see the virtual IP of a caller, on whichever address it calls them", async ({
    skip,
  }) => {
    const setting = "/proc/sys/net/bridge/bridge-nf-call-iptables";
    if (!existsSync(setting)) skip("needs the module br_netfilter");
    const services = numbers.map((n) => ({
      id: `kv${n}`,
      addresses: [{ networkId: "1", virtualIp: `10.20.1.2${n}`, names: [] }],
      ports: [],
      siblingGroup: n === 3 ? 7 : 2 ** 31,
      callsFromVirtualIp: n === 1,
    }));
    for (const number of numbers) {
      await lab.hosts[number - 1]!.run(["sh", "-c", `echo 1 >${setting}`]);
      const put = webState(lab, number)
        .members.slice(0, 3)
        .map((member, at) => ({ ...member, replica: "1", serviceId: `kv${at + 1}` }));
      await lab.agents[number]!.call("apply", { members: { put }, services: { put: services } });
    }
    const ask = (from: number, to: string) => tasks[from]!.call("askAll", 1, "tcp", to, 80);
    expect(await ask(1, "10.20.1.22")).toEqual(["web.2 to 10.20.1.21"]);
    expect(await ask(1, "10.20.1.12")).toEqual(["web.2 to 10.20.1.21"]);
    expect(await ask(1, "10.20.1.23")).toEqual(["web.3 to 10.20.1.11"]);
    expect(await ask(2, "10.20.1.21")).toEqual(["web.1 to 10.20.1.12"]);
  });

  test("nothing differs from what should be", async () => {
    for (const number of numbers) {
      await lab.agents[number]!.call("takeMessages");
      await lab.agents[number]!.call("compare");
      expect(await lab.agents[number]!.call("takeMessages")).toEqual([]);
    }
  });
});
