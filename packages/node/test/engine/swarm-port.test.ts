import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSwarmSecret, parseJoinToken, swarmFingerprint } from "@waggle/swarm-identity";
import { describe, expect, it } from "vitest";
import { createConditions } from "../../src/base/conditions.ts";
import { systemPlatform } from "../../src/system/platform.ts";
import { installedProgram } from "../../src/system/program.ts";
import { createSwarmPort } from "../../src/engine/swarm-port.ts";
import { createNodeState } from "../../src/membership/node-state.ts";
import type { NodeContext } from "../../src/base/context.ts";
import type { Member } from "../../src/membership/member.ts";
import { createSilentLogger } from "../support/silent-logger.ts";

const context: NodeContext = {
  hostname: "machine",
  dataDirectory: "/nonexistent",
  listenAddress: "127.0.0.1:0",
  engineSocket: undefined,
  program: installedProgram(),
  platform: systemPlatform,
  logger: createSilentLogger(),
  conditions: createConditions(createSilentLogger()),
  ticks: systemPlatform.clock,
  inTurn: (change) => change(),
  enginePorts: () => expect.unreachable(),
};
const joinRequest = {
  listenAddress: "",
  advertiseAddress: "",
  remoteAddresses: ["127.0.0.1:1"],
  joinToken: "WGTKN-1-x-y",
  availability: "active" as const,
};
const initRequest = {
  listenAddress: "",
  advertiseAddress: "",
  availability: "active" as const,
  forceNewCluster: false,
};

const swarmSecret = createSwarmSecret();
const joinSecrets = { worker: "w".repeat(25), manager: "m".repeat(25) };

/** A member with only the properties that the port uses. */
function memberState(managers: number | undefined) {
  const known = Array.from({ length: managers ?? 3 }, (_, index) => ({
    nodeId: `node${index}`,
    raftId: index + 1,
    address: `10.0.0.${index}:2377`,
  }));
  const manager = managers && {
    managers: () => known,
    hasLeader: () => true,
    hasQuorum: () => Promise.resolve(true),
    findQuorum: () => Promise.resolve(undefined),
    raftStatus: () => ({ role: "leader", term: 2 }),
    control: { getCluster: () => Promise.resolve({ joinSecrets }) },
  };
  const member = {
    identity: {
      nodeId: "node0",
      advertiseAddress: "10.0.0.0:2377",
      manager: managers && { raftId: 1, swarmSecret },
    },
    manager,
    problem: "",
    agent: { aloneSinceMs: () => undefined },
    isDemoted: () => false,
    knownManagers: () => known,
  };
  const state = createNodeState();
  state.member = member as unknown as Member;
  return state;
}

