import { ControlError } from "@waggle/swarm-manager";
import type { Connection } from "@waggle/transport";
import { afterEach, describe, expect, it } from "vitest";
import { NodeError } from "../../../src/base/errors.ts";
import { PAST_LEADERS_MAX } from "../../../src/peer/limits.ts";
import {
  type ClosableManagerChannels,
  createManagerChannels,
} from "../../../src/peer/rpc/manager-channels.ts";
import { serveRpc } from "../../../src/peer/rpc/server.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { createMemoryServer, type MemoryServer, settle } from "../../support/memory-pair.ts";

describe("the channels to other managers", () => {
  let channels: ClosableManagerChannels | undefined;
  let server: MemoryServer | undefined;
  afterEach(async () => {
    channels?.close();
    await server?.close();
  });

  async function setup(
    methods: Readonly<Record<string, (params: unknown) => Promise<unknown>>> = {},
  ) {
    server = await createMemoryServer((connection) => {
      void serveRpc(connection, (method, params) => methods[method]!(params));
    });
    const { dial, accepted } = server;
    const state: { dial: () => Promise<Connection> } = { dial };
    const dialled: (number | string)[] = [];
    const dialTo = (to: number | string): Promise<Connection> => {
      dialled.push(to);
      return state.dial();
    };
    channels = createManagerChannels({ clock: systemClock, dial: dialTo, dialAddress: dialTo });
    return { channels, state, dialled, accepted };
  }

  it("uses one connection to the leader while it stays the leader", async () => {
    const { channels: others, dialled } = await setup({
      echo: (params) => Promise.resolve(params),
    });
    expect(await others.call(2, "echo", 1)).toBe(1);
    expect(await others.call(2, "echo", 2)).toBe(2);
    expect(dialled).toEqual([2]);
  });

  it("throws control errors of the leader unchanged", async () => {
    const { channels: others } = await setup({
      refuse: () => Promise.reject(new ControlError("out-of-sequence", "update out of sequence")),
    });
    await expect(others.call(2, "refuse", null)).rejects.toMatchObject({
      name: "ControlError",
      code: "out-of-sequence",
      message: "update out of sequence",
    });
  });

  it("reports an unknown outcome for an unknown error", async () => {
    const { channels: others } = await setup({ bug: () => Promise.reject(new TypeError("oops")) });
    await expect(others.call(2, "bug", null)).rejects.toMatchObject({ code: "unknown-outcome" });
  });

  it("reports that nothing was done if the leader cannot be reached", async () => {
    const { channels: others, state } = await setup();
    state.dial = () => Promise.reject(new NodeError("unavailable", "away"));
    await expect(others.call(2, "m", null)).rejects.toMatchObject({
      name: "ControlError",
      code: "unavailable",
      message: expect.stringContaining("the leader cannot be reached") as string,
    });
  });

  it("reports an unknown outcome if the connection to the leader is lost", async () => {
    const { channels: others, accepted } = await setup({
      hang: () => new Promise(() => undefined),
    });
    const call = expect(others.call(2, "hang", null)).rejects.toMatchObject({
      name: "ControlError",
      code: "unknown-outcome",
      message: expect.stringContaining("check before you repeat it") as string,
    });
    await settle();
    accepted[0]!.destroy();
    await call;
  });

  it("keeps a limited number of connections when the leader changes often", async () => {
    const { channels: others, accepted } = await setup({ m: () => Promise.resolve(null) });
    const leaders = 3 * PAST_LEADERS_MAX;
    let open = 0;
    for (let raftId = 2; raftId < 2 + leaders; raftId += 1) {
      await others.call(raftId, "m", null);
      open += 1;
      void accepted.at(-1)!.closed.then(() => {
        open -= 1;
      });
    }
    await settle();
    expect(accepted).toHaveLength(leaders);
    expect(open).toBe(PAST_LEADERS_MAX + 1);
  });

  it("does not close the connection to a leader that is used repeatedly", async () => {
    const { channels: others, dialled } = await setup({ m: () => Promise.resolve(null) });
    for (let raftId = 3; raftId < 3 * PAST_LEADERS_MAX; raftId += 1) {
      for (const next of [2, raftId]) await others.call(next, "m", null);
    }
    expect(dialled.filter((raftId) => raftId === 2)).toHaveLength(1);
  });

  it("find out whether a manager answers at an address", async () => {
    const { channels: others, state, dialled, accepted } = await setup();
    await others.probe("10.0.0.9:2377");
    expect(dialled).toEqual(["10.0.0.9:2377"]);
    await accepted[0]!.closed;
    state.dial = () => Promise.reject(new NodeError("unavailable", "away"));
    await expect(others.probe("10.0.0.9:2377")).rejects.toThrow("away");
  });

  it("do not connect after they were closed", async () => {
    const { channels: others, dialled } = await setup();
    others.close();
    await expect(others.call(2, "m", null)).rejects.toMatchObject({
      name: "ControlError",
      code: "unavailable",
    });
    expect(dialled).toEqual([]);
  });
});
