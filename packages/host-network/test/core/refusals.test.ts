import { expect, test } from "vitest";
import { finish } from "../../src/core/steps.ts";
import type { NetworkChange, OverlayNetwork } from "../../src/index.ts";
import { createCore } from "../support/core.ts";

const front: OverlayNetwork = {
  id: "front",
  vxlanId: 4097,
  subnet: "10.20.0.0/24",
  internal: false,
  address: "10.20.0.251",
};
const member = { host: undefined, names: [], ready: true };
const at = (address: string) => [{ networkId: "front", address }];

test.for<[NetworkChange, string]>([
  [{ networks: { put: [{ ...front, subnet: "10.20.0.1/24" }] } }, "subnet must be an IPv4 range"],
  [{ networks: { put: [{ ...front, address: "10.20.0.255" }] } }, "address must be one of"],
  [{ networks: { put: [{ ...front, vxlanId: 0 }] } }, "vxlanId must be an integer from 1"],
  [
    {
      networks: {
        put: [{ ...front, id: "back", subnet: "10.20.0.128/25", address: "10.20.0.130" }],
      },
    },
    "network back: network front has the VXLAN id 4097",
  ],
  [
    { networks: { put: [{ ...front, id: "back", vxlanId: 4098 }] } },
    "network back: 10.20.0.0/24 overlaps with 10.20.0.0/24 of network front",
  ],
  [
    { members: { put: [{ ...member, id: "b", addresses: at("10.20.0.11") }] } },
    "member b: member a has the address 10.20.0.11 of network front",
  ],
  [
    { members: { put: [{ ...member, id: "b", addresses: at("10.21.0.11") }] } },
    "member b: 10.21.0.11 is not in 10.20.0.0/24 of network front",
  ],
  [
    { members: { put: [{ ...member, id: "b", addresses: [], host: "h2" }] } },
    "host must be an IP address, not h2",
  ],
  [
    { members: { put: [{ ...member, id: "b", addresses: [], host: "10.-1.0.1" }] } },
    "host must be an IP address, not 10.-1.0.1",
  ],
  [
    { members: { put: [{ ...member, id: "b", addresses: [], names: ["a..b"] }] } },
    '"a..b" is not a valid DNS name',
  ],
  [
    {
      networks: { put: [{ ...front, internal: true }] },
      services: {
        put: [
          {
            id: "web",
            addresses: [],
            ports: [{ protocol: "tcp", publishedPort: 80, targetPort: 80, networkId: "front" }],
          },
        ],
      },
    },
    "port 80 cannot be published through the internal network front",
  ],
])("%j is refused and changes nothing", ([change, message]) => {
  const { apply, model, plan } = createCore();
  apply({
    networks: { put: [front] },
    members: { put: [{ ...member, id: "a", addresses: at("10.20.0.11") }] },
  });
  expect(() => finish(model.apply(change))).toThrow(message);
  expect([...model.networks.values()]).toEqual([front]);
  expect(plan().table).toEqual([]);
});

test("an address passes from one member to another in one change", () => {
  const { apply, model } = createCore();
  const put = (id: string) => ({ put: [{ ...member, id, addresses: at("10.20.0.11") }] });
  apply({ networks: { put: [front] }, members: put("a") });
  apply({ members: { ...put("b"), remove: ["a"] } });
  expect([...model.members.keys()]).toEqual(["b"]);
  expect(() => apply({ members: put("c") })).toThrow("member b has the address");
});
