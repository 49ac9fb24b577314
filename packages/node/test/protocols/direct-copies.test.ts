import { randomBytes } from "node:crypto";
import { text } from "node:stream/consumers";
import { type Node, TaskAccessError, type VolumeAccess } from "@waggle/swarm-state";
import type { VolumeCopies } from "@waggle/swarm-state";
import type { Address, Connection } from "@waggle/transport";
import { expect, onTestFinished, test, vi } from "vitest";
import { PEER_VERSION } from "../../src/base/oldest-peer.ts";
import type { Random } from "../../src/base/platform.ts";
import { StreamClient } from "../../src/peer/streams/client.ts";
import { connectVolumes } from "../../src/protocols/volumes/client.ts";
import { CHANGE_CALLS } from "../../src/protocols/volumes/direct-calls.ts";
import { DirectCopyServer } from "../../src/protocols/volumes/direct-server.ts";
import { VOLUME_RESPONSE_FORMAT } from "../../src/protocols/volumes/format.ts";
import { systemClock } from "../../src/system/clock.ts";
import { createMemoryPair, settle } from "../support/memory-pair.ts";
import { createSilentLogger } from "../support/silent-logger.ts";
import { copyRequest, idOf } from "../volumes/volume-node.ts";

const RESULT = { ageMs: 1, pauseMs: 2, bytes: 3, volumes: [] };
const TICKET = randomBytes(16);

function nodeOf(hostname: string, peerVersion: number | undefined): Node {
  const description = { hostname, address: `${hostname}:1`, peerVersion };
  return { id: idOf(hostname), description } as unknown as Node;
}

/** A manager, and the nodes `source` and `target`. The source sends "new ", and then "data". */
function createNodes(own: Partial<VolumeCopies> = {}) {
  const state = {
    nowMs: 0,
    events: [] as string[],
    dials: [] as string[],
    /** The target's dial waits for it. */
    path: (): Promise<unknown> => Promise.resolve(),
    /** The source waits for it between its two parts. */
    halfway: (): Promise<unknown> => Promise.resolve(),
  };
  const copies: Partial<VolumeCopies> = {
    async *changes({ base }) {
      state.events.push(`sends since ${base}`);
      yield Buffer.from("new ");
      await state.halfway();
      yield Buffer.from("data");
    },
    async receive(_request, changes) {
      state.events.push("receives");
      state.events.push(`commits ${await text(changes)}`);
      return RESULT;
    },
    ...own,
  };
  const clock = { ...systemClock, awake: () => state.nowMs };
  const dialAs = (dialer: string) => async (to: Address, protocol: string) => {
    state.dials.push(`${dialer} ${to.host} ${protocol}`);
    if (dialer === "target") await state.path();
    const { near, far } = await createMemoryPair();
    onTestFinished(() => near.destroy());
    const server = servers.get(to.host)!;
    void (dialer === "manager" ? server.serveManager(far) : server.serveNode(far, idOf(dialer)));
    return near;
  };
  const serverOf = (name: string): DirectCopyServer =>
    new DirectCopyServer({
      network: { dial: dialAs(name), clock, random: { bytes: () => TICKET } as unknown as Random },
      open: () => Promise.resolve({ copies } as VolumeAccess),
      logger: createSilentLogger(),
    });
  const servers = new Map(["source", "target"].map((name) => [name, serverOf(name)]));
  const progress = vi.fn<(bytes: number) => void>();
  return {
    state,
    progress,
    copy(signal = new AbortController().signal, oldNode?: string) {
      const [source, target] = ["source", "target"].map((name) =>
        nodeOf(name, name === oldNode ? undefined : PEER_VERSION),
      );
      const access = connectVolumes({ dial: dialAs("manager"), clock }, target!, signal);
      return access.copyFrom!(source!, { ...copyRequest(), base: "7" }, progress);
    },
    /** Asks the source for the changes, as the node of this name. */
    redeem(name: string): Promise<string> {
      const failure = () => new TaskAccessError("failed", "the test's connection has failed");
      const options = {
        dial: (): Promise<Connection> => dialAs(name)({ host: "source", port: 1 }, "test"),
        signal: new AbortController().signal,
        errors: { lost: failure, invalid: failure },
      };
      const client = new StreamClient(
        { calls: CHANGE_CALLS, format: VOLUME_RESPONSE_FORMAT },
        options,
      );
      return text(client.download({ type: "redeem", ticket: TICKET.toString("hex") }));
    },
  };
}

