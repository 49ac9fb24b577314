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
