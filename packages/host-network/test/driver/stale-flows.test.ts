import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { FlowCleaner, type FlowCleanerDependencies } from "../../src/driver/stale-flows.ts";
import { MOVED_FLOWS_MAX } from "../../src/limits.ts";
import type { HostSystem, Member } from "../../src/index.ts";
import { createCore } from "../support/core.ts";

const tcp = (member: string, port: number): string =>
  `tcp      6 117 SYN_SENT src=10.0.0.7 dst=10.0.0.1 sport=${port} dport=8080 [UNREPLIED] src=${member} dst=10.20.0.251 sport=80 dport=${port} mark=0 use=1\n`;

/** A flow from a port of 10.20.0.99 to the virtual IP. */
const udp = (member: string, port: number, { zone = "", flags = "" } = {}): string =>
  `udp      17 29 src=10.20.0.99 dst=10.20.0.5 sport=${port} dport=53 ${zone}src=${member} dst=10.20.0.251 sport=53 dport=${port} ${flags}mark=0 use=1\n`;

const KEY = "10.20.0.99 . 1 . 10.20.0.5 . 53";

const member = (address: string, ready: boolean): Member => ({
  id: address,
  host: undefined,
  addresses: [{ networkId: "n", address }],
  names: [],
  serviceId: "dns",
  ready,
});

interface Kernel {
  readonly tcp?: string;
  readonly udp?: string;
  readonly moved?: string;
  readonly connections?: number;
  readonly hasZones?: boolean;
}

function cleanerOf(
  run: HostSystem["run"],
  model: FlowCleanerDependencies["model"],
  connections = 1_000_000,
): FlowCleaner {
  const readSetting: HostSystem["readSetting"] = () => Promise.resolve(String(connections));
  return new FlowCleaner({
    system: { run, readSetting } as HostSystem,
    changeTable: () => Promise.resolve([]),
    table: "t",
    logger: { info: () => undefined, warn: () => undefined },
    model,
    isReady: ({ ready }) => ready,
  });
}

/**
 * Cleans the flows of a host with a ready member .11 and a leaving member .12. Returns the changes.
 */
async function clean(kernel: Kernel, removed: readonly string[] = []): Promise<string[]> {
  const { model, apply } = createCore();
  const network = { id: "n", vxlanId: 1, subnet: "10.20.0.0/24", address: "10.20.0.251" };
  const addresses = [{ networkId: "n", virtualIp: "10.20.0.5", names: [] }];
  apply({
    networks: { put: [{ ...network, internal: false }] },
    members: { put: [member("10.20.0.11", true), member("10.20.0.12", false)] },
    services: { put: [{ id: "dns", addresses, ports: [] }] },
  });
  const changes: string[] = [];
  const run: HostSystem["run"] = (_program, args, input = "") => {
    const call = args.join(" ");
    const result = (output = "", exitCode = 0) => Promise.resolve({ exitCode, output, errors: "" });
    if (call.startsWith("-L")) return result(call.includes("tcp") ? kernel.tcp : kernel.udp);
    if (call.startsWith("list")) return result(kernel.moved);
    if (input !== "" && kernel.hasZones === false) return result("", 1);
    changes.push(...(input === "" ? [call] : (input.match(/^\w+ element .* zones .*/gm) ?? [])));
    return result();
  };
  await cleanerOf(run, model, kernel.connections).clean({
    leaving: new Set(["10.20.0.12"]),
    removed: new Set(removed),
  });
  // Calls of conntrack run at the same time, in any order.
  const isCall = (change: string): boolean => change.startsWith("-");
  return [...changes.filter(isCall).sort(), ...changes.filter((change) => !isCall(change))];
}

test("unanswered and reset connections to a member that is gone are deleted, those to others stay", async () => {
  const flows = tcp("10.20.0.11", 1) + tcp("10.20.0.13", 2);
  expect(await clean({ tcp: flows }, ["10.20.0.13", "10.20.0.14"])).toEqual([
    "-D -p tcp --state CLOSE -f ipv4 --reply-src 10.20.0.13",
    "-D -p tcp --state SYN_SENT -f ipv4 --reply-src 10.20.0.13",
  ]);
});