/** A place where the work stops until the test opens it. */
function createGate() {
  const [reached, opened] = [
    Promise.withResolvers<undefined>(),
    Promise.withResolvers<undefined>(),
  ];
  const wait = (): Promise<undefined> => {
    reached.resolve(undefined);
    return opened.promise;
  };
  return { wait, reached: reached.promise, open: () => opened.resolve(undefined) };
}

test("the target fetches the changes, and the manager learns only their size", async () => {
  const nodes = createNodes();
  expect(await nodes.copy()).toEqual(RESULT);
  expect(nodes.state.events).toEqual(["receives", "sends since 7", "commits new data"]);
  expect(nodes.progress.mock.calls).toEqual([[8]]);
  expect(nodes.state.dials).toEqual([
    "manager source volume-offers/1",
    "manager target volume-offers/1",
    "target source volume-changes/1",
  ]);
});

test.each(["source", "target"])("a %s of 0.30.0 is not asked", async (oldNode) => {
  const nodes = createNodes();
  expect(await nodes.copy(undefined, oldNode)).toBeUndefined();
  expect(nodes.state.dials).toEqual([]);
});

test("a ticket serves only its target, and only once", async () => {
  const [nodes, path, halfway] = [createNodes(), createGate(), createGate()];
  Object.assign(nodes.state, { path: path.wait, halfway: halfway.wait });
  const copying = nodes.copy();
  await path.reached;
  await expect(nodes.redeem("other")).rejects.toThrow("no manager has asked");
  path.open();
  await halfway.reached;
  await expect(nodes.redeem("target")).rejects.toThrow("no manager has asked");
  halfway.open();
  expect(await copying).toEqual(RESULT);
});

test.each(["path", "halfway"] as const)("a copy ends with its manager, at %s", async (place) => {
  const [nodes, gate, leadership] = [createNodes(), createGate(), new AbortController()];
  nodes.state[place] = gate.wait;
  const copying = nodes.copy(leadership.signal);
  await gate.reached;
  leadership.abort();
  await expect(copying).rejects.toMatchObject({ code: "unavailable" });
  await settle();
  gate.open();
  await expect(nodes.redeem("target")).rejects.toThrow("no manager has asked");
  await settle();
  expect(nodes.state.events).not.toContain("commits new data");
});

test("an error names the node that has caused it", async () => {
  const full = new TaskAccessError("failed", "it is full", { reason: "disk-full" });
  const failing = createNodes();
  failing.state.halfway = () => Promise.reject(full);
  for (const [name, nodes] of [
    ["source", failing],
    ["target", createNodes({ receive: () => Promise.reject(full) })],
  ] as const) {
    await expect(nodes.copy()).rejects.toMatchObject({
      ...{ code: "failed", reason: "disk-full", nodeId: idOf(name) },
      message: `node ${name}: it is full`,
    });
    expect(nodes.state.events.join()).not.toContain("commits");
  }
});

test("a target that cannot reach the source leaves the next copies to the manager", async () => {
  const nodes = createNodes();
  nodes.state.path = () => Promise.reject(new Error("no route"));
  expect([await nodes.copy(), await nodes.copy()]).toEqual([undefined, undefined]);
  expect(nodes.state.events).toEqual([]);
  expect(nodes.state.dials.filter((dial) => dial.startsWith("target"))).toHaveLength(1);
});

test.each([
  { silentMs: 1_000, next: RESULT },
  { silentMs: 60_000, next: undefined },
])("after a silence of $silentMs ms, the next copy gives $next", async ({ silentMs, next }) => {
  const [nodes, halfway, stalled] = [createNodes(), createGate(), new AbortController()];
  nodes.state.halfway = halfway.wait;
  const copying = nodes.copy(stalled.signal);
  await halfway.reached;
  await settle();
  nodes.state.nowMs += silentMs;
  stalled.abort();
  await expect(copying).rejects.toMatchObject({ code: "unavailable" });
  await settle();
  halfway.open();
  expect(await nodes.copy()).toEqual(next);
});
