import { formatAddress } from "@waggle/transport";
import { describe, expect, it } from "vitest";
import type { Host } from "../../src/base/addresses.ts";
import {
  type AddressRequest,
  chooseAddresses,
  resolveLocalAddress,
  memberAddresses,
} from "../../src/peer/network/member-addresses.ts";
import { createFakeHost } from "../support/fake-host.ts";

/**
 * Returns the listen address and the advertised address of a member. It gets every port that it
 * requests, and 5000 for port 0.
 */
async function chosen(request: Partial<AddressRequest>, host: Host = createFakeHost()) {
  const { listen, advertise } = await chooseAddresses(
    { started: undefined, listenAddress: "", advertiseAddress: "", ...request },
    host,
  );
  const port = listen.port === 0 ? 5000 : listen.port;
  const { listenAddress, advertiseAddress } = memberAddresses({ ...listen, port }, advertise);
  expect(listenAddress).toBe(formatAddress({ ...listen, port }));
  return `${listenAddress} ${advertiseAddress}`;
}

describe("the addresses of a new member", () => {
  it("have no other address for the traffic of networks", async () => {
    const both = { advertiseAddress: "eth0", dataPathAddress: "eth0" };
    expect(await chosen(both)).toBe("10.0.0.1:2377 10.0.0.1:2377");
    await expect(chosen({ ...both, dataPathAddress: "192.168.0.2" })).rejects.toMatchObject({
      code: "invalid-argument",
      message: expect.stringContaining("nodes use one address for everything") as string,
    });
  });

  it.each<[string, Partial<AddressRequest>, string]>([
    ["all addresses by default", {}, "0.0.0.0:2377 10.0.0.1:2377"],
    [
      "the same for Docker's default",
      { listenAddress: "0.0.0.0:2377" },
      "0.0.0.0:2377 10.0.0.1:2377",
    ],
    ["the address of run", { started: "10.0.0.1:0" }, "10.0.0.1:5000 10.0.0.1:5000"],
    ["the address of init", { listenAddress: "eth0:2400" }, "10.0.0.1:2400 10.0.0.1:2400"],
    [
      "the same address for run and init",
      { started: "10.0.0.1:0", listenAddress: "10.0.0.1:7" },
      "10.0.0.1:7 10.0.0.1:7",
    ],
    [
      "the advertised address, if it is this machine's",
      { advertiseAddress: "eth0" },
      "10.0.0.1:2377 10.0.0.1:2377",
    ],
    ["an advertised name", { advertiseAddress: "here:9" }, "10.0.0.1:9 here:9"],
    [
      "a router's address, if there is a listen address",
      { started: "10.0.0.1:2377", advertiseAddress: "203.0.113.9:80" },
      "10.0.0.1:2377 203.0.113.9:80",
    ],
    [
      "the address that reaches the manager, if it listens on all",
      { started: "0.0.0.0:2377", remote: "10.0.0.7" },
      "0.0.0.0:2377 10.0.0.1:2377",
    ],
    ["all, behind NAT", { advertiseAddress: "203.0.113.9" }, "0.0.0.0:2377 203.0.113.9:2377"],
    [
      "all, behind NAT with a name",
      { advertiseAddress: "elsewhere" },
      "0.0.0.0:2377 elsewhere:2377",
    ],
    [
      "the advertised port, behind NAT",
      { advertiseAddress: "203.0.113.9:7" },
      "0.0.0.0:7 203.0.113.9:7",
    ],
    [
      "Docker's default, behind a router that changes the port",
      { advertiseAddress: "203.0.113.9:7", listenAddress: "0.0.0.0:2377" },
      "0.0.0.0:2377 203.0.113.9:7",
    ],
    [
      "one of several, if it listens on all",
      { started: "[::]:2377", advertiseAddress: "192.168.0.2" },
      "[::]:2377 192.168.0.2:2377",
    ],
  ])("%s", async (_name, request, expected) => {
    expect(await chosen(request)).toBe(expected);
  });

  it.each<[string, Partial<AddressRequest>]>([
    [
      "started with `run --listen-addr 10.0.0.1:2377`",
      { started: "10.0.0.1:2377", listenAddress: "10.0.0.1:7" },
    ],
    [
      "listens on 127.0.0.1 only. Start it with `swarm-node run --listen-addr 10.0.0.1:2377`",
      { started: "127.0.0.1:0", advertiseAddress: "10.0.0.1" },
    ],
    ["listens on 127.0.0.1 only", { started: "127.0.0.1:0", advertiseAddress: "203.0.113.9" }],
    ["listens on 127.0.0.1 only", { started: "127.0.0.1:0", advertiseAddress: "here" }],
    ["other nodes cannot connect to it", { advertiseAddress: "0.0.0.0" }],
    ["other nodes cannot connect to it", { started: "10.0.0.1:1", advertiseAddress: "10.0.0.1:0" }],
    ["10.0.0.1 on eth0, 192.168.0.1 on eth1", { started: "0.0.0.0:2377" }],
  ])("refuses addresses that others cannot use: %s", async (reason, request) => {
    await expect(chosen(request)).rejects.toMatchObject({
      code: "invalid-argument",
      message: expect.stringMatching(/Nothing changed\./) as string,
    });
    await expect(chosen(request)).rejects.toThrow(reason);
  });

  it("uses the machine's only address if it listens on all, or loopback if there is none", async () => {
    const host = (...names: string[]): Host =>
      createFakeHost({
        addresses: () =>
          createFakeHost()
            .addresses()
            .filter(({ interfaceName }) => names.includes(interfaceName)),
      });
    const request = { started: "0.0.0.0:1" };
    expect(await chosen(request, host("lo", "eth0", "eth2", "docker0"))).toBe(
      "0.0.0.0:1 10.0.0.1:1",
    );
    expect(await chosen(request, host("lo", "eth2"))).toBe("0.0.0.0:1 [fd00::1]:1");
    expect(await chosen(request, host("lo", "docker0"))).toBe("0.0.0.0:1 127.0.0.1:1");
  });

  it.each([
    ["wglan", "10.0.0.1"],
    ["br-lan", "10.0.0.1"],
    ["br-3f2a9c41d07e", "127.0.0.1"],
    ["wgl-4097", "127.0.0.1"],
    ["wgle-1a2b", "127.0.0.1"],
  ])("with 10.0.0.1 on %s as the only address, advertises %s", async (interfaceName, address) => {
    const host = createFakeHost({ addresses: () => [{ interfaceName, address: "10.0.0.1" }] });
    expect(await chosen({ started: "0.0.0.0:1" }, host)).toBe(`0.0.0.0:1 ${address}:1`);
  });
});

it.each([
  ["0.0.0.0:2377", "192.168.0.2:2377", "192.168.0.2"],
  ["0.0.0.0:2377", "203.0.113.9:2377", "10.0.0.1"],
  ["192.168.0.1:2377", "203.0.113.9:2377", "192.168.0.1"],
])(
  "a member that listens on %s and advertises %s has its tunnels at %s",
  async (listenAddress, advertiseAddress, local) => {
    expect(await resolveLocalAddress({ listenAddress, advertiseAddress }, createFakeHost())).toBe(
      local,
    );
  },
);
