import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { createMemoryStore } from "@waggle/raft-storage/memory";
import { describe, expect, it } from "vitest";
import { nodeId, restoreGroup, type StateMachine } from "../../src/index.ts";
import { Cluster } from "../cluster.ts";
import { methodsOf } from "../gated-store.ts";
import { text } from "../register.ts";
import { bug, hangs, List, LoneMember, rejects, streamOf } from "./lone-member.ts";

type Mistake = (list: List) => unknown;

function listWith(method: keyof StateMachine, mistake: Mistake): List {
  const list = new List();
  return Object.assign(list, { [method]: () => mistake(list) });
}

function* inOneBuffer(items: readonly number[]): Generator<Uint8Array> {
  const buffer = new Uint8Array(1);
  for (const item of items) yield buffer.fill(item);
}

function consumedStream(): Readable {
  const stream = Readable.from([text("a")]);
  stream.read();
  return stream;
}

function* endless(bytes: number): Generator<Uint8Array> {
  for (;;) yield new Uint8Array(bytes);
}

async function* endingIn(end: () => Promise<never>): AsyncGenerator<Uint8Array> {
  yield Uint8Array.of(1);
  await end();
}

async function* lazily(this: List): AsyncGenerator<Uint8Array> {
  for (const chunk of inOneBuffer(this.items)) yield await setImmediate(chunk);
}

describe.each([false, true])("with sessions: %s", (hasSessions) => {
  it.each<[keyof StateMachine, string, string, Mistake]>([
    ["apply", "failed: Error: bug", "failed", bug],
    ["apply", "failed: Error: bug", "failed", rejects],
    ["apply", "failed: RangeError: 1 entries gave 0 results", "failed", () => []],
    ["apply", "failed: RangeError: 1 entries gave the type Undefined", "failed", () => undefined],
    ["apply", "has not ended", "running", hangs],
    ["snapshot", "failed: Error: bug", "failed", bug],
    ["snapshot", "failed: Error: bug", "failed", () => endingIn(rejects)],
    ["snapshot", "failed: Error", "failed", () => Readable.from([text("a")]).destroy()],
    ["snapshot", "returned the type Promise", "failed", rejects],
    ["snapshot", "returned the type Uint8Array", "failed", () => text("a")],
    [
      "snapshot",
      "is a stream that reuses",
      "failed",
      ({ items }) => Readable.from(inOneBuffer([...items])),
    ],
    ["snapshot", "was already read", "running", consumedStream],
    ["snapshot", "has not ended after 1000 bytes", "running", () => endless(100)],
    ["releasedBytes", "gave no number", "running", bug],
    ["releasedBytes", "gave no number", "running", () => NaN],
  ])("%s %s, and the node is %s", async (method, message, state, mistake) => {
    const member = new LoneMember(hasSessions);
    await member.start({
      stateMachine: listWith(method, mistake),
      limits: { snapshotBytesMax: 1_000 },
    });
    await member.write();
    await member.expectWarning(`${method} ${message}`);
    expect(member.node.status().state).toBe(state);
    await member.expectNothingLost();
  });

  it.each<[string, (this: List) => unknown]>([
    ["is a generator function that reads the live state", lazily],
    [
      "reuses its buffer in a generator",
      function () {
        return inOneBuffer([...this.items]);
      },
    ],
    [
      "captures the state only for its first chunk",
      function () {
        return { [Symbol.asyncIterator]: () => streamOf([Uint8Array.from(this.items)]) };
      },
    ],
  ])("a snapshot that %s is whole", async (_what, snapshot) => {
    const member = new LoneMember(hasSessions);
    const snapshots = { trialMachine: () => member.wrap(new List()) };
    await member.start({ stateMachine: Object.assign(new List(), { snapshot }), snapshots });
    await member.write();
    expect(member.confirmed).toHaveLength(9);
    expect(member.node.status().core.firstIndex).toBe(9);
    await member.expectNothingLost();
  });

  it("compacts behind a snapshot without a chunk, and warns once", async () => {
    const member = new LoneMember(hasSessions);
    await member.start({ stateMachine: listWith("snapshot", () => Readable.from([])) });
    await member.write();
    await member.write();
    expect(member.node.status().core.firstIndex).toBeGreaterThan(9);
    expect(member.warnings).toEqual([expect.stringContaining("has no chunk")]);
    await member.cluster.stop(1);
  });

  it("keeps the log if snapshot returns the same generator again", async () => {
    const member = new LoneMember(hasSessions);
    let chunks: unknown;
    const once: Mistake = ({ items }) => (chunks ??= streamOf([Uint8Array.from(items)]));
    await member.start({ stateMachine: listWith("snapshot", once) });
    await member.write();
    await expect(member.cluster.finish(member.node.snapshot())).rejects.toThrow("already read");
    await member.expectNothingLost();
  });

  it("starts with a warning if restore skips the snapshot", async () => {
    const member = new LoneMember(hasSessions);
    await member.start();
    await member.write();
    await member.cluster.stop(1);
    await member.start({ stateMachine: listWith("restore", () => undefined) });
    await member.expectWarning("restore did not read the whole snapshot");
    await member.expectNothingLost();
  });

  it("applies entries again if the store never reads a generator", async () => {
    const member = new LoneMember(hasSessions);
    const storage = methodsOf(await member.open());
    await member.start({ storage, stateMachine: Object.assign(new List(), { snapshot: lazily }) });
    storage.saveSnapshot = () =>
      Promise.reject(Object.assign(new Error("full"), { code: "disk-full" }));
    await member.write();
    expect(member.confirmed).toHaveLength(9);
    await member.expectNothingLost();
  });

  it.each<[string, Mistake]>([
    ["ends early", ({ items }) => [Uint8Array.from(items.slice(0, -1))]],
    ["sees later entries", (list) => lazily.call(list)],
  ])("a trial finds a snapshot that %s", async (_what, mistake) => {
    const member = new LoneMember(hasSessions);
    const snapshots = { trialMachine: () => member.wrap(new List()) };
    await member.start({ stateMachine: listWith("snapshot", mistake), snapshots });
    await member.write();
    await member.expectWarning("failed its trial restore");
    await member.expectNothingLost();
  });

  it.each<[string, (...call: Parameters<List["restore"]>) => unknown]>([
    ["failed: Error: bug", rejects],
    ["returned after 0 bytes", (...call) => void new List().restore(...call)],
    [
      "returned after 0 bytes",
      (...call) => void setImmediate().then(() => new List().restore(...call)),
    ],
  ])("does not start if restore %s", async (message, restore) => {
    const member = new LoneMember(hasSessions);
    await member.start();
    await member.write();
    await member.cluster.stop(1);
    const stateMachine = Object.assign(new List(), { restore });
    await expect(member.start({ stateMachine })).rejects.toThrow(`restore ${message}`);
    await member.expectNothingLost();
  });
});

