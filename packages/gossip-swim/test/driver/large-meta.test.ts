import { afterEach, expect, test } from "vitest";
import { createMemoryNetwork } from "./memory-network.ts";

const network = createMemoryNetwork();
afterEach(() => {
  network.stopAll();
});

test("large meta reaches all members, also those whose first fetch failed", async () => {
  const names = ["a", "b", "c"];
  const [a, b, c] = names.map((name) => network.add(name));
  for (const driver of [a!, b!, c!]) driver.start();
  const joins = [b!, c!].map((driver) => driver.join([network.addressOf("a")]));
  await network.advance(1000);
  await Promise.all(joins);

  const meta = new Uint8Array(100_000).fill(7);
  a!.update({ meta });
  // The news is spread, but whoever asks now gets no answer.
  network.refuseStreams("a");
  await network.advance(1000);
  for (const driver of [b!, c!]) expect(driver.member("a")!.meta.length).toBe(0);
  network.acceptStreams("a");
  await network.advance(20_000);
  for (const driver of [b!, c!]) expect(driver.member("a")!.meta.length).toBe(100_000);
});
