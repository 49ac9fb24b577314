import { describe, expect, test } from "vitest";
import { DATA_DIRECTORY } from "../../src/testing/host.ts";
import { startScenario } from "./scenario.ts";

const NEW = "192.168.7.7";

describe.each([
  ["a worker", 1, 2],
  ["the only manager", 1, 1],
  ["one of two managers", 2, 2],
  ["the leader of three managers", 3, 1],
])("%s follows its machine's address", (_, managers, moved) => {
  test.each(["at a reboot", "while it runs"])("%s", async (when) => {
    const run = await startScenario(managers, 1);
    run.host(moved).changeAddress(NEW);
    if (when === "at a reboot") {
      run.host(moved).crash("power");
      await run.start(moved);
    }
    await run.advance(40_000);
    expect(run.node(moved).status).toMatchObject({ state: "ready", address: `${NEW}:2377` });
    expect((await run.info(moved)).Error).toBe("");
    await run.untilServing(1, managers + 1);
  });
});

test("a node that may not follow names both addresses, until its own returns", async () => {
  const run = await startScenario(1, 1);
  const { ip } = run.host(2);
  run.host(2).changeAddress("203.0.113.9");
  await run.advance(20_000);
  expect((await run.info(2)).Error).toMatch(/192.168.0.2 on eth0.*--advertise-addr 203.0.113.9`/);
  run.host(2).changeAddress(ip);
  await run.advance(6_000);
  expect((await run.info(2)).Error).toBe("");
});

test("with a full disk, a node follows when there is room again", async () => {
  const run = await startScenario(1, 1);
  run.host(2).disk.isFull = true;
  run.host(2).changeAddress(NEW);
  await run.advance(20_000);
  await run.restart(2);
  expect(await run.info(2)).toMatchObject({ LocalNodeState: "active", NodeAddr: "192.168.0.2" });
  run.host(2).disk.isFull = false;
  await run.timeUntil(() => run.node(2).status.address === `${NEW}:2377`);
});

test("a node that never had its address on an interface stays, and says where others see it", async () => {
  const run = await startScenario(1, 1);
  run.kill(2);
  await run.host(2).disk.byHand().remove(`${DATA_DIRECTORY}/address.json`);
  run.host(2).changeAddress(NEW);
  await run.start(2);
  await run.advance(30_000);
  expect((await run.info(2)).Error).toMatch(
    /192.168.0.2, and its connections come from 192.168.7.7/,
  );
  expect(await run.explain(2)).toContain("node-condition");
});

test("a node that listens only on the address of its `init` moves that too", async () => {
  const run = await startScenario(0, 0);
  const host = run.swarm.addHost();
  await run.start(1);
  await run.call(1, ({ swarm }) => swarm.init({ AdvertiseAddr: host.ip }));
  await run.advance(1_000);
  host.changeAddress(NEW);
  await run.restart(1);
  expect(host.member?.identity.listenAddress).toBe(`${NEW}:2377`);
});
