import { expect, test } from "vitest";
import { assertReachable } from "../../../src/protocols/join/assert-reachable.ts";

/** A manager with the private address 10.0.0.4, behind 203.0.113.1. Only its own port answers. */
const options = {
  manager: { managers: () => [{ nodeId: "one", raftId: 1, address: "203.0.113.1:2377" }] },
  probe: (address: string) =>
    address === "10.0.0.4:2377" ? Promise.resolve() : Promise.reject(new Error("no answer")),
  isThisMachine: (host: string) => host === "10.0.0.4",
};

test.each([
  ["172.31.2.2:2377", "no answer", "203.0.113.2"],
  ["172.31.2.2:2400", "no answer", "203.0.113.2:2400"],
  ["10.0.0.4:2377", "that is the address of a manager", "203.0.113.2"],
])(
  "a node behind NAT that advertises %s learns which address to give",
  async (address, reason, advised) => {
    await expect(assertReachable(address, "203.0.113.2", options)).rejects.toThrow(
      `the manager cannot reach this node at ${address}: ${reason}. Nothing changed. The manager saw this node's connection` +
        ` come from 203.0.113.2. If that address leads to this machine, join again with \`--advertise-addr ${advised}\`.`,
    );
  },
);

test("a node that advertises the address of its connection learns which port to open", async () => {
  const refusal = assertReachable("203.0.113.2:2377", "203.0.113.2", options);
  await expect(refusal).rejects.toThrow("open TCP and UDP port 2377 of this node");
  await expect(refusal).rejects.not.toThrow("--advertise-addr");
});
