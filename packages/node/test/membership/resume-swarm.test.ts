import { createSwarmSecret } from "@waggle/swarm-identity";
import { expect, test } from "vitest";
import type { Identity } from "../../src/base/identity/identity.ts";
import { nodeKeyOf } from "../../src/migrations/shared-keys.ts";
import { resolveStartAddresses, applyListenAddress } from "../../src/membership/resume-swarm.ts";
import { createFakeHost } from "../support/fake-host.ts";

const swarmSecret = createSwarmSecret();

function managerAt(address: string, advertiseAddress = address): Identity {
  return {
    version: 1,
    nodeId: "n".repeat(25),
    nodeKey: nodeKeyOf(swarmSecret),
    manager: { raftId: 1, swarmSecret },
    listenAddress: address,
    advertiseAddress,
    managers: [],
  };
}

test("a manager changes its address only if the machine does not have the old one", () => {
  const host = createFakeHost();
  const here = managerAt("10.0.0.1:2377");
  expect(applyListenAddress(undefined, here, host)).toBe(here);
  expect(applyListenAddress("10.0.0.1:0", here, host)).toBe(here);
  expect(() => applyListenAddress("192.168.0.1:2377", here, host)).toThrow(/would not find it/);
  expect(applyListenAddress("10.0.0.1:2377", managerAt("10.7.7.7:2377"), host)).toEqual(here);
});

test("the advertised address stays if it is not the listen address", () => {
  const behindRouter = managerAt("10.0.0.1:2377", "203.0.113.9:2377");
  expect(applyListenAddress("192.168.0.1:2377", behindRouter, createFakeHost())).toEqual({
    ...behindRouter,
    listenAddress: "192.168.0.1:2377",
  });
});

test("with an advertised address, a manager moves although the machine still has the old one", async () => {
  const host = createFakeHost();
  const here = managerAt("10.0.0.1:2377");
  const start = (listenAddress: string | undefined, advertiseAddress: string | undefined) =>
    resolveStartAddresses({ listenAddress, advertiseAddress }, here, host);
  expect(await start(undefined, undefined)).toBe(here);
  expect(await start(undefined, "10.0.0.1:2377")).toBe(here);
  expect(await start("192.168.0.1:0", "192.168.0.1")).toEqual(managerAt("192.168.0.1:2377"));
  expect(await start(undefined, "203.0.113.9:80")).toEqual(
    managerAt("10.0.0.1:2377", "203.0.113.9:80"),
  );
  await expect(start(undefined, "192.168.0.1")).rejects.toThrow(/listens on 10\.0\.0\.1 only/);
  // The machine got another address, so the old one cannot be used for listening.
  const gone = managerAt("10.7.7.7:2377");
  const options = { listenAddress: undefined, advertiseAddress: "10.0.0.1" };
  expect(await resolveStartAddresses(options, gone, host)).toEqual(here);
});

test("a node whose interface is down at its start does not move to all addresses", async () => {
  const late = managerAt("10.7.7.7:2377");
  const options = { listenAddress: undefined, advertiseAddress: "10.7.7.7" };
  expect(await resolveStartAddresses(options, late, createFakeHost())).toBe(late);
});
