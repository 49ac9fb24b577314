import { expect, onTestFinished, test, vi } from "vitest";
import { createMemoryNetwork } from "./memory-network.ts";

test("members with the same view open no streams", async () => {
  const network = createMemoryNetwork();
  onTestFinished(network.stopAll);
  const drivers = ["a", "b", "c"].map((name) => network.add(name));
  for (const driver of drivers) driver.start();
  const joins = drivers.slice(1).map((driver) => driver.join([network.addressOf("a")]));
  await network.advance(5_000, 50);
  await Promise.all(joins);
  const accepts = drivers.map((driver) => vi.spyOn(driver, "acceptStream"));
  await network.advance(35_000, 50);
  for (const accept of accepts) expect(accept).not.toHaveBeenCalled();
});

test("a member does not wake for the timeout of a probe that was answered", async () => {
  const network = createMemoryNetwork();
  onTestFinished(network.stopAll);
  let wakeUps = 0;
  const setTimer = (delayMs: number, run: () => void) =>
    network.clock.setTimer(delayMs, () => {
      wakeUps += 1;
      run();
    });
  const config = {
    probeIntervalMs: 1_000,
    syncIntervalMs: Infinity,
    reconnectIntervalMs: Infinity,
  };
  const driver = network.add("a", { config, clock: { ...network.clock, setTimer } });
  for (const each of [driver, network.add("b")]) each.start();
  await Promise.all([driver.join([network.addressOf("b")]), network.advance(10_000, 50)]);
  wakeUps = 0;
  await network.advance(10_000, 50);
  expect(wakeUps).toBe(10);
});
