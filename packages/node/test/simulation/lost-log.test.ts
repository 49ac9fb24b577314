// One of three managers has lost entries of its Raft log.
import { expect, test } from "vitest";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";
import { type Scenario, startScenario } from "./scenario.ts";

const LOG = `${DATA_DIRECTORY}/raft`;
const LOST = /has lost its Raft log.*It does not vote/;

const raftIdOf = (run: Scenario) => run.host(2).member?.identity.manager?.raftId;

test("with an older copy of its log it does not vote, keeps its task, and rejoins when there is a quorum", async () => {
  const run = await startScenario(3, 0);
  await run.untilServing(1, 3);
  const before = run.processes();
  const [formerId, { disk }] = [raftIdOf(run), run.host(2)];
  await run.settle(run.host(2).stop());
  await disk.copy(LOG, "/copy");
  await run.start(2);
  await run.converge();
  run.kill(3);
  await run.call(1, ({ secrets }) => secrets.create({ Name: "confirmed", Data: "a2V5" }));
  await run.write(1);
  run.kill(1, 2);
  await disk.byHand().remove(LOG);
  await disk.copy("/copy", LOG);

  await run.start(2, 3);
  expect((await run.info(2)).Error).toMatch(LOST);
  expect((await run.info(2)).Error).not.toContain("force-new-cluster");
  await expect(run.call(2, ({ secrets }) => secrets.list())).rejects.toThrow(LOST);
  await expect(run.call(2, ({ swarm }) => swarm.recover())).rejects.toThrow(
    /cannot be recovered here/,
  );
  await expect(run.call(3, ({ secrets }) => secrets.list())).rejects.toThrow(
    /does not have a leader/,
  );
  expect(run.processes()).toEqual(before);

  await run.start(1);
  await run.converge();
  expect(raftIdOf(run)).not.toBe(formerId);
  for (const host of [1, 2, 3]) await run.call(host, ({ secrets }) => secrets.inspect("confirmed"));
});

test("with an older copy of its whole directory it elects no manager that is behind", async () => {
  const run = await startScenario(3, 0);
  const [formerId, { disk }] = [raftIdOf(run), run.host(2)];
  await run.settle(run.host(2).stop());
  await disk.copy(DATA_DIRECTORY, "/copy");
  await run.start(2);
  await run.converge();
  await run.write(1);
  await run.advance(7_000);
  run.kill(3);
  await run.call(1, ({ secrets }) => secrets.create({ Name: "confirmed", Data: "a2V5" }));
  run.kill(1, 2);
  await disk.byHand().remove(DATA_DIRECTORY);
  await disk.copy("/copy", DATA_DIRECTORY);

  await run.start(2, 3);
  await run.advance(10_000);
  expect((await run.info(2)).Error).toMatch(LOST);
  expect((await run.info(2)).Error).not.toContain("replaceMember");

  await run.start(1);
  await run.converge();
  expect(raftIdOf(run)).not.toBe(formerId);
  for (const host of [1, 2, 3]) await run.call(host, ({ secrets }) => secrets.inspect("confirmed"));
});

test.each([
  ["its log", /^raft/],
  ["its log and its witness", /^(raft|witness)/],
])("without %s it rejoins with a new Raft id, and votes", async (_, lost) => {
  const run = await startScenario(3, 0);
  const formerId = raftIdOf(run);
  run.kill(2);
  const files = run.host(2).disk.byHand();
  for (const name of await files.list(DATA_DIRECTORY)) {
    if (lost.test(name)) await files.remove(`${DATA_DIRECTORY}/${name}`);
  }
  await run.start(2);
  await run.converge();
  expect(raftIdOf(run)).not.toBe(formerId);
  run.kill(1);
  await run.write(2, 3);
});

test("it votes again if its log is put back after the group has removed its member", async () => {
  const run = await startScenario(3, 0);
  const { disk } = run.host(2);
  await run.settle(run.host(2).stop());
  await disk.copy(LOG, "/copy");
  await disk.byHand().remove(LOG);
  await run.start(2);
  // So it cannot store a new Raft id.
  disk.isReadOnly = true;
  await run.timeUntil(() => run.node(2).manager === undefined);
  run.kill(2);
  disk.isReadOnly = false;
  await disk.copy("/copy", LOG);
  await run.start(2);
  await run.advance(10_000);
  await run.converge();
  run.kill(1);
  await run.write(2, 3);
});
