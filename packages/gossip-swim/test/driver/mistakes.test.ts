import { Readable } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { createTables, type SwimDriver } from "../../src/driver/index.ts";
import { createSwim } from "../../src/index.ts";
import { createMemoryNetwork } from "./memory-network.ts";

const throws = (): never => {
  throw new TypeError("boom");
};
const rejects = () => Promise.reject(new TypeError("boom"));
const hangs = () => new Promise(() => undefined);
const nothing = (): undefined => undefined;
const streamOf = (frames: unknown) => ({ frames, send: nothing, close: nothing, destroy: nothing });

/** Member `a` has the options, and no handler for errors. */
function setup(options: object = {}, optionsOfB: object = {}) {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(nothing);
  const network = createMemoryNetwork();
  onTestFinished(() => {
    network.stopAll();
    warn.mockRestore();
  });
  const [a, b] = [network.add("a", options), network.add("b", optionsOfB)];
  a.start();
  b.start();
  const join = async (forMs = 2000): Promise<unknown> => {
    const outcome = a.join([network.addressOf("b")]).catch(String);
    await network.advance(forMs, 100);
    return await outcome;
  };
  return { a, b, network, join, warnings: () => warn.mock.calls.map(([text]) => text).join("\n") };
}

const verdicts = [
  ["throws", throws, "boom"],
  ["rejects", rejects, "boom"],
  ["is async", () => Promise.resolve(false), "true or false, not a promise"],
  ["never ends", hangs, "not a promise"],
  ["returns nothing", nothing, "not undefined"],
  ["returns 0", () => 0, "not 0"],
  ["returns an error", () => new Error("no"), "not an object"],
] as const;

test.each(
  ["mayJoin", "mayMerge"].flatMap((name) => verdicts.map((row) => [name, ...row] as const)),
)("%s that %s refuses, with a warning", async (name, _how, hook, message) => {
  const { a, network, warnings } = setup({ hooks: { [name]: hook } });
  await a.join([network.addressOf("b")]).catch(nothing);
  expect(a.member("b")).toBeUndefined();
  expect(warnings()).toMatch(new RegExp(`${name} failed: .*${message}`));
});

test("a verdict that is only truthy allows, with a warning", async () => {
  const { a, join, warnings } = setup({ hooks: { mayJoin: () => /b/.exec("b") } });
  await join();
  expect(a.member("b")?.state).toBe("alive");
  expect(warnings()).toContain("must be true or false, not an array");
});

test.each([
  ["userState must be a Uint8Array, not a string", { hooks: { userState: () => "x" } }],
  ["userState must be a Uint8Array, not a promise", { hooks: { userState: hangs } }],
  ["ackPayload must be a Uint8Array, not 7", { hooks: { ackPayload: () => 7 } }],
  ["ackPayload must have at most", { hooks: { ackPayload: () => new Uint8Array(70_000) } }],
  ["mergeUserState failed: boom", { hooks: { mergeUserState: rejects } }],
  ["onRoundTrip failed: boom", { hooks: { onRoundTrip: rejects } }],
  ["errors failed: boom", { hooks: { userState: hangs }, onListenerError: throws }],
  ["errors failed: boom", { hooks: { userState: hangs }, onListenerError: rejects }],
  ["metrics failed", { metrics: { counter: nothing, gauge: nothing, histogram: nothing } }],
  ["datagrams.send failed: boom", { datagrams: { send: throws } }],
  ["datagrams.send failed: boom", { datagrams: { send: rejects } }],
])("the member stays alive, and warns once: %s", async (message, options) => {
  const { b, join, warnings } = setup(options, { hooks: { userState: () => Uint8Array.of(1) } });
  expect(await join()).toBe(1);
  expect(b.member("a")?.state).toBe("alive");
  expect(warnings().split(message)).toHaveLength(2);
});

test("async distributors are named in a large cluster", async () => {
  const { a, network, warnings } = setup({ hooks: { distributors: hangs } });
  const names = Array.from({ length: 33 }, (_, index) => `n${index}`);
  for (const name of names) {
    network.add(name).start();
    await a.join([network.addressOf(name)]);
  }
  expect(warnings()).toContain("distributors must be an array of strings, not a promise");
});

test.each([throws, rejects])("a listener that %o does not disturb the others", async (listener) => {
  const { a, b, network, join, warnings } = setup({ onCoreEvent: listener });
  const other = vi.fn(nothing);
  for (const each of [listener, hangs, other]) a.subscribe((): unknown => each());
  await join();
  b.suspectNow("a");
  await network.advance(1000, 100);
  expect(other).toHaveBeenCalledOnce();
  expect(warnings()).toBe("a listener failed: boom\nonCoreEvent failed: boom");
});

