import { expect, test } from "vitest";
import { replacementAddressOf } from "../../src/membership/address/replacement.ts";
import { observeAddress } from "../../src/peer/network/address-record.ts";
import { createFakeHost } from "../support/fake-host.ts";

const OWN = "10.0.0.1";
const ADDRESSES = { listenAddress: "0.0.0.0:2377", advertiseAddress: `${OWN}:2377` };

const machine = (addresses: string[], interfaceName = "eth0") =>
  createFakeHost({ addresses: () => addresses.map((address) => ({ interfaceName, address })) });

test.each([
  ["one new address", [], machine(["10.0.0.2", "fd00::1"]), "10.0.0.2"],
  [
    "one new address beside a known one",
    ["10.0.0.9"],
    machine(["10.0.0.9", "10.0.0.2"]),
    "10.0.0.2",
  ],
  ["only a known address", ["10.0.0.9"], machine(["10.0.0.9"]), undefined],
  ["one new address for two", ["10.0.0.9"], machine(["10.0.0.2"]), undefined],
  ["two new addresses", [], machine(["10.0.0.2", "10.0.0.3"]), undefined],
  ["another interface", [], machine(["10.0.0.2"], "eth1"), undefined],
  ["no answer from DHCP", [], machine(["169.254.3.4"]), undefined],
  ["a public address", [], machine(["203.0.113.9"]), undefined],
])("the successor with %s", (_, others, now, successor) => {
  const record = observeAddress(ADDRESSES, machine([OWN, ...others]))!;
  expect(replacementAddressOf(record, { listenAddress: undefined }, now)).toBe(successor);
});

test.each([
  [`${OWN}:2377`, undefined, undefined],
  [undefined, OWN, undefined],
  ["0.0.0.0:2377", "eth0", "10.0.0.2"],
])("the successor with the options %s and %s", (listenAddress, advertiseAddress, successor) => {
  const record = observeAddress(ADDRESSES, machine([OWN]))!;
  expect(
    replacementAddressOf(record, { listenAddress, advertiseAddress }, machine(["10.0.0.2"])),
  ).toBe(successor);
});

test("behind NAT, only a listen address is recorded", () => {
  const host = machine(["172.31.0.2"]);
  expect(observeAddress(ADDRESSES, host)).toBeUndefined();
  const listening = { ...ADDRESSES, listenAddress: "172.31.0.2:2377" };
  expect(observeAddress(listening, host)?.address).toBe("172.31.0.2");
});
