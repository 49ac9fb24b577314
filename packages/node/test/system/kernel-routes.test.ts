import { endianness } from "node:os";
import { expect, test } from "vitest";
import {
  parseIpv6RouteTable,
  parseRouteTable,
  readRouteTable,
  selectRoutes,
} from "../../src/system/kernel-routes.ts";

const TABLE = `Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
eth0 00000000 0101A8C0 0003 0 0 0 00000000 0 0 0
tun0 00000080 0100080A 0003 0 0 0 00000080 0 0 0
tun0 0000000A 0100080A 0003 0 0 0 000000FF 0 0 0
wgl-4097 0000140A 00000000 0001 0 0 0 00FFFFFF 0 0 0
* 0000150A 00000000 0201 0 0 0 00FFFFFF 0 0 0
eth0 0001A8C0 00000000 0001 0 0 0 80FFFFFF 0 0 0
eth1 0001A8C0 00000000 0001 0 0 5 80FFFFFF 0 0 0
eth0 0002A8C0 0000`;

test.skipIf(endianness() !== "LE")(
  "leaves out default routes, the swarm's own and a cut line",
  () => {
    expect(selectRoutes(parseRouteTable(TABLE))).toEqual([
      { subnet: "192.168.1.0/25", device: "eth0", isDirect: true },
      { subnet: "10.0.0.0/8", device: "tun0", isDirect: false },
    ]);
  },
);

test("of IPv6 routes, also leaves out the machine's own addresses", () => {
  const hex = (start: string): string => start.padEnd(32, "0");
  const line = (first: string, length: string, gateway: string, rest: string): string =>
    `${hex(first)} ${length} ${hex("")} 00 ${hex(gateway)} 00000100 00000001 00000000 ${rest}\n`;
  const table = [
    line("", "00", "fe80", "00000003     eth0"),
    line("fd000001", "40", "", "00000001     eth0"),
    line("fd000001", "80", "", "00300001     eth0"),
    line("fd000001000000000000000000000002", "80", "", "80200001     eth0"),
    line("20010db8", "20", "fe80", "00000003     tun0"),
    line("fd000002", "40", "", "00000001 wgl-4097"),
    line("fd000003", "40", "", "00000001     eth1").slice(0, -2),
  ];
  expect(selectRoutes(parseIpv6RouteTable(table.join("")))).toEqual([
    { subnet: "fd00:1::/64", device: "eth0", isDirect: true },
    { subnet: "2001:db8::/32", device: "tun0", isDirect: false },
  ]);
});

test("a missing routing table is empty, and one that cannot be read is an error", () => {
  expect(readRouteTable(`${import.meta.filename}.missing`)).toBe("");
  expect(() => readRouteTable(import.meta.dirname)).toThrow("EISDIR");
});
