import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Member, NetworkService } from "../../src/index.ts";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";
import { startWeb, webState } from "../support/web.ts";

// Processes on hosts of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

/** Without a virtual IP, in an internal network. */
const db: NetworkService = {
  id: "db",
  addresses: [{ networkId: "2", names: ["db"] }],
  ports: [],
};

function member(id: string, networkIds: readonly string[], more: Partial<Member> = {}): Member {
  const addresses = networkIds.map((networkId) => ({
    networkId,
    address: `10.20.${networkId}.${id === "db" ? 31 : 32}`,
  }));
  return { id, host: undefined, addresses, names: [id], ready: true, ...more };
}

describe("two networks, one of them internal", { tags: ["hosts"] }, () => {
  let lab: Lab;
  let tasks: RemoteProcess[];
  let outside: RemoteProcess;
  let database: RemoteProcess;
  let between: RemoteProcess;

  beforeAll(async () => {
    // The only other name server there is: a process on the second host.
    lab = await createLab(2, { resolvers: ["10.88.0.2:5300"] });
    tasks = await startWeb(lab);
    outside = lab.startClient(2);
    await outside.call("serveNames", 5300);
    await lab.agents[1]!.call("apply", {
      networks: { put: [lab.networkOn(1, 2, { internal: true })] },
      services: { put: [db] },
      members: {
        put: [
          ...lab.otherHosts(1, [1, 2]),
          member("db", ["2"], { serviceId: "db" }),
          member("between", ["1", "2"]),
        ],
      },
    });
    database = await lab.startMember(1, "db", { 2: "10.20.2.31" });
    between = await lab.startMember(1, "between", { 2: "10.20.2.32", 1: "10.20.1.32" });
  });

  afterAll(() => lab.close());

  const ask = (from: RemoteProcess, name: string, type = "A", server = "10.20.1.251"): unknown =>
    from.call("resolve", [server], name, type);

  test("a service's name is its virtual IP, tasks.NAME its tasks, and each task has its own", async () => {
    expect(await ask(tasks[1]!, "web")).toEqual(["10.20.1.5"]);
    expect(await ask(tasks[1]!, "WWW")).toEqual(["10.20.1.5"]);
    const answers = await Promise.all([1, 2].map(() => ask(tasks[1]!, "tasks.web")));
    expect(answers.map((each) => (each as string[])[0]).sort()).toEqual([
      "10.20.1.11",
      "10.20.1.12",
    ]);
    expect(await ask(tasks[1]!, "web.2.task")).toEqual(["10.20.1.12"]);
    expect(await ask(tasks[1]!, "12.1.20.10.in-addr.arpa", "PTR")).toEqual(["web.2.task"]);
  });

  test("a known name has no error for other types", async () => {
    await expect(ask(tasks[1]!, "web", "AAAA")).rejects.toThrow("ENODATA");
  });

  test("other names are asked for outside, but not by members without a way out", async () => {
    expect(await ask(tasks[1]!, "example.test")).toEqual(["192.0.2.80"]);
    expect(await ask(between, "example.test")).toEqual(["192.0.2.80"]);
    await expect(ask(database, "example.test", "A", "10.20.2.251")).rejects.toThrow("ENOTFOUND");
  });

  test("members see the names of their own networks only", async () => {
    expect(await ask(between, "db")).toEqual(["10.20.2.31"]);
    expect(await ask(between, "web")).toEqual(["10.20.1.5"]);
    // Nobody here knows it, so the other name server is asked.
    expect(await ask(tasks[1]!, "db")).toEqual(["192.0.2.80"]);
    await expect(ask(database, "web", "A", "10.20.2.251")).rejects.toThrow("ENOTFOUND");
  });

  test("a member's own DNS servers replace those of the host", async () => {
    const askWith = async (...resolvers: string[]): Promise<unknown> => {
      const put = [member("between", ["1", "2"], { resolvers })];
      await lab.agents[1]!.call("apply", { members: { put } });
      return ask(between, "example.test");
    };
    await expect(askWith("10.88.0.2")).rejects.toThrow("ESERVFAIL");
    await outside.call("serveNames", 53);
    expect(await askWith("10.88.0.1", "10.88.0.2")).toEqual(["192.0.2.80"]);
  });

  test("another host answers while the own process is away", async () => {
    const { dnsServers } = (await lab.agents[1]!.call("bridgeOf", "1")) as { dnsServers: string[] };
    expect(dnsServers).toEqual(["10.20.1.251", "10.20.1.252"]);
    await lab.agents[1]!.kill();
    expect(await tasks[1]!.call("resolve", dnsServers, "web", "A")).toEqual(["10.20.1.5"]);
    await lab.startAgent(1);
    // It knows nothing yet.
    expect(await tasks[1]!.call("resolve", dnsServers, "web", "A")).toEqual(["10.20.1.5"]);
  });

  test("a stand-in answers while the own process is away, and ends when it is back", async () => {
    const host = lab.hosts[1]!;
    const file = join(host.directory, "names.json");
    const state = webState(lab, 2);
    const askAll = (): Promise<unknown[]> =>
      Promise.all(["web", "example.test"].map((name) => ask(tasks[2]!, name, "A", "10.20.1.252")));
    const servers = async (): Promise<number> =>
      (await host.run(["ss", "-Hlun", "src", "127.0.0.1"])).split("\n").length - 1;
    const restart = async (): Promise<void> => {
      await lab.agents[2]!.kill();
      await lab.startAgent(2, file);
    };
    await restart();
    await lab.agents[2]!.call("replaceAll", state);
    await expect.poll(() => existsSync(file), { timeout: 30_000 }).toBe(true);
    await lab.agents[2]!.kill();
    // The first query waits for its start.
    expect(await askAll()).toEqual([["10.20.1.5"], ["192.0.2.80"]]);
    await restart();
    expect(await askAll()).toEqual([["10.20.1.5"], ["192.0.2.80"]]);
    await lab.agents[2]!.call("replaceAll", { ...state, services: [] });
    expect(await askAll()).toEqual([["192.0.2.80"], ["192.0.2.80"]]);
    await expect.poll(servers, { timeout: 30_000 }).toBe(1);
    await lab.agents[2]!.call("replaceAll", state);
    await lab.agents[2]!.call("close", true);
    expect(await askAll()).toEqual([["10.20.1.5"], ["192.0.2.80"]]);
    await restart();
    await lab.agents[2]!.call("close", false);
    await expect.poll(servers, { timeout: 30_000 }).toBe(0);
  });

  test("an internal network has no way out or in, and networks do not reach each other", async () => {
    const reach = (from: RemoteProcess, address: string, port = 80): unknown =>
      from.call("open", "tcp", address, port);
    await outside.call("serve", 9000);
    expect(await reach(between, "10.20.2.31")).toBeGreaterThan(0);
    expect(await reach(tasks[1]!, "10.88.0.2", 9000)).toBeGreaterThan(0);
    const refused = [
      reach(database, "10.88.0.2", 9000),
      reach(tasks[1]!, "10.20.2.31"),
      reach(database, "10.20.1.11"),
    ];
    for (const result of await Promise.allSettled(refused)) expect(result.status).toBe("rejected");
  });
});
