import type { NodeJson } from "@waggle/client";
import { expect, test } from "vitest";
import { readFirewalld } from "../src/firewall/firewalld.ts";
import { isAddress, otherSources } from "../src/firewall/peers.ts";
import { requirementsOf, portsOf, sourceOf } from "../src/firewall/rules.ts";
import { readUfw } from "../src/firewall/ufw.ts";

const needs = requirementsOf(portsOf(undefined), ["10.0.0.2"], 4789);

test("rules follow the ports of a node, and only routes and users are open to all", () => {
  const WagglePorts = { Node: 2378, Routes: undefined, Users: [7376, 7443] };
  const ports = portsOf({ Description: { WagglePorts } } as unknown as NodeJson);
  const entries = readUfw("").entriesFor(requirementsOf(ports, ["2001:db8::2"], 4790));
  expect(entries).toEqual([
    "7376,7443/tcp",
    "from 2001:db8::2 to any port 2378,4789 proto tcp",
    "from 2001:db8::2 to any port 2378,4788,4790 proto udp",
    "in on wgle-+ to any port 4790 proto udp",
  ]);
  expect(entries.map(sourceOf)).toEqual([undefined, "2001:db8::2", "2001:db8::2", undefined]);
});

test.for(["allow 80,443/tcp", "limit 80,443/tcp comment 'web'", "deny log 80,443/tcp"])(
  "the user's rule `ufw %s` is neither replaced nor removed",
  (rule) => {
    const ufw = readUfw(`Status: active\nufw ${rule}\nufw allow 7376/tcp comment 'waggle'`);
    expect([ufw.has("80,443/tcp"), ufw.own]).toEqual([true, ["7376/tcp"]]);
  },
);

test("ufw without IPv6 gets a warning", () => {
  expect(readUfw("Status: active\nIPV6=no").warning).toContain("IPV6=yes");
});

const ZONES = `docker (active)
  target: ACCEPT
  interfaces: docker0
drop (active)
  target: DROP
  interfaces: 
  sources: 192.0.2.9
internal (active)
  target: default
  interfaces: eth1
public (default, active)
  target: default
  interfaces: 
  rich rules: 
\trule port port="443" protocol="tcp" accept
`;

test("firewalld gets rules in the zones of its interfaces, but not in one of banned addresses", () => {
  const entries = readFirewalld(`public\n---\n${ZONES}---\n${ZONES}`).entriesFor(needs);
  const zones = new Set(entries.map((entry) => entry.split(" ")[0]));
  expect([...zones]).toEqual(["internal", "public", "trusted"]);
});

test.for([
  ["10.0.0.0/24", "default", ["10.0.0.2", undefined]],
  ["10.0.0.2", "DROP", ["10.0.0.2"]],
  ["fd00::/8 ipset:nodes", "%%REJECT%%", ["10.0.0.2"]],
  ["10.0.0.0/255.255.255.0", "DROP", ["10.0.0.2"]],
  ["10.0.1.0/24 ::/0", "default", [undefined]],
  ["10.0.0.0/24", "ACCEPT", []],
] as const)(
  "a zone with the sources %s and the target %s gets rules for %j",
  ([sources, target, wanted]) => {
    const zone = (list: string) => `${ZONES}work\n  target: ${target}\n  sources: ${list}\n`;
    for (const shown of [`${zone(sources)}---\n${zone("")}`, `${zone("")}---\n${zone(sources)}`]) {
      const entries = readFirewalld(`public\n---\n${shown}`).entriesFor(needs);
      const inZone = entries.filter((entry) => entry.startsWith("work "));
      expect(new Set(inZone.map(sourceOf))).toEqual(new Set(wanted));
    }
  },
);

test("a rule of firewalld that is not saved is added again, and can be removed", () => {
  const rule = 'rule priority="2377" port port="80" protocol="tcp" accept';
  const firewalld = readFirewalld(`public\n---\n${ZONES}\t${rule}\n---\n${ZONES}`);
  const entry = `public rich-rule='${rule}'`;
  expect(firewalld.entriesFor(needs)).toContain(entry);
  expect([firewalld.has(entry), firewalld.own]).toEqual([false, [entry]]);
});

test.for(["any", "0.0.0.0", "::", "10.0.0.0/8", "10.0.0.1; reboot", "fe80::1%a"])(
  "a node cannot get a rule for %s",
  (text) => expect(isAddress(text)).toBe(false),
);

test.for([
  ["behind NAT", "203.0.113.2", ["172.31.0.2", "203.0.113.2"], []],
  ["in a private network", "10.0.0.2", ["203.0.113.2", "10.0.0.2"], []],
  ["with a floating address", "203.0.113.9", ["203.0.113.9", "203.0.113.2"], ["203.0.113.2"]],
] as const)("a node %s keeps only addresses that it sends from", ([, Addr, candidates, kept]) => {
  const node = { Status: { Addr } } as NodeJson;
  expect(otherSources(candidates, node, [node])).toEqual(kept);
});
