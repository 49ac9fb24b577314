import { type Address, type Connection, formatAddress } from "@waggle/transport";
import { expect, test } from "vitest";
import type { NodeNetwork } from "../../../src/peer/network/node-network.ts";
import { ManagerDialer } from "../../../src/manager/raft/manager-dialer.ts";
import { systemClock } from "../../../src/system/clock.ts";

/** A dialer whose directory has only manager 1. */
function setup(
  announced: Readonly<Record<string, Address>> = {},
  checkManager = () => Promise.resolve(),
) {
  let dialled = "";
  const dial: NodeNetwork["dial"] = (to, _, options) => {
    dialled = `${options?.nodeId} at ${formatAddress(to)}`;
    return Promise.resolve({} as Connection);
  };
  const dialer = new ManagerDialer({
    network: { dial, clock: systemClock, address: { host: "0.0.0.0", port: 2377 } },
    gossip: { addressOf: (nodeId) => announced[nodeId] },
    releases: { checkManager },
    peers: { all: () => [{ raftId: 1, nodeId: "known", address: "10.0.0.1:1" }] },
  });
  /** Returns a function that closes the connection. */
  const connect = (raftId: number, nodeId: string) => {
    const { promise: closed, resolve } = Promise.withResolvers<undefined>();
    const remote = { host: "10.0.0.9", port: 50_000 };
    dialer.addSender({ remote, closed } as unknown as Connection, { raftId, nodeId });
    return () => (resolve(undefined), closed);
  };
  return { connect, target: (raftId: number) => dialer.dial(raftId, "raft/1").then(() => dialled) };
}

test("an unknown sender is dialled at its address in gossip, or else at its host and this node's port", async () => {
  const { connect, target } = setup({ announced: { host: "10.0.0.2", port: 2 } });
  connect(2, "announced");
  connect(3, "silent");
  expect(await target(2)).toBe("announced at 10.0.0.2:2");
  expect(await target(3)).toBe("silent at 10.0.0.9:2377");
});

test("a manager of an unsupported release is not dialled", async () => {
  const { target } = setup({}, () => Promise.reject(new Error("too old")));
  await expect(target(1)).rejects.toThrow("too old");
});

test("a sender does not replace a known manager", async () => {
  const { connect, target } = setup();
  connect(1, "other");
  expect(await target(1)).toBe("known at 10.0.0.1:1");
});

test("a sender is forgotten with its last connection", async () => {
  const { connect, target } = setup();
  const [closeFirst, closeSecond] = [connect(2, "new"), connect(2, "new")];
  await closeFirst();
  expect(await target(2)).toContain("new");
  await closeSecond();
  await expect(target(2)).rejects.toThrow("the address of manager 2 is unknown");
});
