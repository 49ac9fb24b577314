import { expect, test } from "vitest";
import { identifyDnsClient } from "../../src/core/dns-client.ts";
import { findStaleFlows } from "../../src/core/flows.ts";
import { resolveName } from "../../src/core/resolve-name.ts";
import { finish } from "../../src/core/steps.ts";
import type { Member, NetworkService } from "../../src/index.ts";
import { createCore } from "../support/core.ts";

const READY = { ready: true };
const STANDBY = { standby: true };

function task(last: number, more: Partial<Member> = {}): Member {
  return {
    ...{ id: String(last), host: `192.0.2.${last}`, serviceId: "db", replica: "1" },
    addresses: ["1", "2"].map((id) => ({ networkId: id, address: `10.0.${id}.${last}` })),
    ...{ names: ["box"], ready: false, ...more },
  };
}

/** Network 2 only routes. Member 99 is a client. */
function setup(members: readonly Member[], { hasVirtualIp = true } = {}) {
  const { apply, model, wanted } = createCore();
  const db: NetworkService = {
    id: "db",
    addresses: [
      { networkId: "1", names: ["db", "shared"], ...(hasVirtualIp && { virtualIp: "10.0.1.5" }) },
      { networkId: "2", names: [], virtualIp: "10.0.2.5" },
    ],
    ports: [{ protocol: "tcp", publishedPort: 80, targetPort: 80, networkId: "2" }],
  };
  const other = { networkId: "1", names: ["shared"], virtualIp: "10.0.1.6" };
  apply({
    networks: {
      put: [1, 2].map((id) => ({
        ...{ id: String(id), vxlanId: id, subnet: `10.0.${id}.0/24`, address: `10.0.${id}.1` },
        ...{ internal: false, routingOnly: id === 2, domains: [`net${id}`] },
      })),
    },
    services: { put: [db, { id: "other", addresses: [other], ports: [] }] },
    members: { put: [...members, task(99, { serviceId: "other", names: [] })] },
  });
  const directory = { model, isReady: (member: Member) => wanted.isReady(member) };
  const lookUp = (from: number, name: string): string => {
    const answer = resolveName(
      directory,
      { name, type: "A" },
      identifyDnsClient(model, `10.0.1.${from}`),
    );
    return answer.kind === "addresses" ? answer.addresses.join() : answer.kind;
  };
  const targets = (): string[] =>
    [...wanted.resources].flatMap(([, each]) =>
      each.kind === "element" && each.set.endsWith("_targets") ? [each.value] : [],
    );
  return { directory, lookUp, targets, wanted };
}

test.for(["db", "DB.net1", "box"])(
  "a replica finds itself as %s, and not the one that it replaces",
  (name) => {
    const { lookUp } = setup([task(10, READY), task(11)]);
    expect([lookUp(10, name), lookUp(11, name)]).toEqual(["10.0.1.10", "10.0.1.11"]);
    expect(lookUp(99, "db")).toBe("10.0.1.5");
  },
);

test("other replicas, and other services with the name, follow the own address", () => {
  const { lookUp } = setup([task(10, { ...STANDBY, replica: "2" }), task(11, STANDBY)]);
  expect(lookUp(11, "db")).toBe("10.0.1.11,10.0.1.10");
  expect(lookUp(10, "shared")).toBe("10.0.1.10,10.0.1.11,10.0.1.6");
});

test("a member that stands by is reached by other members, but not from outside", () => {
  const { lookUp, targets } = setup([task(10, STANDBY), task(11)]);
  expect(targets()).toEqual(["10.0.1.10"]);
  expect(lookUp(99, "tasks.db")).toBe("10.0.1.10");
  expect(setup([task(10, STANDBY)], { hasVirtualIp: false }).lookUp(99, "db")).toBe("10.0.1.10");
});

test("a member that stands by gets nothing while a ready one is on a living host", () => {
  const { lookUp, targets, wanted } = setup([task(10, READY), task(11, STANDBY)]);
  expect(targets()).toEqual(["10.0.1.10", "10.0.2.10", "10.0.2.10 . 80"]);
  expect(lookUp(99, "tasks.db")).toBe("10.0.1.10");
  finish(wanted.setLost("192.0.2.10", true));
  expect(targets()).toEqual(["10.0.1.11"]);
  finish(wanted.setLost("192.0.2.11", true));
  expect(targets()).toEqual([]);
});

test.for([
  [[task(10, STANDBY)], 0],
  [[task(10, STANDBY), task(11, READY)], 1],
] as const)(
  "a UDP flow stays with a member that stands by until another is ready",
  ([members, count]) => {
    const flow = {
      ...{ key: "", zone: 0, client: "10.0.1.99", clientPort: 1, destination: "10.0.1.5", port: 1 },
      ...{ target: "10.0.1.10", isTranslated: true, isStream: true },
    };
    const none = new Set<string>();
    const context = { ...setup(members).directory, removed: none, ownAddresses: none };
    expect(finish(findStaleFlows([flow], context)).leaving).toHaveLength(count);
  },
);