test("a listing of all TCP connections is filtered by state", async () => {
  const flows = tcp("10.20.0.13", 1) + tcp("10.20.0.14", 2).replace("SYN_SENT", "ESTABLISHED");
  expect(await clean({ tcp: flows, connections: 2 }, ["10.20.0.13", "10.20.0.14"])).toEqual([
    "-D -p tcp --state SYN_SENT -f ipv4 --reply-src 10.20.0.13",
  ]);
});

test("a UDP flow stays with a ready member, moves from a leaving one, and is deleted otherwise", async () => {
  const targets = ["10.20.0.11", "10.20.0.12", "10.20.0.13", "10.20.0.5"];
  expect(await clean({ udp: targets.map((to, at) => udp(to, at)).join("") })).toEqual([
    "-D -p udp -f ipv4 --orig-dst 10.20.0.5 --orig-port-dst 53 --reply-src 10.20.0.5",
    "-D -p udp -f ipv4 --reply-src 10.20.0.13",
    "add element ip t_flows zones { 10.20.0.99 . 1 . 10.20.0.5 . 53 : 61697 }",
  ]);
});

test("hosts that are lost while flows are read share the next reading", async () => {
  const calls: string[] = [];
  const run: HostSystem["run"] = async (_program, args) => {
    calls.push(args.join(" "));
    await setImmediate();
    return { exitCode: 0, output: tcp("10.20.0.150", 1), errors: "" };
  };
  const { model } = createCore();
  const cleaner = cleanerOf(run, model);
  const first = cleaner.clean({ lost: new Set(["10.20.0.100"]) });
  await setImmediate();
  const lose = (at: number) => cleaner.clean({ lost: new Set([`10.20.0.${101 + at}`]) });
  await Promise.all([first, ...Array.from({ length: 100 }, (_, at) => lose(at))]);
  expect(calls.filter((call) => call.includes("ESTABLISHED"))).toHaveLength(2);
  expect(calls).toContain("-D -p tcp --state SYN_SENT -f ipv4 --reply-src 10.20.0.150");
});

test("flows of other programs stay", async () => {
  const other = udp("10.20.0.13", 1).replace("dst=10.20.0.5", "dst=192.0.2.9");
  expect(await clean({ udp: other })).toEqual([]);
});

test("a flow that has left a member does not move again", async () => {
  const flows = udp("10.20.0.12", 1) + udp("10.20.0.11", 1, { zone: "zone-orig=61697 " });
  const moved = `${KEY} expires 2m59s\n${KEY} : 61697`;
  expect(await clean({ udp: flows, moved })).toEqual([]);
});

test("the zones of flows that have ended are removed with the next move", async () => {
  expect(await clean({ udp: udp("10.20.0.12", 2), moved: `${KEY} : 61697` })).toEqual([
    `delete element ip t_flows zones { ${KEY} }`,
    "add element ip t_flows zones { 10.20.0.99 . 2 . 10.20.0.5 . 53 : 61697 }",
  ]);
});

test("streams move first if there is no room for all flows", async () => {
  const flows = udp("10.20.0.12", 1) + udp("10.20.0.12", 2, { flags: "[ASSURED] " });
  const element = (port: number): string => `10.0.0.1 . ${port} . 10.0.0.2 . 1 expires 1s`;
  const moved = Array.from({ length: MOVED_FLOWS_MAX - 1 }, (_, at) => element(at)).join(",\n");
  expect(await clean({ udp: flows, moved })).toEqual([
    "add element ip t_flows zones { 10.20.0.99 . 2 . 10.20.0.5 . 53 : 61697 }",
  ]);
});

test("without zones in the kernel, flows to a leaving member are deleted", async () => {
  expect(await clean({ udp: udp("10.20.0.12", 1), hasZones: false })).toEqual([
    "-D -p udp -f ipv4 --reply-src 10.20.0.12",
  ]);
});
