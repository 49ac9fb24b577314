// A follower recovers the swarm after the other two managers are lost.
import type { Client } from "@waggle/client";
import { expect, test } from "vitest";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";
import { replicas, type Scenario, startScenario } from "./scenario.ts";

/**
 * No manager knows that the others will not return, so none may offer a command that splits the
 * swarm.
 */
const REMEDY = /^(?!.*force-new-cluster).*permanently lost, see `swarm-node init --help`/;
/** The request of that command. */
const FORCE_NEW_CLUSTER = {
  ListenAddr: "0.0.0.0:2377",
  AdvertiseAddr: "",
  DataPathAddr: "",
  DataPathPort: 0,
  ForceNewCluster: true,
  Spec: {
    Labels: null,
    Orchestration: {},
    Raft: {},
    Dispatcher: {},
    CAConfig: {},
    TaskDefaults: {},
  },
  AutoLockManagers: false,
  Availability: "active",
  DefaultAddrPool: null,
  SubnetSize: 24,
};

const recover = (client: Client) =>
  client.request("POST", "/swarm/init", { body: FORCE_NEW_CLUSTER });
const dryRun = ({ swarm }: Client) => swarm.recover({ DryRun: true });

/** Hosts 3 and 4 remain. */
async function loseQuorum(): Promise<Scenario> {
  const run = await startScenario(3, 1);
  await run.call(1, ({ secrets }) => secrets.create({ Name: "key", Data: "a2V5" }));
  await run.untilServing(1, 4);
  run.kill(1, 2);
  await run.timeUntil(() => !run.host(3).manager!.hasLeader());
  return run;
}

test("a recovery is refused if it is not necessary or not possible", async () => {
  const run = await startScenario(3, 1);
  await run.settle(run.swarm.addHost().start());
  for (const request of [recover, dryRun]) {
    const on = (host: number) => expect(run.call<unknown>(host, request)).rejects;
    await on(3).toThrow(/majority of this swarm's managers works.*Nothing changed/);
    await on(4).toThrow(/is a worker.*Nothing changed/);
    await on(5).toThrow(/not part of a swarm.*Nothing changed/);
  }
});

test("without a quorum, errors explain the recovery, and a dry run shows its effect", async () => {
  const run = await loseQuorum();
  expect((await run.info(3)).Error).toMatch(REMEDY);
  const { services, secrets, swarm } = run.host(3).client;
  const calls = [services.list(), secrets.create({ Name: "new", Data: "" }), swarm.leave()];
  await run.settle(Promise.all(calls.map((call) => expect(call).rejects.toThrow(REMEDY))));

  const plan = await run.call(3, dryRun);
  expect(plan).toMatchObject({ NodeID: run.host(3).nodeId, Nodes: 2, Services: 1, Backup: "" });
  expect(plan.RemovedManagers.map(({ Hostname }) => Hostname).sort()).toEqual(["host-1", "host-2"]);
  expect(await run.info(3)).toMatchObject({
    ControlAvailable: true,
    Error: expect.stringContaining("does not have a leader") as string,
  });
});

test("a node that is killed during the recovery can be recovered again", async () => {
  const run = await loseQuorum();
  const kept = run.host(4).tasks.running();
  const { client, disk } = run.host(3);
  const killed = expect(recover(client)).rejects.toThrow();
  const hasNewLog = async () => (await disk.list(DATA_DIRECTORY)).join().includes("raft-");
  await run.timeUntil(hasNewLog, 1);
  await run.restart(3);
  await run.settle(killed);
  await run.call(3, recover);
  await run.untilServing(3, 2);
  await run.call(3, ({ secrets }) => secrets.inspect("key"));
  expect(run.host(4).tasks.running()).toEqual(expect.arrayContaining([...kept]));
});

test("the worker keeps its tasks, and lost managers that return together must join again", async () => {
  const run = await startScenario(3, 1);
  await run.serve(replicas(4));
  const kept = run.host(4).tasks.running();
  run.kill(1, 2);
  await run.timeUntil(() => !run.host(3).manager!.hasLeader());
  await run.call(3, recover);
  await run.timeUntil(() => run.processes().length === 6);
  expect(await run.info(3)).toMatchObject({ Nodes: 2, Managers: 1, Error: "" });

  await run.start(1, 2);
  for (const host of [1, 2]) {
    await run.timeUntil(async () => {
      const info = await run.info(host);
      return !info.ControlAvailable && info.Error.includes("join again");
    });
  }
  expect(await run.info(3)).toMatchObject({ Nodes: 2, RemoteManagers: [{}] });
  for (const host of [1, 2]) {
    await run.call(host, ({ swarm }) => swarm.leave({ force: true }));
    await run.settle(run.swarm.join(run.host(host), "manager"));
  }
  await run.converge();
  expect(await run.info(3)).toMatchObject({ Nodes: 4, Managers: 3 });
  expect(run.host(4).tasks.running()).toEqual(expect.arrayContaining([...kept]));
});
