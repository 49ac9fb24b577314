import { expect, test } from "vitest";
import type { Resource } from "../../src/core/resource.ts";
import { DriftCheck } from "../../src/driver/drift-check.ts";
import { DriftMonitor } from "../../src/driver/drift-monitor.ts";
import type { HostSystem } from "../../src/index.ts";
import { SKIPPED_COMPARISONS_MAX } from "../../src/limits.ts";

/** A host that was just compared. */
async function setup() {
  const monitors = new Map<string, Parameters<HostSystem["start"]>[2]>();
  const settings = new Map<string, string>();
  const listing = { exitCode: 0, output: "", errors: "" };
  const system: HostSystem = {
    run: () => Promise.resolve(listing),
    start: (_shell, [, , , program = ""], handlers) => {
      monitors.set(program, handlers);
      return { write: () => undefined, close: () => undefined };
    },
    readSetting: (path) => Promise.resolve(settings.get(path)),
    writeSetting: () => Promise.resolve(),
  };
  const monitor = new DriftMonitor({
    system,
    clock: { setTimer: () => () => undefined },
    table: "t",
    staticChains: [],
    bridgePrefix: "t-",
    isWanted: () => false,
    repair: () => Promise.resolve(),
  });
  monitor.start();
  const reconciler = { changeCount: 0, hasOpenProblems: false, routesIpv6: false };
  const peers: Resource[] = [];
  const kernel = { readWireGuard: () => Promise.resolve(peers) };
  const resources = { settings: () => ["own"] };
  const check = new DriftCheck({ system, resources, monitor, reconciler, kernel });
  expect(await check.needsComparison()).toBe(true);
  const emit = (program: string, line: string) => monitors.get(program)!.onOutput(`${line}\n`);
  return { check, emit, listing, monitors, peers, reconciler, settings };
}

type Host = Awaited<ReturnType<typeof setup>>;

test("a host without changes is compared rarely", async () => {
  const { check, emit, listing } = await setup();
  emit("nft", "add rule ip t_hold hold ct state new accept\n# new generation 7 by process 1 (nft)");
  listing.output = "02:00:0a:14:01:0b dev veth1 master t-1 \n";
  for (let minute = 0; minute < SKIPPED_COMPARISONS_MAX; minute += 1) {
    expect(await check.needsComparison()).toBe(false);
  }
  expect(await check.needsComparison()).toBe(true);
  expect(await check.needsComparison()).toBe(false);
});

test.each<[string, (host: Host) => unknown]>([
  ["an event of nft", ({ emit }) => emit("nft", "delete element ip t published { tcp . 80 }")],
  ["an event of ip", ({ emit }) => emit("ip", "7: t-1: <BROADCAST,UP> mtu 1200")],
  ["another setting", ({ settings }) => settings.set("own", "0")],
  ["another entry", ({ listing }) => (listing.output = "02:00 dev tx-1 master t-1 static\n")],
  [
    "another peer",
    ({ peers }) => peers.push({ kind: "peer", device: "te-1", publicKey: "", endpoint: "" }),
  ],
  ["a change of its own", ({ reconciler }) => (reconciler.changeCount += 1)],
])("%s causes one comparison", async (_name, change) => {
  const host = await setup();
  change(host);
  expect(await host.check.needsComparison()).toBe(true);
  expect(await host.check.needsComparison()).toBe(false);
});

test.each<[string, (host: Host) => unknown]>([
  ["a monitor that has ended", ({ monitors }) => monitors.get("nft")!.onEnd()],
  ["iptables-legacy", ({ settings }) => settings.set("../net/ip_tables_names", "filter")],
  ["IPv6", ({ reconciler }) => (reconciler.routesIpv6 = true)],
  ["a listing that fails", ({ listing }) => (listing.exitCode = 1)],
  ["an open problem", ({ reconciler }) => (reconciler.hasOpenProblems = true)],
])("a host with %s is always compared", async (_name, change) => {
  const host = await setup();
  change(host);
  for (const _ of [1, 2]) expect(await host.check.needsComparison()).toBe(true);
});
