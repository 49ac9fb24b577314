import { execFileSync } from "node:child_process";
import { existsSync, globSync, readlinkSync, realpathSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import type { RelayChange, RelayOptions } from "../src/index.ts";
import { LISTENERS_MAX, PEERS_MAX } from "../src/limits.ts";
import {
  answers,
  credentialsOf,
  dial,
  echoing,
  exchange,
  HOST,
  markedCommand,
  named,
  openRelay,
  pidsOf,
  say,
  serve,
  temporaryDirectory,
  UDP,
  WEB,
} from "./support.ts";

async function echoRelay(more: Partial<RelayOptions> = {}) {
  const directory = temporaryDirectory();
  const options = { directory, command: markedCommand(directory), ...more };
  const relay = await openRelay(options);
  const state = { listeners: [WEB], targets: [await echoing()], peers: [] };
  await relay.replaceAll(state);
  return { relay, options, state, port: relay.portOf("web")!, pids: () => pidsOf(directory) };
}

test("no process runs until there is something to relay", async () => {
  const relay = await openRelay();
  const remote = { ...(await named("a")), address: undefined, peer: "p" };
  await relay.setCredentials(credentialsOf("me"));
  await relay.replaceAll({ listeners: [], targets: [remote], peers: [{ id: "p" }] });
  expect(await relay.stats()).toMatchObject({ processes: 0 });
  await relay.apply({ listeners: { put: [WEB] } });
  expect(await relay.stats()).toMatchObject({ processes: 1 });
});

test.each([
  ["a short path", "r"],
  ["a path that is too long for a socket", "r".repeat(120)],
])("traffic continues without a controller, and the next takes over (%s)", async (_, name) => {
  const directory = join(temporaryDirectory(), name);
  const { relay, options, state, port } = await echoRelay({ directory });
  const client = await dial(port);
  await relay.close({ keep: true });
  expect(await say(client, "one")).toBe("one");
  expect(await answers(port, 1)).toEqual(["?"]);

  const next = await openRelay(options);
  expect(next.portOf("web")).toBe(port);
  await next.replaceAll({ ...state, targets: [await named("new")] });
  expect(await say(client, "two")).toBe("two");
  expect(await answers(port, 2)).toEqual(["new", "new"]);
});

test("a killed relay is started again with the same ports", async () => {
  const { relay, port, pids } = await echoRelay({ peerAddress: { host: HOST, port: 0 } });
  await relay.setCredentials(credentialsOf("me"));
  const { peerPort } = relay;
  const seen: (number | undefined)[] = [];
  relay.subscribe(() => seen.push(relay.portOf("web")));
  process.kill(pids()[0]!, "SIGKILL");
  await expect.poll(() => seen.at(-1)).toBe(port);
  expect(seen).toContain(undefined);
  expect(relay.peerPort).toBe(peerPort);
  expect(await answers(port, 1)).toEqual(["?"]);
});

test("a relay of another version is replaced, and ends with its last connection", async () => {
  const { relay, options, state, port, pids } = await echoRelay({ version: "1" });
  const [old] = pids();
  const client = await dial(port);
  await say(client, "one");
  await relay.close({ keep: true });

  const next = await openRelay({ ...options, version: "2" });
  await next.replaceAll({ ...state, targets: [await named("new")] });
  expect(await answers(port, 2)).toEqual(["new", "new"]);
  expect(await say(client, "two")).toBe("two");
  client.end();
  await expect.poll(pids).not.toContain(old);
  expect(await next.stats()).toMatchObject({ processes: 1, connectionsTotal: 2 });
});

test("a relay is replaced within a pause of its ports, which stay known", async () => {
  const peerAddress = { host: HOST, port: 0 };
  const { relay, options, state, port } = await echoRelay({ version: "1", peerAddress });
  await relay.setCredentials(credentialsOf("me"));
  const ports = [port, relay.peerPort];
  await relay.close({ keep: true });

  const steps: unknown[] = [];
  const pauseConnections = async (paused: readonly number[]) => {
    steps.push(paused, ...(await answers(port, 1)));
    return async () => steps.push(...(await answers(port, 1)));
  };
  const next = await openRelay({ ...options, version: "2", pauseConnections });
  const seen = new Set<string>();
  next.subscribe(() => seen.add([next.portOf("web"), next.peerPort].join()));
  await next.setCredentials(credentialsOf("me"));
  await next.replaceAll({ ...state, targets: [await named("new")] });
  expect(steps).toEqual([ports, "?", "new"]);
  expect([...seen]).toEqual([ports.join()]);
});

test("a relay is replaced when its Node has another release, also if the pause fails", async () => {
  const { relay, options, state, port, pids } = await echoRelay();
  const [old] = pids();
  await relay.close({ keep: true });
  vi.stubGlobal("process", Object.create(process, { version: { value: "v99.0.0" } }));
  const opened = openRelay({ ...options, pauseConnections: () => Promise.reject(new Error("no")) });
  vi.unstubAllGlobals();
  await (await opened).replaceAll(state);
  expect(await answers(port, 1)).toEqual(["?"]);
  await expect.poll(pids).not.toContain(old);
});

test("all processes end with close, or when the directory is deleted", async () => {
  const two = { processesMin: 2, processesMax: 2 };
  const [closed, deleted] = [await echoRelay(two), await echoRelay(two)];
  for (const { pids } of [closed, deleted]) await expect.poll(pids).toHaveLength(2);
  await closed.relay.close({ keep: false });
  await expect(closed.relay.apply({})).rejects.toMatchObject({ code: "closed" });
  await deleted.relay.close({ keep: true });
  rmSync(deleted.options.directory, { recursive: true });
  for (const { pids } of [closed, deleted]) await expect.poll(pids).toEqual([]);
});

test("an idle relay keeps one process", async () => {
  const other = await serve(() => undefined);
  const { relay, pids } = await echoRelay({ processesMax: 2 });
  // The relay looks at its load as often as it tries a taken port.
  await relay.apply({ listeners: { put: [{ ...WEB, id: "taken", port: other.port }] } });
  other.close();
  await expect.poll(() => relay.problems).toEqual([]);
  expect(pids()).toHaveLength(1);
});

test("a relay can end with its controller", async () => {
  const { relay, pids } = await echoRelay({ endsWithController: true });
  await relay.close({ keep: true });
  await expect.poll(pids).toEqual([]);
});

test("each process serves the ports, and follows changes", async () => {
  const { relay, port, pids } = await echoRelay({ processesMin: 2, processesMax: 2 });
  await expect.poll(async () => (await relay.stats()).processes).toBe(2);
  await relay.apply({ targets: { put: [await named("a")], remove: ["echo"] } });
  for (const frozen of pids()) {
    process.kill(frozen, "SIGSTOP");
    const texts = await answers(port, 3).finally(() => process.kill(frozen, "SIGCONT"));
    expect(texts).toEqual(["a", "a", "a"]);
  }
  expect(await relay.stats()).toMatchObject({ connectionsTotal: 6 });
  await relay.apply({ listeners: { put: [{ ...WEB, id: "next", port }], remove: ["web"] } });
  expect([relay.portOf("web"), relay.portOf("next")]).toEqual([undefined, port]);
  await relay.apply({ listeners: { remove: ["next"] } });
  await expect(exchange(port)).rejects.toThrow(/ECONNREFUSED/);
});

test("a further process keeps the backlog", { tags: ["ss"] }, async () => {
  const backlogOf = (port: number): string | undefined =>
    execFileSync("ss", ["-Hltn", `src ${HOST}:${port}`], { encoding: "utf8" }).split(/ +/)[2];
  const [one, two] = [await echoRelay(), await echoRelay({ processesMin: 2, processesMax: 2 })];
  await expect.poll(async () => (await two.relay.stats()).processes).toBe(2);
  expect(Number(backlogOf(one.port))).toBeGreaterThan(0);
  expect(backlogOf(two.port)).toBe(backlogOf(one.port));
});

test("a taken port is reported once, and opened when it is free", async () => {
  const other = await serve(() => undefined);
  const warnings: string[] = [];
  const logger = { info: () => undefined, warn: (text: string) => void warnings.push(text) };
  const relay = await openRelay({ logger });
  const listeners = [{ ...WEB, port: other.port }];
  await relay.replaceAll({ listeners, targets: [await named("a")], peers: [] });
  const message = `cannot open port ${other.port}/tcp on ${HOST}: another program uses it. Stop that program, or use another port`;
  expect(relay.problems).toEqual([{ listenerId: "web", code: "EADDRINUSE", message }]);
  other.close();
  await expect.poll(() => relay.problems).toEqual([]);
  expect(await answers(other.port, 1)).toEqual(["a"]);
  expect(warnings).toEqual([message]);
});

test("a relay that cannot start is an error that names its log", async () => {
  const relay = await openRelay({ command: ["sh", "-c", "exit 3"] });
  await expect(relay.apply({ listeners: { put: [WEB] } })).rejects.toMatchObject({
    code: "unavailable",
    message: expect.stringMatching(/did not start: .*relay\.log/) as string,
  });
});

test("invalid changes are refused as a whole", async () => {
  const relay = await openRelay();
  const many = Array.from({ length: LISTENERS_MAX + 1 }, (_, at) => ({ ...WEB, id: `l${at}` }));
  const bare = { id: "t", protocol: "tcp", pool: "web", ready: true } as const;
  const cases: [RelayChange, string][] = [
    [{ listeners: { put: [WEB, { ...WEB, port: 70_000 }] } }, "listener web: port must be"],
    [{ listeners: { put: [{ ...WEB, host: "localhost" }] } }, "must be an IP address"],
    [{ listeners: { put: [{ ...UDP, proxyProtocol: 2 }] } }, "the PROXY protocol needs TCP"],
    [{ listeners: { put: many } }, "at most 10000 listeners"],
    [{ listeners: { put: [WEB] }, targets: { put: [bare] } }, "either an address or a peer"],
    [{ peers: { put: [{ id: "" }] } }, "the id of a peer"],
  ];
  for (const [change, text] of cases) await expect(relay.apply(change)).rejects.toThrow(text);
  const mismatched = { ...credentialsOf("a"), key: credentialsOf("b").key };
  await expect(relay.setCredentials(mismatched)).rejects.toThrow("they do not match");
  await relay.apply({});
  expect(await relay.stats()).toMatchObject({ processes: 0 });
});

test("with `partial`, invalid items and those beyond a limit do not block the others", async () => {
  const relay = await openRelay({ partial: true });
  const listeners = { put: [{ ...UDP, port: 70_000 }, WEB] };
  await expect(relay.apply({ listeners })).rejects.toThrow("listener udp: port must be");
  const put = Array.from({ length: PEERS_MAX + 1 }, (_, at) => ({ id: `p${at}` }));
  const change = { peers: { put }, targets: { put: [await named("a")] } };
  await expect(relay.apply(change)).rejects.toThrow("at most 20000 peers");
  expect(await answers(relay.portOf("web")!, 1)).toEqual(["a"]);
  await relay.apply({ peers: { remove: ["p0"], put: [{ id: "p1" }, { id: "new" }] } });
});

test("ids can have any characters", async () => {
  const relay = await openRelay();
  const id = "a\n\r\u2028\u2029b";
  await relay.apply({ listeners: { put: [{ ...WEB, id }] } });
  expect(relay.portOf(id)).toBeGreaterThan(0);
});

test("a command that cannot be started leaves the log closed", async () => {
  const directory = realpathSync(temporaryDirectory());
  // With a null byte, `spawn` throws instead of emitting an error.
  const relay = await openRelay({ directory, command: ["relay\0"] });
  await expect(relay.apply({ listeners: { put: [WEB] } })).rejects.toThrow();
  const openFiles = () =>
    globSync("/proc/self/fd/*")
      .filter((link) => existsSync(link))
      .map((link) => readlinkSync(link));
  await expect.poll(openFiles).not.toContainEqual(expect.stringContaining(directory));
});
