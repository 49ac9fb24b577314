import { getEventListeners } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import {
  type SerfEvent,
  type SerfMemberOptions,
  type SerfQuery,
  startSerfMember,
} from "../../src/serf/index.ts";
import { startSwimMember } from "../../src/node/index.ts";
import { decodeCoordinate, encodeCoordinate, origin } from "../../src/serf/core/coordinate.ts";
import { eventually, listOf } from "../node/open-sockets.ts";

async function start(name: string, options: Partial<SerfMemberOptions> = {}) {
  const listen = { host: "127.0.0.1", port: 0 };
  // The profile allows one second for a join, which is too little on a busy machine.
  const config = { streamTimeoutMs: 30_000, ...options.config };
  const member = await startSerfMember({ name, listen, profile: "local", ...options, config });
  onTestFinished(() => member.close());
  const events: SerfEvent[] = [];
  member.subscribe((event) => events.push(event));
  return { member, events };
}

test("members see each other's tags, and distinguish leaves from failures", async () => {
  const { member: a, events } = await start("a");
  const { member: b } = await start("b", { tags: { role: "web" } });
  const { member: c } = await start("c");
  await Promise.all([b.join([a.address]), c.join([a.address])]);
  await eventually(() => a.member("b")?.tags).toEqual({ role: "web" });
  b.setTags({ role: "db" });
  await eventually(() => a.member("b")?.tags).toEqual({ role: "db" });
  await eventually(() => a.members().length).toBe(3);
  await b.leave();
  await b.close();
  await c.close();
  await eventually(() => a.members().map(({ name, status }) => `${name} ${status}`)).toEqual(
    expect.arrayContaining(["a alive", "b left", "c failed"]),
  );
  expect(events).toContainEqual(expect.objectContaining({ type: "leave" }));
});

test("a single member leaves without waiting", async () => {
  const { member } = await start("a", { config: { leaveTimeoutMs: 1e9 } });
  await member.leave();
  expect(member.member("a")).toMatchObject({ status: "leaving", state: "left" });
  const error = expect.objectContaining({ code: "not-running" }) as Error;
  expect(() => member.sendEvent("late")).toThrow(error);
  expect(() => member.setTags({})).toThrow(error);
});

test("a leave continues after its caller aborts", async () => {
  const { member: a } = await start("a");
  const { member: b } = await start("b");
  await b.join([a.address]);
  await expect(b.leave({ signal: AbortSignal.abort() })).rejects.toMatchObject({ code: "aborted" });
  await eventually(() => a.member("b")?.status).toBe("left");
});

test("two calls of leave wait for the same broadcast", async () => {
  const { member: a } = await start("a");
  const { member: b } = await start("b");
  await b.join([a.address]);
  await Promise.all([b.leave(), b.leave()]);
  await b.leave();
  await eventually(() => a.member("b")?.status).toBe("left");
});

test("close during a leave does not wait for the others, and causes no failure", async () => {
  const { member: a } = await start("a", { profile: "wan" });
  const { member: b } = await start("b", { profile: "wan" });
  await b.join([a.address]);
  const leaving = b.leave();
  await b.close();
  await leaving;
  await expect(b.leave()).resolves.toBeUndefined();
});

const echo = { answerQuery: ({ payload }: SerfQuery) => payload };

test("a query yields responses until its timeout, or until its reader stops", async () => {
  const { member: a } = await start("a", echo);
  const { member: b } = await start("b", echo);
  await b.join([a.address]);
  await eventually(() => a.member("b")?.status).toBe("alive");
  const payload = Uint8Array.of(1, 2);
  const names: string[] = [];
  for await (const answer of a.query("echo", payload, { acks: false, timeoutMs: 60_000 })) {
    expect(answer).toMatchObject({ type: "response", payload });
    names.push(answer.from);
    if (names.length === 2) break;
  }
  expect(names.toSorted()).toEqual(["a", "b"]);
  const own = a.query("echo", payload, { names: ["a"], timeoutMs: 1 });
  expect(await listOf(own)).toEqual([
    { type: "ack", from: "a" },
    { type: "response", from: "a", payload },
  ]);
});

test("a query ends when its signal aborts or its member stops, and later ones are refused", async () => {
  const { member } = await start("a");
  const ack = [{ type: "ack", from: "a" }];
  const options = { timeoutMs: 1e9 };
  const aborted = member.query("x", undefined, { ...options, signal: AbortSignal.abort() });
  expect(await listOf(aborted)).toEqual(ack);
  const closed = member.query("x", undefined, options);
  await member.leave();
  expect(await listOf(closed)).toEqual(ack);
  expect(() => member.query("x")).toThrow(
    expect.objectContaining({ code: "not-running" }) as Error,
  );
});

test("a query that is closed before its first response is read ends", async () => {
  const { member } = await start("a");
  const { signal } = new AbortController();
  const answers = member.query("x", undefined, { timeoutMs: 1e9, signal });
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  await answers.return?.();
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
});

test("an error of a listener is reported, and other listeners still get the event", async () => {
  const errors: unknown[] = [];
  const { member, events } = await start("a", { onListenerError: (error) => errors.push(error) });
  const end = member.subscribe(() => {
    throw new Error("mine");
  });
  member.subscribe((event) => events.push(event));
  member.sendEvent("one");
  end();
  member.sendEvent("two");
  expect(errors).toEqual([new Error("mine")]);
  expect(events.map((event) => event.type === "user" && event.name)).toEqual([
    ...["one", "one", "two", "two"],
  ]);
});

test("the ack of a ping carries the member's coordinate", async () => {
  const { member } = await start("a");
  const payloads: Uint8Array[] = [];
  const other = await startSwimMember({
    ...{ name: "b", listen: { host: "127.0.0.1", port: 0 }, profile: "local" },
    config: { streamTimeoutMs: 30_000 },
    hooks: {
      ackPayload: () => encodeCoordinate(origin),
      onRoundTrip: (_name, _ms, payload) => payloads.push(payload),
    },
  });
  onTestFinished(() => other.close());
  await other.driver.join([member.address]);
  // It begins at the origin, and leaves it with the first round trip of its own.
  await eventually(() => payloads.some((payload) => decodeCoordinate(payload).error < 1.5)).toBe(
    true,
  );
});

test("messages that are not Serf's are dropped and counted", async () => {
  const { member: a } = await start("a");
  const { member: b } = await start("b");
  await b.join([a.address]);
  b.driver.sendTo("a", Uint8Array.of(3, 9));
  await eventually(() => a.malformed()).toBe(1);
});

test("too many tags are refused before anything is opened, or announced", async () => {
  const tags = { x: "y".repeat(600) };
  const error = { name: "SwimError", code: "invalid-argument" };
  await expect(start("a", { tags })).rejects.toMatchObject(error);
  const { member } = await start("a", { tags: { x: "1" } });
  expect(() => member.setTags(tags)).toThrow(expect.objectContaining(error) as Error);
  expect(member.member("a")?.tags).toEqual({ x: "1" });
});
