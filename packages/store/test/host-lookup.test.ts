import type { Connection } from "@waggle/transport";
import { expect, test } from "vitest";
import { withHostLookup } from "../src/host-lookup.ts";
import type { Network } from "../src/network.ts";
import { Site } from "./simulation/site.ts";

async function setUp() {
  const { world } = await Site.create(1);
  const dns = { lookups: 0, answer: () => Promise.resolve("10.0.0.1") };
  const peer = { isUp: true };
  const inner: Partial<Network> = {
    dial: (remote) =>
      peer.isUp ? Promise.resolve({ remote } as Connection) : Promise.reject(new Error("refused")),
  };
  const network = withHostLookup(
    inner as Network,
    world.clock,
    () => ((dns.lookups += 1), dns.answer()),
  );
  const dial = async () =>
    (await world.settle(network.dial({ host: "app-0", port: 1 }, { protocol: "a/1" }))).remote.host;
  return { dns, peer, dial };
}

test("each dial follows the name to its current address", async () => {
  const { dns, dial } = await setUp();
  dns.answer = () => Promise.reject(new Error("not yet"));
  await expect(dial()).rejects.toThrow("not yet");
  for (const ip of ["10.0.0.1", "10.0.0.2"]) {
    dns.answer = () => Promise.resolve(ip);
    expect(await dial()).toBe(ip);
  }
});

test("while DNS fails or hangs, dials use the last address, and lookups do not pile up", async () => {
  const { dns, dial } = await setUp();
  await dial();
  dns.answer = () => Promise.reject(new Error("no server"));
  expect(await dial()).toBe("10.0.0.1");
  dns.answer = () => new Promise(() => undefined);
  expect([await dial(), await dial(), await dial()]).toEqual(Array(3).fill("10.0.0.1"));
  expect(dns.lookups).toBe(3);
});

test("if the last address fails too, the dial reports the failed lookup", async () => {
  const { dns, peer, dial } = await setUp();
  peer.isUp = false;
  await expect(dial()).rejects.toThrow("refused");
  dns.answer = () => Promise.reject(new Error("no such name"));
  await expect(dial()).rejects.toThrow("no such name");
});
