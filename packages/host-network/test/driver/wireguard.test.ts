import { expect, test } from "vitest";
import type { HostConfig } from "../../src/core/config.ts";
import { WireGuard } from "../../src/driver/wireguard.ts";
import type { HostSystem } from "../../src/system.ts";

test("a device without a key is read as one without an address", async () => {
  const link = { ifname: "wgle-1", flags: ["UP"], mtu: 1400, addr_info: [{ local: "fe80::1" }] };
  const run = (program: string) => {
    const output = program === "wg" ? "(none)\t(none)\t0\toff\n" : JSON.stringify([link]);
    return Promise.resolve({ exitCode: 0, output, errors: "" });
  };
  const config = { devicePrefix: "wgl", publicKey: `${"A".repeat(43)}=` } as HostConfig;
  const wireGuard = new WireGuard({ run } as unknown as HostSystem, config, "");
  expect(await wireGuard.read()).toMatchObject([{ name: "wgle-1", address: "" }]);
});
