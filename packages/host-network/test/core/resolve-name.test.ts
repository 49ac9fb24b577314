import { expect, test } from "vitest";
import { identifyDnsClient, mayForwardTo } from "../../src/core/dns-client.ts";
import { NetworkModel } from "../../src/core/model.ts";
import { resolveName } from "../../src/core/resolve-name.ts";
import { finish } from "../../src/core/steps.ts";
import type { Member, OverlayNetwork } from "../../src/index.ts";

const network = (id: number, more: Partial<OverlayNetwork>): OverlayNetwork => ({
  ...{ id: String(id), vxlanId: id, subnet: `10.0.${id}.0/24`, address: `10.0.${id}.1` },
  ...{ internal: false, ...more },
});
const member = (last: number, ids: readonly number[], more: Partial<Member> = {}): Member => ({
  ...{ id: String(last), host: undefined, names: [], ready: true, ...more },
  addresses: ids.map((id) => ({ networkId: String(id), address: `10.0.${id}.${last}` })),
});

const model = new NetworkModel();
finish(
  model.apply({
    networks: {
      put: [
        network(1, { domains: ["Front", "other"] }),
        network(2, { domains: ["back"], internal: true, ipv6Subnet: "fd00:2::/64" }),
        network(3, { routingOnly: true }),
        network(4, { domains: ["Early"] }),
      ],
    },
    services: {
      put: [
        {
          id: "db",
          addresses: [1, 2, 4].map((id) => ({
            networkId: String(id),
            virtualIp: `10.0.${id}.5`,
            names: ["db"],
          })),
          ports: [],
        },
      ],
    },
    members: {
      put: [
        member(10, [1, 2, 3], { serviceId: "db", names: ["db.1.task", "db-1"] }),
        member(11, [1, 2], { serviceId: "db", names: ["db-1", "starting"], ready: false }),
        member(20, [1]),
        member(23, [2, 1, 4]),
        member(21, [2]),
        member(22, [3]),
      ],
    },
  }),
);

test.for([
  ["10.0.1.10", "db", "10.0.1.5"],
  ["10.0.1.23", "db", "10.0.4.5"],
  ["10.0.1.10", "db.back", "10.0.2.5"],
  ["10.0.1.10", "DB.front", "10.0.1.5"],
  ["10.0.1.10", "tasks.db.back", "10.0.2.10"],
  ["10.0.1.20", "db.1.task.other", "10.0.1.10"],
  ["10.0.1.20", "db-1", "10.0.1.10"],
  ["10.0.1.20", "starting", "10.0.1.11"],
  ["10.0.1.20", "10.1.0.10.in-addr.arpa", "db.1.task.Front"],
  ["10.0.1.20", "db.back", "not-ours"],
  ["10.0.1.20", "example.front", "not-ours"],
  ["10.0.3.22", "db-1", "not-ours"],
] as const)("for %s, the name %s is %s", ([from, name, expected]) => {
  const directory = { model, isReady: ({ ready }: Member) => ready };
  const answer = resolveName(directory, { name, type: "A" }, identifyDnsClient(model, from));
  const shown = { name: answer.kind, addresses: [], ...answer };
  expect(shown.addresses.join() || shown.name).toBe(expected);
});

test.for([
  ["10.0.1.20", ["192.0.2.53", "2001:db8::53", "10.0.1.5"]],
  ["10.0.2.21", ["10.0.2.5", "fd00:2::5"]],
] as const)("for %s, only DNS servers that it can reach are asked", ([from, expected]) => {
  const servers = [
    ...["192.0.2.53", "2001:db8::53", "10.0.1.5", "10.0.2.5", "fd00:2::5", "10.0.1.1"],
    ...["127.0.0.53", "0.0.0.0", "::1", "::ffff:7f00:1", "192.0.2.53:80", "localhost"],
  ];
  expect(
    servers.filter((each) => mayForwardTo(model, identifyDnsClient(model, from), each)),
  ).toEqual(expected);
});
