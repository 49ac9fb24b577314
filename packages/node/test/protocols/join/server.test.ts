import { UPGRADE_STEP } from "@waggle/client/internal";
import { swarmFingerprint } from "@waggle/swarm-identity";
import type { Joiner, JoinService } from "@waggle/swarm-manager";
import { afterEach, describe, expect, it, vi } from "vitest";
import { NodeError } from "../../../src/base/errors.ts";
import {
  decodeJoinMessage,
  encodeJoinMessage,
  type JoinMessage,
} from "../../../src/protocols/join/messages.ts";
import { createJoinServer } from "../../../src/protocols/join/server.ts";
import { JOIN_TIMEOUT_MS } from "../../../src/protocols/limits.ts";
import { nodeKeyOf } from "../../../src/migrations/shared-keys.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { createMemoryPair, frameReader } from "../../support/memory-pair.ts";
import { ACCEPTED_MANAGER, ACCEPTED_WORKER, JOIN } from "./messages.ts";

const swarmSecret = Buffer.from(ACCEPTED_MANAGER.manager!.swarmSecret!, "base64");
const WORKER: Joiner = {
  nodeId: "n".repeat(25),
  raftId: undefined,
  address: JOIN.address,
  stateVersion: 2,
};
const MANAGER: Joiner = { ...WORKER, raftId: ACCEPTED_MANAGER.manager!.raftId };
const nodeKey = Buffer.from(nodeKeyOf(swarmSecret)).toString("base64");

/** The joining side of a connection to a join service that records its calls. */
async function setup(
  role: "worker" | "manager",
  changes: Partial<JoinService> = {},
  probe: (address: string) => Promise<void> = () => Promise.resolve(),
  checkJoiner = () => Promise.resolve(),
) {
  const { near, far } = await createMemoryPair();
  const asked: string[] = [];
  const plain: JoinService = {
    leaderElsewhere: () => undefined,
    register: (request) => Promise.resolve(request.role === "manager" ? MANAGER : WORKER),
    activate: () => Promise.resolve("member"),
    withdraw: () => Promise.resolve(),
    ...changes,
  };
  const joins: JoinService = {
    leaderElsewhere: () => plain.leaderElsewhere(),
    register: (request) => {
      asked.push(`register ${request.role} ${request.hostname} ${request.stateVersion ?? "-"}`);
      return plain.register(request);
    },
    activate: (joiner) => {
      asked.push(`activate ${joiner.raftId ?? 0} ${joiner.address}`);
      return plain.activate(joiner);
    },
    withdraw: (joiner) => {
      asked.push("withdraw");
      return plain.withdraw(joiner);
    },
  };
  const managers = () => ACCEPTED_MANAGER.managers;
  const served = createJoinServer({
    clock: systemClock,
    manager: { joins, managers, certificates: {} as never },
    cluster: () => ({ joinSecrets: { worker: "w".repeat(25), manager: "m".repeat(25) } }),
    isThisMachine: () => false,
    probe,
    checkJoiner,
    swarmSecret,
  })(Object.assign(far, { keyId: `join-${role}` }));
  const read = frameReader(near);
  return {
    near,
    asked,
    served,
    say: (message: JoinMessage) => near.send(encodeJoinMessage(message)),
    hear: async () => {
      const frame = await read();
      return frame === undefined ? undefined : decodeJoinMessage(frame);
    },
  };
}

