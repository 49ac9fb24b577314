import type { NodeJson } from "@waggle/client";
import { expect, test } from "vitest";
import {
  firstNodeAdvertiseAddress,
  hostOf,
  joinAddresses,
  portOf,
} from "../src/swarm/addresses.ts";
import { wasOn } from "../src/swarm/former-nodes.ts";
import { inUpdateOrder, missingForQuorum, newProblems } from "../src/update.ts";

const [PRIVATE, PUBLIC] = ["172.31.1.2", "203.0.113.1"];

/** `m…` is a manager and `l…` the leader. With `!` at the end, the node is away. */
function nodeOf(name: string, Labels = {}): NodeJson {
  const [isManager, isAway] = [/^[ml]/.test(name), name.endsWith("!")];
  const status = {
    Reachability: isAway ? "unreachable" : "reachable",
    Leader: name.startsWith("l"),
  };
  return {
    ID: name,
    Spec: { Role: isManager ? "manager" : "worker", Labels },
    Description: { Hostname: name },
    Status: { State: isAway ? "down" : "ready", Addr: PUBLIC },
    ManagerStatus: isManager ? status : undefined,
  } as NodeJson;
}

const nodesOf = (names: string) => names.split(" ").map((name) => nodeOf(name));
const namesOf = (nodes: readonly NodeJson[]) => nodes.map(({ ID }) => ID).join(" ");

test.for([
  ["behind 1:1 NAT", PRIVATE, PUBLIC, PUBLIC],
  ["with a floating address", PUBLIC, "198.51.100.1", PUBLIC],
  ["behind a private router", PRIVATE, "192.168.0.1", PRIVATE],
  ["reached over IPv6 or loopback", undefined, undefined, undefined],
])("the first machine, %s, chooses its address", ([, inner, outer, chosen]) => {
  expect(firstNodeAdvertiseAddress({ inner, outer })).toBe(chosen);
});

test("a machine behind NAT first tries the kind of address that the managers have", () => {
  const addresses = { inner: PRIVATE, outer: PUBLIC };
  expect(joinAddresses(addresses, ["198.51.100.1:2377"])).toEqual([PUBLIC, undefined]);
  expect(joinAddresses(addresses, ["172.31.2.2:2377"])).toEqual([undefined, PUBLIC]);
  expect(joinAddresses({ inner: PUBLIC, outer: undefined }, ["198.51.100.1:2377"])).toEqual([
    undefined,
  ]);
});

test.for([
  ["eth1", "eth1", undefined],
  ["10.0.0.1:2378", "10.0.0.1", "2378"],
  ["[fd00::1]:2378", "fd00::1", "2378"],
  ["fd00::1", "fd00::1", undefined],
])("%s has a host and a port", ([address = "", host, port]) => {
  expect([hostOf(address), portOf(address)]).toEqual([host, port]);
});

test("workers are updated first, and the leader last", () => {
  expect(namesOf(inUpdateOrder(nodesOf("l m2 w10 m1 w9")))).toBe("w9 w10 m1 m2 l");
});

test.for([
  ["l", "l", ""],
  ["l m1", "m1", ""],
  ["l m1 m2!", "m1", "m2!"],
  ["l m1 m2!", "m2!", ""],
  ["l m1 m2 m3!", "m1", "m3!"],
  ["l m1 m2 m3 m4! w!", "m1", ""],
] as const)("of %s, a restart of %s waits for: %j", ([all, id, awaited]) => {
  expect(namesOf(missingForQuorum(nodesOf(all), id))).toBe(awaited);
});

test("a former node is known by its label, or by its address and its name or role", () => {
  const machine = { id: "new", url: "ssh://root@a", hostname: "a", addresses: [PUBLIC] };
  const moved = { ...machine, addresses: [PRIVATE, undefined] };
  const labelled = nodeOf("w", { "waggle.ssh": "ssh://root@a" });
  expect([nodeOf("a"), nodeOf("m"), nodeOf("w")].map((node) => wasOn(node, machine))).toEqual([
    true,
    true,
    false,
  ]);
  expect([labelled, nodeOf("a")].map((node) => wasOn(node, moved))).toEqual([true, false]);
  expect(wasOn(labelled, { ...machine, id: "w" })).toBe(false);
});

test("only problems that an update has brought count as its failure", () => {
  const withPorts = (...ports: string[]): NodeJson => {
    const Conditions = ports.map((port) => ({
      Kind: "port",
      Subject: port,
      Message: `${port} is in use`,
    }));
    return { ...nodeOf("w"), Status: { State: "ready", Conditions } };
  };
  expect(newProblems(withPorts("80"), withPorts("80", "443"))).toEqual(["443 is in use"]);
  expect(newProblems(withPorts("80"), nodeOf("w"))).toEqual([]);
  const low = { Status: { Conditions: [{ Kind: "space" }] } } as unknown as NodeJson;
  expect(newProblems(nodeOf("w"), low)).toEqual([]);
});
