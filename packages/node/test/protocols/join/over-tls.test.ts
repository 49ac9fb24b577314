import {
  authorityFingerprint,
  createCertificateRequest,
  readCertificate,
} from "@waggle/swarm-identity";
import type { Address, Connection } from "@waggle/transport";
import { expect, it, onTestFinished } from "vitest";
import type { Credentials } from "../../../src/base/identity/identity.ts";
import { requestJoin } from "../../../src/protocols/join/client.ts";
import { createJoinDialer } from "../../../src/protocols/join/dialer.ts";
import {
  decodeJoinMessage,
  encodeJoinMessage,
  type JoinMessage,
} from "../../../src/protocols/join/messages.ts";
import { createJoinServer } from "../../../src/protocols/join/server.ts";
import { CONCURRENT_JOINS_MAX } from "../../../src/protocols/limits.ts";
import { PROTOCOLS } from "../../../src/peer/network/protocols.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { systemNetwork } from "../../../src/system/network.ts";
import { LocalSwarm, MANAGER_ID } from "../certificates/local-swarm.ts";
import { frameReader } from "../../support/memory-pair.ts";
import {
  credentialsOf,
  FOREIGN_ROOT,
  openTestNetwork,
  TRUST,
} from "../../support/test-authority.ts";
import { ACCEPTED_WORKER, JOIN } from "./messages.ts";

const { signal } = new AbortController();

async function setup() {
  const swarm = await LocalSwarm.start();
  const { manager } = swarm;
  const { credentials } = await swarm.issue({ type: "new", nodeId: MANAGER_ID });
  const trust = manager.certificates.trustOf(MANAGER_ID)!;
  const network = await openTestNetwork({ credentials, trust });
  const serve = createJoinServer({
    clock: systemClock,
    manager,
    cluster: () => swarm.cluster,
    swarmSecret: undefined,
    checkJoiner: () => Promise.resolve(),
    probe: () => Promise.resolve(),
    isThisMachine: () => false,
  });
  network.serve(PROTOCOLS.join.name, (connection) => void serve(connection));
  const token = {
    fingerprint: authorityFingerprint(trust.root),
    secret: swarm.cluster.joinSecrets.worker,
    pinsAuthority: true,
  };
  const { dial, close } = createJoinDialer(systemNetwork, token);
  onTestFinished(close);
  const request = {
    ...JOIN,
    stateVersion: 99,
    certificateRequest: createCertificateRequest().request,
  };
  const join = (to: Address, secret = token.secret) =>
    requestJoin({
      now: Date.now,
      remotes: [to],
      dial,
      request,
      token: { ...token, secret },
      signal,
    });
  return {
    swarm,
    root: trust.root,
    token,
    join,
    address: network.address,
    dial: () => dial(network.address, signal),
  };
}

/** Pretends to be a manager, and records what a joiner sends. */
async function impostor(credentials: Credentials, identity: { root: string; fingerprint: string }) {
  const network = await openTestNetwork({ credentials, trust: TRUST });
  const heard: JoinMessage[] = [];
  const answer = async (connection: Connection): Promise<void> => {
    for await (const frame of connection.frames) {
      heard.push(decodeJoinMessage(frame));
      await connection.send(
        encodeJoinMessage(heard.length === 1 ? { type: "identity", ...identity } : ACCEPTED_WORKER),
      );
    }
  };
  network.serve(
    PROTOCOLS.join.name,
    (connection) => void answer(connection).catch(() => undefined),
  );
  return { address: network.address, heard };
}

it("the token decides the role, and a wrong one adds no node", async () => {
  const { swarm, join, address } = await setup();
  await expect(join(address, "x".repeat(25))).rejects.toThrow(/invalid join token.*root rotation/);
  expect(swarm.store.view().count("node")).toBe(1);
  for (const [role, secret] of Object.entries(swarm.cluster.joinSecrets)) {
    expect((await join(address, secret)).answer.grant?.trust.role).toBe(role);
  }
});

it("one write stores the node and its key, and an invalid request stores nothing", async () => {
  const { swarm, join, address } = await setup();
  const writes: unknown[] = [];
  swarm.store.subscribe(({ changes }) => writes.push(changes));
  const invalid = { ...JOIN, role: "worker", certificateRequest: "x" } as const;
  await expect(swarm.manager.joins.register(invalid)).rejects.toThrow(/request cannot be used/);
  const { nodeId: id, grant } = (await join(address)).answer;
  const { keyHash } = readCertificate(grant!.certificate!.chain);
  expect(writes).toMatchObject([[{ type: "create", object: { id, certificate: { keyHash } } }]]);
});

it("a joiner tells a man in the middle nothing", async () => {
  const { swarm, join, root, token } = await setup();
  const foreign = credentialsOf("manager", {}, FOREIGN_ROOT);
  const attempts: [Credentials, string][] = [
    [foreign, FOREIGN_ROOT.certificate],
    [foreign, FOREIGN_ROOT.certificate + root],
    [foreign, root + FOREIGN_ROOT.certificate],
    [{ ...foreign, chain: foreign.chain + root }, root],
    [(await swarm.join("worker")).credentials, root],
  ];
  for (const [credentials, shown] of attempts) {
    const { address, heard } = await impostor(credentials, {
      root: shown,
      fingerprint: token.fingerprint,
    });
    await expect(join(address)).rejects.toMatchObject({ name: "NodeError" });
    expect(heard).toEqual([{ type: "identify" }]);
  }
});

it("a former manager without the token can neither accept a joiner nor replay its request", async () => {
  const { swarm, join, root, token, dial } = await setup();
  const { address, heard } = await impostor((await swarm.join("manager")).credentials, {
    root,
    ...token,
  });
  await expect(join(address)).rejects.toThrow("it does not know the token");
  expect(JSON.stringify(heard)).not.toContain(token.secret);
  const replay = await dial();
  await replay.send(encodeJoinMessage(heard[1]!));
  expect(decodeJoinMessage((await frameReader(replay)())!)).toMatchObject({ code: "bad-token" });
});

it("silent strangers do not keep a joiner out", async () => {
  const { join, address, dial } = await setup();
  for (let count = 0; count < CONCURRENT_JOINS_MAX; count += 1) await dial();
  expect((await join(address)).answer.type).toBe("accepted");
});
