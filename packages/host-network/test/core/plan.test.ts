import { expect, test } from "vitest";
import { finish } from "../../src/core/steps.ts";
import type { Member, NetworkService, OverlayNetwork } from "../../src/index.ts";
import { createCore } from "../support/core.ts";

const front: OverlayNetwork = {
  id: "front",
  vxlanId: 4097,
  subnet: "10.20.0.0/24",
  internal: false,
  address: "10.20.0.251",
};

const web: NetworkService = {
  id: "web",
  addresses: [{ networkId: "front", virtualIp: "10.20.0.5", names: ["web"] }],
  ports: [{ protocol: "tcp", publishedPort: 8080, targetPort: 80, networkId: "front" }],
};

function task(number: number, host: string | undefined): Member {
  return {
    id: `task-${number}`,
    host,
    addresses: [{ networkId: "front", address: `10.20.0.1${number}` }],
    names: [`web.${number}.x`],
    serviceId: "web",
    ready: true,
  };
}

const nothing = {
  wireGuard: [],
  links: [],
  paths: [],
  settings: [],
  table: [],
  virtualIps: [],
  oldPaths: [],
  oldLinks: [],
};

test("a network is a bridge with a tunnel that floods nothing", () => {
  const { apply } = createCore();
  expect(apply({ networks: { put: [front] } })).toEqual({
    ...nothing,
    links: [
      "link add wgl-4097 address 02:42:0a:14:00:fb mtu 1450 type bridge",
      "link set wgl-4097 up",
      "link add wglx-4097 mtu 1450 master wgl-4097 type vxlan id 4097 dstport 4789 local 192.0.2.1 nolearning",
      "link set wglx-4097 type bridge_slave learning off neigh_suppress on flood off mcast_flood off bcast_flood off",
      "link set wglx-4097 up",
      "addr add 10.20.0.251/24 dev wgl-4097",
    ],
    settings: [["net/ipv4/conf/wgl-4097/route_localnet", "1"]],
    table: [
      "add element ip waggle vxlan_ids { 4097 : 4097 }",
      "add element ip waggle overlays { wgl-4097 }",
      "add element ip waggle bridged { wgl-4097 . wgl-4097 }",
      "add element ip waggle gateways { wgl-4097 : 10.20.0.251 }",
      "add element ip waggle gateway_addresses { 10.20.0.251 }",
      "add element ip waggle gateway_bridges { wgl-4097 . 10.20.0.251 }",
      "add element ip waggle vips { wgl-4097 . 10.20.0.251 : jump names, lo . 10.20.0.251 : jump names }",
      "add element ip waggle outbound { 10.20.0.0/24 }",
      "add element ip waggle used { 0.0.0.0 . tcp }",
    ],
  });
});

test("a member on another host is known by address, MAC and host; one on this host needs nothing", () => {
  const { apply } = createCore();
  apply({ networks: { put: [front] } });
  const alone = { ...task(1, "192.0.2.2"), serviceId: "elsewhere" };
  expect(apply({ members: { put: [alone] } })).toEqual({
    ...nothing,
    links: ["neigh replace 10.20.0.11 lladdr 02:42:0a:14:00:0b dev wgl-4097 nud permanent"],
    paths: ["fdb replace 02:42:0a:14:00:0b dev wglx-4097 dst 192.0.2.2 self master static"],
    table: ["add element ip waggle peers { 192.0.2.2 . 4097 }"],
  });
  expect(apply({ members: { put: [{ ...alone, host: undefined }] } })).toEqual({
    ...nothing,
    table: ["delete element ip waggle peers { 192.0.2.2 . 4097 }"],
    oldPaths: ["fdb del 02:42:0a:14:00:0b dev wglx-4097 self master"],
    oldLinks: ["neigh del 10.20.0.11 dev wgl-4097"],
  });
});

test("a virtual IP is guarded before the host has it, and leads to members once one is ready", () => {
  const { apply } = createCore();
  apply({ networks: { put: [front] } });
  expect(apply({ services: { put: [web] } })).toEqual({
    ...nothing,
    table: [
      "add element ip waggle vip_addresses { 10.20.0.5 }",
      "add element ip waggle published { tcp . 8080 }",
    ],
    virtualIps: ["addr add 10.20.0.5/32 dev wgl-4097"],
  });
  expect(apply({ members: { put: [task(1, undefined)] } }).table).toEqual([
    "add chain ip waggle vip-10.20.0.5",
    "add rule ip waggle vip-10.20.0.5 ct mark set ct mark | 0x10000000 meta priority set numgen inc mod 1 dnat to ip daddr . meta priority map @vip_targets",
    "add chain ip waggle tcp-8080",
    "add rule ip waggle tcp-8080 ct mark set ct mark | 0x10000000 meta priority set numgen inc mod 1 dnat ip to tcp dport . meta priority map @tcp_targets",
    "add element ip waggle vip_targets { 10.20.0.5 . 0 : 10.20.0.11 }",
    "add element ip waggle vips { wgl-4097 . 10.20.0.5 : goto vip-10.20.0.5, lo . 10.20.0.5 : goto vip-10.20.0.5 }",
    "add element ip waggle tcp_targets { 8080 . 0 : 10.20.0.11 . 80 }",
    "add element ip waggle ports { tcp . 8080 : goto tcp-8080 }",
  ]);
});

test("one member less of many costs a few lines", () => {
  const { apply } = createCore();
  const members = Array.from({ length: 9 }, (_, index) => task(index + 1, undefined));
  apply({ networks: { put: [front] }, services: { put: [web] }, members: { put: members } });
  const plan = apply({ members: { put: [{ ...members[2]!, ready: false }] } });
  const rule = "ct mark set ct mark | 0x10000000";
  expect(plan).toEqual({
    ...nothing,
    table: [
      "delete element ip waggle vip_targets { 10.20.0.5 . 8, 10.20.0.5 . 2 }",
      "delete element ip waggle tcp_targets { 8080 . 8, 8080 . 2 }",
      "flush chain ip waggle vip-10.20.0.5",
      `add rule ip waggle vip-10.20.0.5 ${rule} meta priority set numgen inc mod 8 dnat to ip daddr . meta priority map @vip_targets`,
      "flush chain ip waggle tcp-8080",
      `add rule ip waggle tcp-8080 ${rule} meta priority set numgen inc mod 8 dnat ip to tcp dport . meta priority map @tcp_targets`,
      "add element ip waggle vip_targets { 10.20.0.5 . 2 : 10.20.0.19 }",
      "add element ip waggle tcp_targets { 8080 . 2 : 10.20.0.19 . 80 }",
    ],
  });
});

test("members on a lost host leave the balancers and are refused, until the host is back", () => {
  const { apply, wanted, plan } = createCore();
  const members = { put: [task(1, "192.0.2.2"), task(2, undefined)] };
  apply({ networks: { put: [front] }, services: { put: [{ ...web, ports: [] }] }, members });
  finish(wanted.setLost("192.0.2.2", true));
  const { table } = plan();
  expect(table).toContain("add element ip waggle lost { 10.20.0.11 }");
  expect(table).toContain("add element ip waggle vip_targets { 10.20.0.5 . 0 : 10.20.0.12 }");
  finish(wanted.setLost("192.0.2.2", false));
  expect(plan().table).toContain("delete element ip waggle lost { 10.20.0.11 }");
});

test("nothing changes when the same is said again", () => {
  const { apply } = createCore();
  const change = {
    networks: { put: [front] },
    services: { put: [web] },
    members: { put: [task(1, "192.0.2.2"), task(2, undefined)] },
  };
  apply(change);
  expect(apply(change)).toEqual(nothing);
});
