import { afterEach, expect, test } from "vitest";
import type { Metrics } from "../../src/driver/index.ts";
import { createMemoryNetwork } from "./memory-network.ts";

const network = createMemoryNetwork();
afterEach(() => {
  network.stopAll();
});

/** A registry that remembers the sums. */
function createRegistry() {
  const values = new Map<string, () => number>();
  const sum = (name: string) => {
    let total = 0;
    values.set(name, () => total);
    return (by: number) => void (total += by);
  };
  const metrics: Metrics = {
    counter: (name) => ({ add: sum(name) }),
    gauge: (name, _help, read) => void values.set(name, read),
    histogram: (name) => ({ observe: sum(name) }),
  };
  return { metrics, read: (name: string) => values.get(name)?.() };
}

test("metrics report members, sent messages and events", async () => {
  const registry = createRegistry();
  const a = network.add("a", { metrics: registry.metrics });
  const b = network.add("b");
  a.start();
  b.start();
  const join = b.join([network.addressOf("a")]);
  await network.advance(2000);
  await join;
  expect(registry.read("swim_members_alive")).toBe(2);
  expect(registry.read("swim_join_total")).toBe(1);
  a.handleDatagram(network.addressOf("b"), Uint8Array.of(99));
  const { packetsSent, packetsReceived } = a.counts();
  expect(packetsReceived).toBeGreaterThan(1);
  expect(registry.read("swim_packets_sent_total")).toBe(packetsSent);
  expect(registry.read("swim_packets_received_total")).toBe(packetsReceived);
  expect(registry.read("swim_malformed_total")).toBe(1);
  network.freeze(3000);
  await network.advance(20);
  expect(registry.read("swim_stall_seconds")).toBeGreaterThan(2.9);
  expect(registry.read("swim_health_score")).toBe(1);
  network.silence("b");
  await network.advance(20_000);
  expect(registry.read("swim_failed_total")).toBe(1);
  expect(registry.read("swim_members_dead")).toBe(1);
});
