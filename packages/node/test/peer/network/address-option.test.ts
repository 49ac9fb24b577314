import { describe, expect, it } from "vitest";
import {
  parseAddressOption,
  resolveListenAddress,
} from "../../../src/peer/network/address-option.ts";
import { createFakeHost } from "../../support/fake-host.ts";

describe("an address from the user", () => {
  it.each([
    ["10.0.0.1:5", "10.0.0.1", 5],
    [" 10.0.0.1 ", "10.0.0.1", undefined],
    ["::1", "::1", undefined],
    ["[::1]", "::1", undefined],
    ["[fd00::1]:2378", "fd00::1", 2378],
    ["eth0", "eth0", undefined],
    ["my-host.example:0", "my-host.example", 0],
  ])("%s is accepted", (text, host, port) => {
    expect(parseAddressOption(text, "--listen-addr")).toEqual({ host, port });
  });

  it.each([
    ["", "expected an address"],
    [":2377", "expected an address"],
    ["my host", "expected an address"],
    ["[10.0.0.1]:1", "expected an address"],
    ["1:2:3", 'the port must be a number from 1 to 65535, not "2:3"'],
    ["10.0.0.1:", 'not ""'],
    ["10.0.0.1:99999", 'not "99999"'],
    ["10.0.0.1:http", 'not "http"'],
  ])("%s is refused with the reason", (text, reason) => {
    expect(() => parseAddressOption(text, "--listen-addr")).toThrow(
      expect.objectContaining({
        code: "invalid-argument",
        message: expect.stringContaining(reason) as string,
      }),
    );
  });

  it.each([
    ["eth0", "10.0.0.1", 2377],
    ["eth2:5", "fd00::1", 5],
    ["lo", "127.0.0.1", 2377],
    ["here", "10.0.0.1", 2377],
    ["::", "::", 2377],
  ])("%s is accepted as a listen address", async (text, host, port) => {
    await expect(resolveListenAddress(text, createFakeHost())).resolves.toEqual({ host, port });
  });

  it("an interface with several addresses and an unknown name are refused", async () => {
    await expect(resolveListenAddress("eth1", createFakeHost())).rejects.toThrow(
      "interface eth1 has several addresses. Use one of 192.168.0.1, 192.168.0.2. Nothing changed.",
    );
    await expect(resolveListenAddress("eth9", createFakeHost())).rejects.toThrow(
      '"eth9" is neither a known host name nor a network interface with an address. This machine has lo, eth0, eth1',
    );
  });
});
