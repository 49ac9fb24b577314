import { setImmediate as turn } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import {
  MACHINE_HEAD_START_MS,
  MACHINE_SILENCE_MS,
  SSH_TIMEOUT_MS,
} from "../../src/contexts/limits.ts";
import { createRemoteClient } from "../../src/contexts/managers.ts";
import { MemoryMachine } from "./memory-machine.ts";

const STEP_MS = 100;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval"] });
});
afterEach(() => void vi.useRealTimers());

async function pass(ms: number, isDone = (): boolean => false): Promise<number> {
  for (let passed = 0; ; passed += STEP_MS) {
    for (let turns = 0; turns < 8; turns += 1) await turn();
    if (passed >= ms || isDone()) return passed;
    vi.advanceTimersByTime(STEP_MS);
  }
}

function setup(...states: string[]) {
  const machines = states.map((state, index) => new MemoryMachine("abc"[index]!, state));
  const client = createRemoteClient(machines);
  onTestFinished(() => client.close());
  /**
   * Resolves to the machine that has answered or to the error, and to the virtual time that it
   * took.
   */
  const ask = async (method: "GET" | "POST" = "GET") => {
    let answer: unknown;
    const keep = (result: unknown): unknown => (answer = result);
    client.request(method, "/").then(keep, keep);
    const ms = await pass(Infinity, () => answer !== undefined);
    return { answer, ms };
  };
  return { a: machines[0]!, b: machines[1]!, machines, client, ask };
}

it("sends all requests over one connection to the first manager, and closes it", async () => {
  const { a, b, ask, client } = setup("active/manager", "active/manager");
  for (let count = 0; count < 3; count += 1) expect(await ask()).toEqual({ answer: "a", ms: 0 });
  expect([a.dials, b.dials]).toEqual([1, 0]);
  client.close();
  expect(a.running.size).toBe(0);
});

it.each([
  { isClosed: false, dials: 1 },
  { isClosed: true, dials: 2 },
])("uses a connection that was opened ahead, unless it has ended: %j", async (row) => {
  const { a, ask, client } = setup("active/manager");
  await client.connectAhead();
  expect(a.dials).toBe(1);
  await pass(0);
  if (row.isClosed) for (const end of a.running) end();
  await pass(0);
  expect([(await ask()).answer, a.dials]).toEqual(["a", row.dials]);
});

it("gives the failure of a connection that was opened ahead to the first request", async () => {
  const { a, ask, client } = setup("down");
  await client.connectAhead();
  await pass(0);
  expect((await ask()).answer).toMatchObject({ code: "unreachable" });
  expect(a.dials).toBe(1);
});

it("skips output of the login shell that arrives after the request", async () => {
  const { a, ask } = setup("active/manager");
  a.lateNoise = ["Welcome\n", "HTTP", "\u001b]0;title\u0007"];
  for (let count = 0; count < 2; count += 1) expect((await ask()).answer).toBe("a");
  expect(a.dials).toBe(1);
});

it("sends requests at the same time to one manager", async () => {
  const { client } = setup("down", "active/manager", "active/manager");
  const all = await Promise.all(Array.from({ length: 12 }, () => client.request("GET", "/")));
  expect(new Set(all)).toEqual(new Set(["b"]));
});

it.each([
  ["down", 0],
  ["active/worker", 0],
  ["locked", 0],
  ["error", 0],
  ["hung", MACHINE_HEAD_START_MS],
])("passes over a machine that is %s", async (state, ms) => {
  const { a, ask } = setup(state, "active/manager");
  expect(await ask()).toEqual({ answer: "b", ms });
  expect(a.running.size).toBe(0);
});

it("asks a manager without a leader if there is no better one, and looks again later", async () => {
  const { a, ask } = setup("active/worker", "error", "hung");
  expect(await ask()).toEqual({ answer: "b", ms: MACHINE_SILENCE_MS });
  a.state = "active/manager";
  expect(await ask()).toMatchObject({ answer: "a" });
});

it("names the cause for each machine if none answers, and tries again with the next request", async () => {
  const { b, ask } = setup("hung", "down");
  const { answer, ms } = await ask();
  expect(answer).toMatchObject({ code: "unreachable" });
  expect(String(answer)).toMatch(
    /ssh:\/\/a: no answer for 20 s.*\nssh:\/\/b: .*Connection refused/,
  );
  expect(ms).toBe(SSH_TIMEOUT_MS);
  b.state = "active/manager";
  expect(await ask()).toMatchObject({ answer: "b" });
});

it.each([
  ["is killed", (machine: MemoryMachine) => machine.kill(), 0],
  ["vanishes", (machine: MemoryMachine) => (machine.state = "hung"), MACHINE_SILENCE_MS],
])("reads from another manager when its own %s", async (_, fault, ms) => {
  const { a, ask } = setup("active/manager", "active/manager");
  await ask();
  fault(a);
  expect(await ask()).toEqual({ answer: "b", ms });
});

it("leaves a manager that was demoted", async () => {
  const { a, ask } = setup("active/manager", "active/manager");
  await ask();
  a.state = "active/worker";
  await pass(1_000);
  expect(await ask()).toMatchObject({ answer: "b" });
});

it("does not repeat a write that may have arrived", async () => {
  const { a, b, ask } = setup("active/manager", "active/manager");
  await ask();
  a.state = "hung";
  expect(await ask("POST")).toMatchObject({ answer: { code: "interrupted" } });
  expect(b.requests).toEqual([]);
});

it("keeps a request while this side has no network", async () => {
  const { a, machines, ask } = setup("active/manager", "active/manager");
  await ask();
  for (const machine of machines) machine.state = "hung";
  setTimeout(() => (a.state = "active/manager"), 3 * MACHINE_SILENCE_MS);
  expect(await ask("POST")).toMatchObject({ answer: "a" });
});

it.each([
  ["stays with its manager if all logins are slow", "active/manager", "a"],
  ["leaves a manager that hangs at the next login", "hung", "b"],
])("%s", async (_, state, answer) => {
  const { a, machines, ask } = setup("active/manager", "active/manager");
  await ask();
  for (const machine of machines) machine.loginMs = 2 * MACHINE_SILENCE_MS;
  for (const end of a.running) end();
  a.state = state;
  expect(await ask()).toMatchObject({ answer });
});

it.each([
  ["has become slow", { loginMs: 2 * MACHINE_SILENCE_MS }, 7],
  ["has lost its leader", { state: "error" }, 7],
  ["is down", { state: "down" }, expect.objectContaining({ code: "interrupted" })],
])("asks only the manager of a command for its exit code, which %s", async (_, change, wanted) => {
  const { a, b, client } = setup("active/manager", "active/manager");
  const exec = await client.exec("web.1", { Cmd: ["true"] });
  Object.assign(a, change);
  let result: unknown;
  const keep = (value: unknown): unknown => (result = value);
  const ask = () => exec.exitCode().then(keep, keep);
  void exec.resize(24, 80).then(ask, ask);
  await pass(SSH_TIMEOUT_MS, () => result !== undefined);
  expect(result).toEqual(wanted);
  expect(b.requests).toEqual([]);
  client.close();
  expect(a.running.size).toBe(0);
});
