import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { Lab } from "../support/lab.ts";
import { createLab } from "../support/lab.ts";
import type { RemoteProcess } from "../support/remote-calls.ts";
import { startWeb, webState } from "../support/web.ts";

// Processes on hosts of their own take their time on a busy machine.
vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const vip = "10.20.1.5";

describe("when members and hosts are lost", { tags: ["hosts"] }, () => {
  let lab: Lab;
  let tasks: RemoteProcess[];
  let client: RemoteProcess;

  beforeAll(async () => {
    lab = await createLab(3);
    tasks = await startWeb(lab);
    client = lab.startClient(1);
  });

  afterAll(() => lab.close());

  /** Opens connections until one leads to that task. */
  async function openTo(from: RemoteProcess, protocol: string, task: number): Promise<unknown> {
    for (let attempt = 0; attempt < 10; attempt += 1) {
      const connection = await from.call("open", protocol, vip, 80);
      const answer = await from.call("ask", connection);
      if (String(answer).startsWith(`web.${task} `)) return connection;
    }
    throw new Error(`no connection leads to task ${task}`);
  }

  test("no program starts for a task to which the host has sent no connection", async () => {
    const [, second] = webState(lab, 1).members;
    const apply = (members: object) => lab.agents[1]!.call("apply", { members });
    await lab.agents[1]!.call("takePrograms");
    await apply({ put: [{ ...second, ready: false }] });
    await apply({ remove: ["web.2"] });
    await apply({ put: [second] });
    expect(await lab.agents[1]!.call("takePrograms")).toEqual([]);
  });

  test("datagrams leave a task after another program has emptied the set of used members", async () => {
    const connection = await openTo(tasks[1]!, "udp", 2);
    const [, second] = webState(lab, 1).members;
    await lab.hosts[0]!.run("nft flush set ip waggle used".split(" "));
    await lab.agents[1]!.call("compare");
    await lab.agents[1]!.call("apply", { members: { put: [{ ...second, ready: false }] } });
    expect(await tasks[1]!.call("ask", connection)).toMatch(/^web.[13] /);
    await lab.agents[1]!.call("apply", { members: { put: [second] } });
  });

  test("a task that is no longer ready keeps its connections and gets no new ones", async () => {
    const connection = await openTo(tasks[1]!, "tcp", 2);
    const [, second] = webState(lab, 1).members;
    const change = { members: { put: [{ ...second, ready: false }] } };
    const lookUp = (): Promise<string> =>
      lab.runInside(1, tasks[1]!, "busybox nslookup -type=a tasks.web. 10.20.1.251".split(" "));
    expect(await lookUp()).toContain("10.20.1.12");
    await lab.agents[1]!.call("apply", change);
    expect(await lookUp()).not.toContain("10.20.1.12");
    expect(await tasks[1]!.call("ask", connection)).toBe("web.2 to 10.20.1.251");
    expect(await tasks[1]!.call("askAll", 4, "tcp", vip, 80)).toEqual(
      ["web.1", "web.1", "web.3", "web.3"].map((name) => `${name} to 10.20.1.251`),
    );
    await lab.agents[1]!.call("apply", { members: { put: [second] } });
  });

  test("datagrams from one port go on to another task once theirs is removed", async () => {
    const connection = await openTo(tasks[1]!, "udp", 2);
    const [, second] = webState(lab, 1).members;
    // The quick way to delete it depends on this mark.
    const marked = "conntrack -L --mark 0x20000000/0x20000000 --reply-src 10.20.1.12";
    expect(await lab.hosts[0]!.run(marked.split(" "))).toMatch(/^(udp .*\n?)+$/);
    await lab.agents[1]!.call("apply", { members: { remove: ["web.2"] } });
    expect(await tasks[1]!.call("ask", connection)).toMatch(/^web.[13] /);
    await lab.agents[1]!.call("apply", { members: { put: [second] } });
  });

  test("a client that uses the port of a reset connection again does not reach the removed task", async () => {
    const [first, second, third] = webState(lab, 1).members;
    const apply = (members: object) => lab.agents[1]!.call("apply", { members });
    const ask = () => client.call("askUntilReset", 20_000, vip, 80);
    await apply({ put: [first, third].map((member) => ({ ...member, ready: false })) });
    expect(await ask()).toMatch(/^web.2 /);
    await apply({ put: [first, third], remove: ["web.2"] });
    expect(await ask()).toMatch(/^web.[13] /);
    await apply({ put: [second] });
  });

  test.for(["member", "host"])(
    "datagrams of a %s move away from a task that is no longer ready, and its answers still arrive",
    async (kind) => {
      const from = kind === "member" ? tasks[1]! : client;
      const [first, second, third] = webState(lab, 1).members;
      const put = (...members: unknown[]) =>
        lab.agents[1]!.call("apply", { members: { put: members } });
      const [moving, staying] = [await openTo(from, "udp", 2), await openTo(from, "udp", 1)];
      await put({ ...third, ready: false });
      await from.call("askForLater", moving);
      await put({ ...second, ready: false });
      expect(await from.call("ask", moving)).toMatch(/^web.1 /);
      await put(third);
      // Other flows keep their task.
      for (let at = 0; at < 2; at += 1) expect(await from.call("ask", staying)).toMatch(/^web.1 /);
      await from.call("askForLater", moving);
      await put({ ...first, ready: false });
      expect(await from.call("ask", moving)).toMatch(/^web.3 /);
      for (const task of [2, 1]) {
        await tasks[task]!.call("answerNow");
        await expect.poll(() => from.call("lateAnswers")).toContain(`late web.${task}`);
      }
      await put(first, second);
    },
  );

  test("clients of a host that vanished are reset, and others take over until it is back", async () => {
    const { address } = lab.hosts[2]!;
    const open = async (from: RemoteProcess): Promise<[RemoteProcess, unknown]> => [
      from,
      await openTo(from, "tcp", 3),
    ];
    const connections = await Promise.all([tasks[1]!, client].map(open));
    const [direct, datagrams] = await Promise.all([
      tasks[1]!.call("open", "tcp", "10.20.1.13", 80),
      openTo(tasks[1]!, "udp", 3),
    ]);
    await lab.hosts[2]!.cutOff();
    await lab.agents[1]!.call("hostLost", address);
    // They only wait, and send nothing.
    for (const [from, connection] of [...connections, [tasks[1]!, direct] as const]) {
      await expect.poll(() => from.call("isClosed", connection)).toBe(true);
    }
    expect(await tasks[1]!.call("ask", datagrams)).toMatch(/^web.[12] /);
    const two = ["web.1 to 10.20.1.251", "web.2 to 10.20.1.251"];
    expect(await tasks[1]!.call("askAll", 2, "tcp", vip, 80)).toEqual(two);

    await lab.hosts[2]!.reconnect();
    await lab.agents[1]!.call("hostReturned", address);
    expect(await tasks[1]!.call("askAll", 3, "tcp", vip, 80)).toEqual([
      ...two,
      "web.3 to 10.20.1.251",
    ]);
  });

  test("only hosts of a network can send frames into it", async () => {
    const state = webState(lab, 2);
    const first = state.members.filter(({ host }) => host === lab.hosts[0]!.address);
    const ids = first.map(({ id }) => id);
    await lab.agents[2]!.call("apply", { members: { remove: ids } });
    const hello = tasks[1]!.call("open", "udp", "10.20.1.12", 80);
    await expect(
      hello.then((connection) => tasks[1]!.call("ask", connection, 500)),
    ).rejects.toThrow("abort");
    await lab.agents[2]!.call("apply", { members: { put: first } });
    expect(await tasks[1]!.call("askAll", 1, "udp", "10.20.1.12", 80)).toEqual([
      "web.2 to 10.20.1.11",
    ]);
  });
});
