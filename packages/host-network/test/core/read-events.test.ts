import { expect, test } from "vitest";
import { classifyLinkEvent, classifyRuleEvent } from "../../src/core/read-events.ts";

const wanted = ["bridge wgl-1", "tunnel wglx-1", "address wgl-1 10.0.0.5/32"];
const context = {
  table: "waggle",
  staticChains: ["input"],
  bridgePrefix: "wgl-",
  isWanted: (identity: string) => wanted.includes(identity),
};

test.for([
  ["delete table ip waggle", "all"],
  ["delete rule ip waggle input handle 4", "all"],
  ["# ERROR: We lost some netlink events!", "all"],
  ["delete rule ip filter WAGGLE handle 3", "host"],
  ["delete rule ip filter DOCKER-USER handle 3", "host"],
  ["create chain ip filter DOCKER-USER", "host"],
  ["add chain ip filter FORWARD { type filter hook forward priority 0; policy drop; }", "host"],
  ["add chain inet mine in { type filter hook input priority 0; policy drop; }", "host"],
  ["delete rule ip filter INPUT handle 3", "host"],
  // Normal changes of this package and of Docker.
  ["delete rule ip waggle tcp-8080 handle 40", undefined],
  ["delete chain ip waggle tcp-8080", undefined],
  ["delete element ip waggle published { tcp . 8080 }", undefined],
  ["add table ip waggle", undefined],
  ["delete table ip waggle_flows", undefined],
  ["delete rule ip filter DOCKER handle 9", undefined],
  ["# new generation 8 by process 13695 (nft)", undefined],
] as const)("nft monitor: %s", ([line, damage]) => {
  expect(classifyRuleEvent(line, context)).toBe(damage);
});

test.for([
  ["Deleted 2: wgl-1: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN", "all"],
  ["Deleted 3: wglx-1: <BROADCAST,UP,LOWER_UP> mtu 1500 master wgl-1 state UNKNOWN", "all"],
  ["2: wgl-1: <BROADCAST,MULTICAST> mtu 1500 qdisc noqueue state DOWN", "all"],
  ["Deleted 2: wgl-1    inet 10.0.0.5/32 scope global wgl-1", "all"],
  ["inet all forwarding off ", "host"],
  ["7: veth1@if2: <UP,LOWER_UP> mtu 1450 qdisc noqueue master wgl-1 state UP", "members"],
  // The Docker Engine restores the bridge of a removed network.
  ["4: wgl-2: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN", undefined],
  ["4: wgl-2: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc noqueue state DOWN", "all"],
  ["5: docker0: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc noqueue state DOWN", undefined],
  // Ports that are set up, or belong to others.
  ["7: veth1@if2: <UP,LOWER_UP> mtu 1450 qdisc noqueue master wgl-1 \\    alias wgl-1", undefined],
  ["7: veth1@if2: <UP,LOWER_UP> mtu 1500 qdisc noqueue master docker0 state UP", undefined],
  ["3: wglx-1: <UP,LOWER_UP> mtu 1450 qdisc noqueue master wgl-1 state UNKNOWN", undefined],
  // A new device, a bridge without members, and things that are no longer wanted.
  ["2: wgl-1: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN", undefined],
  ["3: wglx-1: <BROADCAST,MULTICAST> mtu 1500 master wgl-1 state DOWN", undefined],
  ["2: wgl-1: <NO-CARRIER,BROADCAST,MULTICAST,UP> mtu 1500 qdisc noqueue state DOWN", undefined],
  ["Deleted 2: wgl-2: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN", undefined],
  ["Deleted 2: wgl-1    inet 10.0.0.6/32 scope global wgl-1", undefined],
] as const)("ip monitor: %s", ([line, damage]) => {
  expect(classifyLinkEvent(line, context)).toBe(damage);
});
