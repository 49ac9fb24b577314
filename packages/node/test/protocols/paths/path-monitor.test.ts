import type { Network, NetworkMember } from "@waggle/swarm-state";
import { expect, test, vi } from "vitest";
import { PATH_NODES_PER_ROUND, PATH_SUSPECTS_MAX } from "../../../src/protocols/paths/limits.ts";
import { PathMonitor, type PathProbes } from "../../../src/protocols/paths/path-monitor.ts";
import { MemberIndex } from "../../../src/task-networks/member-index.ts";
import { UsedPaths } from "../../../src/task-networks/overlay/used-paths.ts";

const NETWORKS = ["back", "secret", "ingress"];

function member(id: string, nodeId: string, networkIds = NETWORKS): NetworkMember {
  const addresses = networkIds.map((networkId) => ({ networkId, address: `${networkId}.${id}` }));
  return {
    kind: "member",
    id,
    nodeId,
    host: nodeId,
    addresses,
    serviceId: "",
    names: [],
    ready: true,
  };
}

/** The monitor of `n0`. Each node has a task in these networks, and all paths are blocked. */
function setup(nodeCount = 2, networkIds = ["back"]) {
  const networks = NETWORKS.map((id) => {
    const spec = { name: id, ingress: id === "ingress", encrypted: id === "secret" };
    return { kind: "network", id, spec } as Network;
  });
  const members = Array.from({ length: nodeCount }, (_, at) => [
    member(`n${at}`, `n${at}`),
    member(`t${at}`, `n${at}`, networkIds),
  ]);
  const index = new MemberIndex();
  const paths = new UsedPaths("n0", index);
  paths.update(
    index.apply({ complete: true, changed: [...networks, ...members.flat()], removed: [] }),
  );
  const ping = vi.fn<PathProbes["ping"]>().mockResolvedValue(false);
  const diagnose = vi.fn<PathProbes["diagnose"]>().mockResolvedValue("blocked");
  const isAlive = vi.fn(() => true);
  const ports = { plain: 4789, encrypted: 4788 };
  const monitor = new PathMonitor({
    paths,
    probes: { ping, diagnose },
    isAlive,
    random: () => 0.5,
    ports,
  });
  const run = async (rounds: number) => {
    for (let round = 1; round < rounds; round++) await monitor.runRound();
    return (await monitor.runRound()).map(({ subject }) => subject);
  };
  const remove = (id: string) =>
    index.apply({ complete: false, changed: [], removed: [`member/${id}`] });
  return { ping, diagnose, isAlive, run, remove };
}

test("a fault needs three confirmations, outlasts a slow node, and ends with an answer", async () => {
  const { ping, diagnose, run } = setup();
  expect(await run(2)).toEqual([]);
  ping.mockResolvedValueOnce(true);
  expect(await run(3)).toEqual([]);
  expect(await run(1)).toEqual(["n1/plain"]);
  diagnose.mockRejectedValue(new Error("timeout"));
  expect(await run(20)).toEqual(["n1/plain"]);
  ping.mockResolvedValue(true);
  expect(await run(1)).toEqual([]);
});

test("a missing answer alone is no fault", async () => {
  const { diagnose, run } = setup();
  diagnose.mockRejectedValue(new Error("refused"));
  expect(await run(10)).toEqual([]);
  diagnose.mockResolvedValue("open");
  expect(await run(10)).toEqual([]);
});

test("a working plain network hides no blocked encrypted one", async () => {
  const { ping, run } = setup(2, NETWORKS);
  ping.mockImplementation(({ isEncrypted }) => Promise.resolve(!isEncrypted));
  expect(await run(3)).toEqual(["n1/encrypted"]);
});

test("a fault ends when its node is down", async () => {
  const { isAlive, run } = setup();
  await run(3);
  isAlive.mockReturnValue(false);
  expect(await run(1)).toEqual([]);
});

test("only the ingress network is in use with a task on one end", async () => {
  const { remove, run } = setup(2, ["secret", "ingress"]);
  expect(await run(3)).toHaveLength(2);
  remove("t0");
  expect(await run(1)).toEqual(["n1/plain"]);
  remove("t1");
  expect(await run(1)).toEqual([]);
});

test("rounds visit all nodes of a large swarm, at a bounded cost", async () => {
  const { ping, run } = setup(1_001);
  ping.mockResolvedValue(true);
  await run(1_000 / PATH_NODES_PER_ROUND);
  expect(ping).toHaveBeenCalledTimes(1_000);
  expect(new Set(ping.mock.calls.map(([{ nodeId }]) => nodeId)).size).toBe(1_000);
  ping.mockResolvedValue(false);
  await run(20);
  ping.mockClear();
  expect(await run(1)).toHaveLength(PATH_SUSPECTS_MAX);
  expect(ping).toHaveBeenCalledTimes(PATH_SUSPECTS_MAX + PATH_NODES_PER_ROUND);
});
