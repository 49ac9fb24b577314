// Changes of who is in the swarm, and of its keys, on real nodes in virtual time.
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { describe, expect, test } from "vitest";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";
import { findDifference } from "../simulation/convergence.ts";
import { type Scenario, startScenario } from "../simulation/scenario.ts";

const HOUR_MS = 3_600_000;
const SIX = { mode: { type: "replicated", replicas: 6 } } as const;
const AS_STARTED = { listenAddress: "", advertiseAddress: "" };
const BACKUP_KEY = `SWMKEY-1-${"A".repeat(43)}`;

const filesOf = (run: Scenario, host: number) => run.host(host).disk.byHand().list(DATA_DIRECTORY);
const chainsOf = (run: Scenario) =>
  run.swarm.hosts.map(({ member }) => member!.identity.credentials!.chain);
const stateOf = (run: Scenario, host: number) => run.host(host).membership.status().state;

test("a worker that is promoted votes, and loses its log when it is demoted again", async () => {
  const run = await startScenario(2, 1);
  const before = await run.serve(SIX);
  await run.changeNode(3, { role: "manager" });
  await run.timeUntil(() => run.swarm.leader!.manager!.raftStatus().voters === 3);
  await run.changeNode(3, { role: "worker" });
  await run.heal();
  expect(run.processes()).toEqual(before);
  await run.settle(run.host(3).stop());
  expect(await filesOf(run, 3)).not.toContain("raft");
});

test("many workers that join at once become ready, and find each other by gossip", async () => {
  const run = await startScenario(2, 0);
  const { swarm } = run;
  const workers = Array.from({ length: 14 }, () => swarm.addHost());
  await run.settle(Promise.all(workers.map((host) => swarm.join(host, "worker"))));
  await run.advance(3_000);
  const nodes = [...swarm.leader!.manager!.store.view().list("node")];
  expect(nodes.map(({ status }) => status.state)).toEqual(swarm.hosts.map(() => "ready"));
  for (const { member } of swarm.hosts) {
    const alive = (await run.settle(member!.metrics())).find(
      ({ name }) => name === "swim_members_alive",
    );
    expect([...alive!.samples()]).toMatchObject([{ value: swarm.hosts.length }]);
  }
});

describe("certificates", () => {
  test("are renewed while the nodes run, and no task moves", async () => {
    const run = await startScenario(3, 1);
    const before = await run.serve(SIX);
    const chains = chainsOf(run);
    await run.swarm.skip(120 * 24 * HOUR_MS);
    await run.heal();
    expect(chainsOf(run).filter((chain) => chains.includes(chain))).toEqual([]);
    expect(run.processes()).toEqual(before);
  });

  test("that expired while all hosts were off are renewed at the start", async () => {
    const run = await startScenario(3, 1);
    await run.serve(SIX);
    for (const host of run.swarm.hosts) host.crash("power");
    run.swarm.suspend(100 * 24 * HOUR_MS);
    await run.settle(Promise.all(run.swarm.hosts.map((host) => host.start())));
    await run.heal();
    expect(run.processes()).toHaveLength(6);
  });

  test("of a replaced root let a node return that missed the rotation", async () => {
    const run = await startScenario(3, 1);
    const { root } = run.host(4).member!.identity.trust!;
    run.host(4).crash("power");
    await run.advance(30_000);
    await run.changeSwarm({ forceRotate: 1 });
    await run.advance(60_000);
    await run.settle(run.host(4).start());
    await run.heal();
    expect(run.host(4).member!.identity.trust!.root).not.toBe(root);
  });
});

test("with autolock, a restarted manager needs the key, and its tasks continue", async () => {
  const run = await startScenario(3, 0);
  const before = await run.serve(SIX);
  await run.changeSwarm({ autolock: true });
  await run.advance(2_000);
  const key = await run.settle(run.host(1).membership.unlockKey!());
  await run.settle(run.host(2).stop());
  await run.settle(run.host(2).start());
  expect(stateOf(run, 2)).toBe("locked");
  const { membership } = run.host(2);
  await expect(run.settle(membership.unlock!(BACKUP_KEY))).rejects.toMatchObject({
    code: "wrong-key",
  });
  await run.settle(membership.unlock!(key));
  await run.heal();
  expect(run.processes()).toEqual(before);
});

test("a removed node stops its tasks and forgets its networks", async () => {
  const run = await startScenario(1, 1);
  const port = {
    name: "",
    protocol: "tcp",
    targetPort: 80,
    publishedPort: 80,
    publishMode: "ingress",
  } as const;
  await run.serve({ ...SIX, endpoint: { mode: "vip", ports: [port] } });
  expect(run.host(2).tables.services.size).toBe(1);
  await run.settle(run.control.removeNode({ id: run.node(2).id, force: true }));
  await run.heal();
  expect([stateOf(run, 2), run.host(2).tables.networks.size]).toEqual(["error", 0]);
});

test("a backup restores the swarm on an empty disk, and the worker returns to it", async () => {
  const run = await startScenario(1, 1);
  await run.serve(SIX);
  const kept = run.host(2).tasks.running();
  const backup = await run.settle(run.host(1).membership.backup!(BACKUP_KEY).then(buffer));
  run.host(1).wipe();
  await run.settle(run.host(1).start());
  const request = {
    ...AS_STARTED,
    key: BACKUP_KEY,
    availability: undefined,
    withoutNodes: false,
    dryRun: false,
  };
  await run.settle(run.host(1).membership.restore!({ ...request, file: Readable.from([backup]) }));
  await run.advance(60_000);
  expect(findDifference(run.swarm)).toBeUndefined();
  expect(run.host(2).tasks.running()).toEqual(expect.arrayContaining([...kept]));
});

test("a node that stops with its tasks ends them before it leaves, and they are replaced at once", async () => {
  const run = await startScenario(1, 1);
  await run.serve(SIX);
  await run.settle(run.host(2).stop({ stopTasks: true }));
  expect(run.host(2).tasks.running()).toEqual([]);
  expect(await run.timeUntil(() => run.processes().length === 6)).toBeLessThan(10_000);
});