describe("a join with a token of the old form", () => {
  afterEach(() => {
    vi.useRealTimers();
  });

  it("names its swarm first, if the joiner asks", async () => {
    const { say, hear, near, served } = await setup("worker");
    await say({ type: "identify" });
    expect(await hear()).toMatchObject({
      type: "identity",
      fingerprint: swarmFingerprint(swarmSecret),
    });
    await say(JOIN);
    expect(await hear()).toMatchObject({ type: "accepted" });
    await near.close();
    await served;
  });

  it("adds a worker, which gets the key of all members but not the secret of managers", async () => {
    const { say, hear, asked, near, served } = await setup("worker");
    await say(JOIN);
    expect(await hear()).toEqual({ ...ACCEPTED_WORKER, nodeKey, peerVersion: 2 });
    await near.close();
    await served;
    expect(asked).toEqual(["register worker machine 20"]);
  });

  it("adds a manager to the Raft group only after it reported that it is ready", async () => {
    const { say, hear, asked, near, served } = await setup("manager");
    await say(JOIN);
    expect(await hear()).toEqual({ ...ACCEPTED_MANAGER, nodeKey, peerVersion: 2 });
    expect(asked).toEqual(["register manager machine 20"]);
    await say({ type: "ready" });
    expect(await hear()).toEqual({ type: "complete" });
    expect(asked.at(-1)).toBe("activate 12 10.0.0.9:2377");
    await near.close();
    await served;
    expect(asked).not.toContain("withdraw");
  });

  it.each([
    ["0.22.2", { stateVersion: 19 }],
    ["0.0.0", { stateVersion: undefined as never, certificateRequest: undefined }],
  ])("refuses a machine with %s, and names the upgrade step", async (_, sent) => {
    const { say, hear, asked, served } = await setup("worker");
    await say({ ...JOIN, ...sent });
    expect(await hear()).toMatchObject({
      code: "invalid-argument",
      message: expect.stringContaining(UPGRADE_STEP) as string,
    });
    await served;
    expect(asked).toEqual([]);
  });

  it("keeps a manager out of the Raft group if its session shows an unsupported release", async () => {
    const refuse = () => Promise.reject(new NodeError("invalid-argument", "too old"));
    const { say, hear, asked, served } = await setup("manager", {}, undefined, refuse);
    await say(JOIN);
    await hear();
    await say({ type: "ready" });
    expect(await hear()).toMatchObject({ type: "refused", message: "too old" });
    await served;
    expect(asked).toEqual(["register manager machine 20", "withdraw"]);
  });

  it("redirects to the leader without registering the node", async () => {
    const { say, hear, asked, served } = await setup("worker", {
      leaderElsewhere: () => "10.0.0.3:2377",
    });
    await say(JOIN);
    expect(await hear()).toEqual({ type: "redirect", address: "10.0.0.3:2377" });
    expect(await hear()).toBeUndefined();
    await served;
    expect(asked).toEqual([]);
  });

  it("sends the reason of a refusal", async () => {
    const { say, hear, served } = await setup("worker", {
      leaderElsewhere: () => {
        throw new NodeError("unavailable", "The swarm does not have a leader; try again");
      },
    });
    await say(JOIN);
    expect(await hear()).toEqual({
      type: "refused",
      code: "unavailable",
      message: "The swarm does not have a leader; try again",
    });
    expect(await hear()).toBeUndefined();
    await served;
  });

  it.each([
    ["127.0.0.1:2377", "only its own machine reaches that address"],
    [ACCEPTED_WORKER.managers[0]!.address, "that is the address of a manager"],
    ["10.0.0.9:2377", "nobody listens"],
  ])("refuses a node at %s, which others could not reach", async (address, reason) => {
    const { say, hear, asked, served } = await setup("worker", {}, () =>
      Promise.reject(new Error("nobody listens")),
    );
    await say({ ...JOIN, address });
    expect(await hear()).toMatchObject({
      type: "refused",
      code: "invalid-argument",
      message: expect.stringContaining(
        `the manager cannot reach this node at ${address}: ${reason}. `,
      ) as string,
    });
    await served;
    expect(asked).toEqual([]);
  });

  it("removes the registration of a manager that cannot be activated, before it answers", async () => {
    const { say, hear, asked, served } = await setup("manager", {
      activate: () => Promise.reject(new NodeError("invalid-argument", "out of reach")),
    });
    await say(JOIN);
    await hear();
    await say({ type: "ready" });
    expect(await hear()).toMatchObject({ type: "refused", code: "invalid-argument" });
    expect(asked.at(-1)).toBe("withdraw");
    await served;
  });

  it("removes the registration of a manager that disconnects before it is ready", async () => {
    const { say, hear, asked, near, served } = await setup("manager");
    await say(JOIN);
    await hear();
    await near.close();
    await served;
    expect(asked).toEqual(["register manager machine 20", "withdraw"]);
  });

  it("removes the registration of a manager that sends another message than ready", async () => {
    const { say, hear, asked, served } = await setup("manager");
    await say(JOIN);
    await hear();
    await say(JOIN);
    expect(await hear()).toMatchObject({ type: "refused", code: "protocol" });
    await served;
    expect(asked.at(-1)).toBe("withdraw");
  });

  it("keeps a member that disconnects before it gets the answer", async () => {
    const activated = Promise.withResolvers<"member">();
    const { say, hear, asked, near, served } = await setup("manager", {
      activate: () => activated.promise,
    });
    await say(JOIN);
    await hear();
    await say({ type: "ready" });
    near.destroy();
    activated.resolve("member");
    await served;
    expect(asked).not.toContain("withdraw");
  });

  it("does not answer a manager that may still become a member, and keeps its registration", async () => {
    const { say, hear, asked, served } = await setup("manager", {
      activate: () => Promise.resolve("unknown"),
    });
    await say(JOIN);
    await hear();
    await say({ type: "ready" });
    expect(await hear()).toBeUndefined();
    await served;
    expect(asked).not.toContain("withdraw");
  });

  it("removes the registration of a worker if the answer cannot be sent", async () => {
    const registered = Promise.withResolvers<Joiner>();
    const { say, asked, near, served } = await setup("worker", {
      register: () => registered.promise,
    });
    await say(JOIN);
    await expect.poll(() => asked).toHaveLength(1);
    near.destroy();
    await near.closed;
    registered.resolve(WORKER);
    await served;
    expect(asked).toEqual(["register worker machine 20", "withdraw"]);
  });

  it.each([
    ["invalid", Buffer.from("invalid")],
    ["another message", encodeJoinMessage({ type: "ready" })],
  ])("refuses a first message that is %s", async (_what, frame) => {
    const { near, hear, asked, served } = await setup("worker");
    await near.send(frame);
    expect(await hear()).toMatchObject({ type: "refused", code: "protocol" });
    await served;
    expect(asked).toEqual([]);
  });

  it("handles a machine that disconnects without a message", async () => {
    const { near, asked, served } = await setup("manager");
    near.destroy();
    await served;
    expect(asked).toEqual([]);
  });

  it("disconnects a machine that sends nothing", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const { near, served } = await setup("worker");
    vi.advanceTimersByTime(JOIN_TIMEOUT_MS);
    await served;
    expect(await near.closed).toMatchObject({ code: "broken" });
    expect(vi.getTimerCount()).toBe(0);
  });
});