describe("the swarm port", () => {
  it("shows a node without a swarm", async () => {
    const state = createNodeState();
    const port = createSwarmPort(context, state);
    expect(port.status()).toEqual({
      state: "inactive",
      nodeId: "",
      nodeAddress: "",
      controlAvailable: false,
      error: "",
      managers: [],
    });
    await expect(port.leave({ force: true })).rejects.toMatchObject({ code: "not-member" });
    await expect(port.joinTokens()).rejects.toMatchObject({ code: "not-manager" });
  });

  it("shows a manager, and a worker, with its address but without the port", () => {
    expect(createSwarmPort(context, memberState(3)).status()).toMatchObject({
      state: "active",
      nodeId: "node0",
      nodeAddress: "10.0.0.0",
      controlAvailable: true,
      raft: { role: "leader", term: 2 },
    });
    const worker = createSwarmPort(context, memberState(undefined)).status();
    expect(worker).toMatchObject({ state: "active", controlAvailable: false });
    expect(worker.managers).toHaveLength(3);
    expect(worker.raft).toBeUndefined();
  });

  it("shows the error of the node", () => {
    const state = memberState(3);
    state.error = "The manager stopped.";
    expect(createSwarmPort(context, state).status()).toMatchObject({
      state: "error",
      error: "The manager stopped.",
    });
  });

  it("returns the join tokens on managers, with the fingerprint of the swarm", async () => {
    const tokens = await createSwarmPort(context, memberState(3)).joinTokens();
    const fingerprint = swarmFingerprint(swarmSecret);
    expect(parseJoinToken(tokens.worker)).toEqual({ fingerprint, secret: joinSecrets.worker });
    expect(parseJoinToken(tokens.manager)).toEqual({ fingerprint, secret: joinSecrets.manager });
    await expect(
      createSwarmPort(context, memberState(undefined)).joinTokens(),
    ).rejects.toMatchObject({ code: "not-manager" });
  });

  it("does not create or join a second swarm", async () => {
    const port = createSwarmPort(context, memberState(3));
    await expect(port.init(initRequest)).rejects.toMatchObject({ code: "already-member" });
    await expect(port.join(joinRequest)).rejects.toMatchObject({ code: "already-member" });
  });

  it("recovers a swarm only on a manager, only without a quorum, and with no other availability", async () => {
    const forced = { ...initRequest, forceNewCluster: true };
    const refusals = [
      [createNodeState(), forced, "not-member"],
      [memberState(undefined), forced, "not-manager"],
      [memberState(3), forced, "already-member"],
      [memberState(3), { ...forced, availability: "drain" }, "invalid-argument"],
    ] as const;
    for (const [state, request, code] of refusals) {
      await expect(createSwarmPort(context, state).init(request)).rejects.toMatchObject({
        code,
        message: expect.stringContaining("Nothing changed") as string,
      });
    }
  });

  it("recovers only the manager with the latest log, and none while others have a quorum", async () => {
    const other = { nodeId: "node1", raftId: 2, address: "10.0.0.1:2377" };
    const found = () => Promise.resolve(other);
    const none = () => Promise.resolve(undefined);
    for (const [changes, reason] of [
      [{ findQuorum: found, findLaterLog: none }, /works without this node: .*10\.0\.0\.1:2377/],
      [
        { findQuorum: none, findLaterLog: found },
        /10\.0\.0\.1:2377 is available too.*Nothing changed/,
      ],
    ] as const) {
      const state = memberState(3);
      Object.assign(state.member!.manager!, {
        hasQuorum: () => Promise.resolve(false),
        ...changes,
      });
      const port = createSwarmPort(context, state);
      await expect(port.init({ ...initRequest, forceNewCluster: true })).rejects.toThrow(reason);
    }
  });

  it("refuses new settings together with a recovery", async () => {
    const port = createSwarmPort(context, memberState(3));
    const newCluster = { addressPool: { subnets: ["10.60.0.0/16"], networkBits: 26 } };
    await expect(
      port.init({ ...initRequest, forceNewCluster: true, newCluster }),
    ).rejects.toMatchObject({
      code: "invalid-argument",
      message: expect.stringContaining("keeps its settings and address pool") as string,
    });
  });

  it("explains how to recover from a lost quorum", async () => {
    const state = memberState(3);
    Object.assign(state.member!.manager!, { hasLeader: () => false });
    const port = createSwarmPort(context, state);
    const advice = expect.stringContaining("swarm-node init --help") as string;
    expect(port.status()).toMatchObject({
      state: "active",
      controlAvailable: false,
      error: advice,
    });
    await expect(port.leave({ force: false })).rejects.toMatchObject({ message: advice });
  });

  it("a manager leaves only with force, and the error says what this means", async () => {
    await expect(
      createSwarmPort(context, memberState(1)).leave({ force: false }),
    ).rejects.toMatchObject({
      code: "last-manager",
      message: expect.stringContaining("erases all current state of the swarm") as string,
    });
    await expect(
      createSwarmPort(context, memberState(3)).leave({ force: false }),
    ).rejects.toMatchObject({
      code: "last-manager",
      message: expect.stringContaining("2 managers remain") as string,
    });
  });

  it("demotes a manager that leaves with force, and clears its error", async () => {
    const directory = await mkdtemp(join(tmpdir(), "waggle-leave-"));
    const done: string[] = [];
    const state = memberState(3);
    const member = state.member as unknown as Record<string, unknown>;
    Object.assign(member, {
      withdraw: () => Promise.resolve(done.push("withdrawn")),
      stop: () => Promise.resolve(done.push("stopped")),
      manager: {
        ...(member["manager"] as object),
        isMember: () => done.length === 0,
        control: {
          getNode: () => Promise.resolve({ node: { version: 7, spec: { role: "manager" } } }),
          updateNode: (request: { version: number; spec: { role: string } }) =>
            Promise.resolve(done.push(`${request.spec.role} ${request.version}`)),
        },
      },
    });
    state.error = "The manager stopped.";
    const port = createSwarmPort({ ...context, dataDirectory: directory }, state);
    await port.leave({ force: true });
    expect(done).toEqual(["worker 7", "withdrawn", "stopped"]);
    expect(port.status()).toMatchObject({ state: "inactive", error: "" });
    await rm(directory, { recursive: true });
  });

  it("refuses an invalid token or address, and does not change the node", async () => {
    const state = createNodeState();
    const port = createSwarmPort(context, state);
    await expect(port.join(joinRequest)).rejects.toMatchObject({ code: "bad-token" });
    const fingerprint = swarmFingerprint(swarmSecret);
    const joinToken = `WGTKN-1-${fingerprint}-${joinSecrets.worker}`;
    await expect(
      port.join({ ...joinRequest, joinToken, remoteAddresses: ["nowhere"] }),
    ).rejects.toMatchObject({ code: "invalid-argument" });
    expect(state.member).toBeUndefined();
  });
});
