// @module-tag hosts
import { afterAll, beforeAll, expect, test } from "vitest";
import { openStoredSwarm, type StoredSwarm } from "./open-stored-swarm.ts";

let swarm: StoredSwarm;
beforeAll(async () => {
  swarm = await openStoredSwarm("state-3", ["m1", "w1"]);
});
afterAll(() => swarm.close());

test("a stored swarm does not repeat its jobs, and remembers which resources tasks need", async () => {
  const { client } = swarm.nodes[0]!;
  const listServices = () => client.services.list({ status: true });
  const counts = async () => {
    const services = await listServices();
    return Object.fromEntries(services.map((one) => [one.Spec.Name, one.ServiceStatus]));
  };
  await swarm.runningAgain("web", 2);
  expect(await counts()).toMatchObject({
    import: { RunningTasks: 0, CompletedTasks: 3 },
    setup: { RunningTasks: 0, CompletedTasks: 2 },
  });
  // The node offers its GPU only with an option of `run`, which this start does not have.
  const compute = (await listServices()).find(({ Spec }) => Spec.Name === "compute");
  const whyWaiting = async () =>
    (await client.tasks.list()).find(
      ({ ServiceID, Status }) => ServiceID === compute?.ID && Status.State === "pending",
    )?.Status.Err;
  await expect.poll(whyWaiting).toMatch(/GPU/);
});