it.each([() => endingIn(hangs), () => endless(0)])(
  "names a snapshot that never ends",
  async (mistake) => {
    const member = new LoneMember();
    await member.start({ stateMachine: listWith("snapshot", mistake) });
    await member.write();
    await member.expectWarning("snapshot, or the store's work on it, has not ended");
    await member.expectNothingLost();
  },
);

it("compacts without a warning, if one empty chunk says that the state is empty", async () => {
  const member = new LoneMember();
  await member.start({ stateMachine: listWith("snapshot", () => [new Uint8Array(0)]) });
  await member.write();
  expect(member.warnings).toEqual([]);
  await member.write();
  expect(member.node.status().core.firstIndex).toBeGreaterThan(9);
  await member.cluster.stop(1);
});

it("fails after applyTimeoutMs", async () => {
  const member = new LoneMember();
  await member.start({ stateMachine: listWith("apply", hangs), applyTimeoutMs: 2_000 });
  await member.write();
  await member.expectWarning("the node failed: the state machine's apply has not ended after 2000");
  await member.expectNothingLost();
});

it.each([1, 100])("sends the original of %d bytes that apply has overwritten", async (length) => {
  await using cluster = await Cluster.start([1, 2, 3]);
  const { node, register } = await cluster.electOtherThan(3);
  register.apply = (entries) => Promise.resolve(entries.map(({ data }) => data.fill(0).join()));
  await cluster.stop(3);
  await cluster.finish(node.propose(text("a".repeat(length))));
  const { lines } = (await cluster.add(3)).register;
  await cluster.until(() => lines.length > 0);
  expect(lines).toEqual(["a".repeat(length)]);
});

describe("restoreGroup", () => {
  const options = { id: nodeId(1), to: () => createMemoryStore(), last: { index: 6, term: 2 } };

  it("saves commands that amend did not await", async () => {
    const member = new LoneMember();
    await restoreGroup({
      ...options,
      to: () => member.open(),
      stateMachine: listWith("apply", ({ items }) => setImmediate().then(() => [items.push(1)])),
      amend: (apply) => Promise.resolve([apply(text("a"))]),
    });
    member.confirmed.push(1);
    await member.expectNothingLost();
  });

  it("fails if amend swallows an error of apply", async () => {
    const stateMachine = listWith("apply", bug);
    const restored = restoreGroup({
      ...options,
      stateMachine,
      amend: (apply) => apply(text("a")).catch(String),
    });
    await expect(restored).rejects.toThrow("nothing was written: Error: bug");
  });

  it("warns of a snapshot without a chunk", async () => {
    const member = new LoneMember();
    await restoreGroup({ ...options, stateMachine: listWith("snapshot", () => []) });
    await member.expectWarning("snapshot has no chunk");
  });
});
