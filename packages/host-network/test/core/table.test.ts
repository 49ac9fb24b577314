import { expect, test } from "vitest";
import { readTable } from "../../src/core/read-table.ts";
import { finish } from "../../src/core/steps.ts";
import { balancerRule, ipv4Table, tableCommands } from "../../src/core/table.ts";
import { ipv6Table } from "../../src/core/table6.ts";
import { config } from "../support/core.ts";

test("no key has a part without a fixed type, which nft 1.0.2 of Ubuntu 22.04 refuses", () => {
  const options = { ...config, dnsPort: 53 };
  const commands = [
    ...[ipv4Table(options), ipv6Table(options)].flatMap(tableCommands),
    ...["vip-10.0.0.5", "tcp-80", "vip6-10.0.0.5", "udp6-80"].map((name) => balancerRule(name, 2)),
  ];
  const untyped = String.raw`(@\w+,\d+,\d+|(numgen|[jsym]+hash) [^.]*?mod \d+)`;
  const inKey = new RegExp(String.raw` \. ${untyped}|${untyped} \. `);
  expect(commands.filter((command) => inKey.test(command))).toEqual([]);
});

test.for([
  ["none", "0"],
  ["0:a", "10"],
  ["ff:ffff", "16777215"],
  ["1:0", "65536"],
])("the class id %s of a listing is the number %s", ([listed, number]) => {
  const set = { name: "peers6", elem: [{ concat: ["fd::1", listed] }] };
  const { resources } = finish(readTable(JSON.stringify({ nftables: [{ set }] }), []));
  expect(resources).toMatchObject([{ key: `fd::1 . ${number}` }]);
});

test("a large load balancer has no counter, which each change of its size would reset", () => {
  expect(balancerRule("tcp-80", 32)).toContain("numgen inc mod 32 ");
  expect(balancerRule("tcp-80", 33)).toContain("numgen random mod 33 ");
});
