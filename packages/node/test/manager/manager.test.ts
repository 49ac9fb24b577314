import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSwarmSecret } from "@waggle/swarm-identity";
import type { Connection } from "@waggle/transport";
import { expect, it, onTestFinished } from "vitest";
import { createConditions } from "../../src/base/conditions.ts";
import { type RunningManager, startManager } from "../../src/manager/manager.ts";
import type { NodeNetwork } from "../../src/peer/network/node-network.ts";
import { nodeKeyOf } from "../../src/migrations/shared-keys.ts";
import { filesWith } from "@waggle/test-hosts";
import { systemPlatform } from "../../src/system/platform.ts";
import { nodeId } from "../support/local-store.ts";
import { createSilentLogger } from "../support/silent-logger.ts";

const LOG_KEY = new Uint8Array(32).fill(1);

/** Returns whether a handler closes inbound connections immediately. */
function refuses(handler: (connection: Connection) => void): boolean {
  let isRefused = false;
  const silence = { next: () => new Promise(() => undefined) };
  const frames = { [Symbol.asyncIterator]: () => silence };
  handler({ protocol: "raft/1", frames, destroy: () => (isRefused = true) } as never);
  return isRefused;
}

type Served = Map<string, (connection: Connection) => void>;

/** Starts the first manager of a swarm on a network that only records the served protocols. */
async function startFirst(
  onStopServing: (protocol: string, served: Served) => void = () => undefined,
) {
  const dataDirectory = await mkdtemp(join(tmpdir(), "waggle-manager-"));
  onTestFinished(() => rm(dataDirectory, { recursive: true, force: true }));
  const served: Served = new Map();
  const network: Pick<
    NodeNetwork,
    "serve" | "stopServing" | "setJoinSecrets" | "admitSessionsWhile"
  > = {
    serve: (protocol, handler) =>
      served.set(protocol, (connection) => handler(connection, undefined)),
    stopServing: (protocol) => {
      onStopServing(protocol, served);
      served.delete(protocol);
    },
    setJoinSecrets: () => undefined,
    admitSessionsWhile: () => undefined,
  };
  const swarmSecret = createSwarmSecret();
  const self = { nodeId: nodeId(1), raftId: 1, address: "127.0.0.1:1" };
  const start = (logKey: Uint8Array): Promise<RunningManager> =>
    startManager({
      platform: systemPlatform,
      dataDirectory,
      identity: {
        version: 1,
        nodeId: self.nodeId,
        nodeKey: nodeKeyOf(swarmSecret),
        manager: { raftId: self.raftId, swarmSecret, logKey },
        listenAddress: self.address,
        advertiseAddress: self.address,
        managers: [],
      },
      logKeys: () => ({ logKey }),
      availability: "active",
      hostname: "first",
      isFirst: true,
      network: network as unknown as NodeNetwork,
      gossip: {
        stateOf: () => "unknown",
        addressOf: () => undefined,
        summary: () => ({ health: 0, members: { alive: 1, suspect: 0, dead: 0, left: 0 } }),
        suspicions: () => [],
        loads: () => Promise.resolve([]),
        subscribe: () => () => undefined,
        probeNow: () => undefined,
      },
      logger: createSilentLogger(),
      conditions: createConditions(createSilentLogger()),
      onManagersChanged: () => undefined,
      onEnded: () => undefined,
      onDiskStalled: () => undefined,
    });
  return { dataDirectory, served, start };
}

it("a manager that stops serves its peers until Raft has ended, and no other clients", async () => {
  let hasRaftEnded = false;
  const { served, start } = await startFirst((protocol, handlers) => {
    if (protocol === "raft/1") hasRaftEnded = refuses(handlers.get(protocol)!);
  });
  const manager = await start(LOG_KEY);
  expect(served.size).toBe(9);
  const stopped = manager.stop();
  expect([...served.keys()]).toEqual(["raft/1", "raft-snapshot/1"]);
  await stopped;
  expect([...served.keys()]).toEqual([]);
  expect(hasRaftEnded).toBe(true);
});

it("a manager writes no secret unencrypted, neither to the log nor to a snapshot", async () => {
  const { dataDirectory, start } = await startFirst();
  const manager = await start(LOG_KEY);
  await manager.initialised(AbortSignal.timeout(10_000));
  const { version, spec } = await manager.control.getCluster();
  const rotate = { workerToken: false, managerToken: false };
  const often = { ...spec, raftSnapshotIntervalEntries: 5, raftTrailingEntries: 0 };
  await manager.control.updateCluster({ version, spec: often, rotate });
  const data = Buffer.from("do not write this down").toString("base64");
  const folder = join(dataDirectory, "raft");
  const isSnapshotWritten = async (): Promise<boolean> =>
    (await readdir(folder)).some((name) => /^snapshot-0*[1-9]\d+-/.test(name));
  for (let count = 0; count < 10 || !(await isSnapshotWritten()); count += 1) {
    await manager.control.createSecret({ spec: { name: `key-${count}`, labels: {}, data } });
  }
  await manager.stop();
  expect(await filesWith(dataDirectory, data)).toEqual([]);

  await expect(start(new Uint8Array(32).fill(2))).rejects.toMatchObject({
    name: "NodeError",
    code: "damaged",
  });
  const again = await start(LOG_KEY);
  expect(await again.control.listSecrets()).not.toHaveLength(0);
  await again.stop();
});