test.each([throws, rejects, hangs, () => "text"])("the handler %o refuses", async (handler) => {
  const { a, b, join, warnings } = setup();
  await join();
  a.serve(20, handler as never);
  expect(await b.request("a", 20, Uint8Array.of(1))).toBeUndefined();
  expect(warnings()).toContain("the handler of kind 20 failed");
});

test.each([
  ["boom", throws],
  ["took too long", hangs],
  ["stream.send must be a function", nothing],
  ["stream.frames must be an async iterable", () => streamOf([])],
  ["must be a Uint8Array, not a string", () => streamOf(Readable.from(["text"]))],
  ["hung up", () => streamOf(Readable.from([]))],
])("a join over a wrong port says: %s", async (message, dial) => {
  const { join } = setup({ streams: { dial }, config: { streamTimeoutMs: 500 } });
  expect(await join()).toContain(message);
});

test.each([
  ["name must be a string, not 1", { name: 1 }],
  ["meta must be a Uint8Array, not a string", { meta: "text" }],
  ["profile must be one of", { profile: "fast" }],
  ["hooks.mayJoin must be a function", { hooks: { mayJoin: true } }],
  ["datagrams.send must be a function", { datagrams: undefined }],
  ["streams.dial must be a function", { streams: {} }],
  ["random.next must be a function", { random: Math.random }],
  ["in [0, 1), not 7", { random: { next: () => 7 } }],
  ["clock.now must be a number", { clock: { now: () => new Date(), setTimer: () => nothing } }],
  ["result of clock.setTimer must be a function", { clock: { now: () => 0, setTimer: () => 1 } }],
  ["before the timer fires", { clock: { now: () => 0, setTimer: (_: 0, run: () => 0) => run() } }],
])("the start fails: %s", (message, options) => {
  expect(() => setup(options)).toThrow(message);
});

test.each<[string, (driver: SwimDriver, text: never) => unknown]>([
  ["a message must be a Uint8Array", (a, text) => a.broadcast(text)],
  ["a message must be a Uint8Array", (a, text) => a.sendTo("b", text)],
  ["a request must be a Uint8Array", (a, text) => a.request("b", 20, text)],
  ["meta must be a Uint8Array", (a, meta) => a.update({ meta })],
  ["a value must be a Uint8Array", (a, text) => createTables(a).put("t", "k", text)],
  ["driver.serve must be a function", (_, text) => createTables(text)],
  ["a listener must be a function", (a, text) => a.subscribe(text)],
  ["a handler must be a function", (a, text) => a.serve(20, text)],
  ["stream.send must be a function", (a, text) => a.acceptStream(text)],
  ["packet must be { host, port }", (a, text) => a.handleDatagram(text, Uint8Array.of(1))],
])("a text is refused: %s", async (message, call) => {
  const { a } = setup();
  await expect(Promise.resolve().then(() => call(a, "text" as never))).rejects.toThrow(message);
});

test.each<[string, (driver: SwimDriver, bytes: Uint8Array) => unknown]>([
  ["broadcast", (a, bytes) => a.broadcast(bytes)],
  ["sendTo", (a, bytes) => a.sendTo("b", bytes)],
  ["a reliable sendTo", (a, bytes) => a.sendTo("b", bytes, { reliable: true })],
  ["request", (a, bytes) => a.request("b", 20, bytes)],
  ["update", (a, meta) => a.update({ meta })],
])("a buffer can be reused after %s", async (_name, call) => {
  const { a, b, network, join } = setup();
  await join();
  const seen = new Set<unknown>();
  const note = (bytes: Uint8Array): undefined => void seen.add(bytes[0]);
  b.subscribeMessages(note);
  b.serve(20, note);
  b.subscribe(({ member }) => note(member.meta));
  const buffer = Buffer.of(1);
  call(a, buffer);
  buffer.fill(2);
  await network.advance(1000, 100);
  expect([...seen]).toEqual([1]);
});

test("a core without a handler throws for an async verdict, and for a missing time", () => {
  const address = { host: "192.0.2.1", port: 1 };
  const hooks = { mayMerge: hangs as never };
  const core = createSwim({ name: "a", address, hooks, random: { next: () => 0 } });
  expect(() => core.start(undefined as never)).toThrow("nowMs must be a number");
  core.start(0);
  const state = { isJoin: true, entries: [], userState: Uint8Array.of() };
  expect(() => core.handleStream({ type: "push-pull", ...state }, 0)).toThrow("not a promise");
});
