import { readFileSync } from "node:fs";
import { join } from "node:path";
import { formSwarm, type LocalNode, startSwarm, type TestSwarm } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NetworkMetrics } from "../../../../packages/node/src/task-networks/network-metrics.ts";
import { METRICS_FLAGS, metricsUrl, MONITORING, promtool, scrape } from "./monitoring.ts";

let swarm: TestSwarm;
let manager: LocalNode;
let worker: LocalNode;
let withoutSwarm: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 0, workers: 0 });
  [manager, worker] = await Promise.all([
    swarm.startNode("manager", ...METRICS_FLAGS),
    swarm.startNode('a "worker" \\', ...METRICS_FLAGS),
  ]);
  withoutSwarm = await scrape(worker);
  await formSwarm([manager], [worker]);
  await swarm.running(await swarm.createService("web", 2), 2);
});

afterAll(() => swarm.stop());

test(
  "promtool accepts the metrics of a manager, a worker and a node without a swarm",
  { tags: ["promtool"] },
  async () => {
    const [ofManager, ofWorker] = await Promise.all([scrape(manager), scrape(worker)]);
    for (const text of [ofManager, ofWorker, withoutSwarm]) {
      await promtool(["check", "metrics"], text);
    }
    expect(withoutSwarm).toContain('role="none"');
    expect(ofManager.split("\n")).toEqual(
      expect.arrayContaining([
        "waggle_raft_is_leader 1",
        "waggle_dispatcher_sessions 2",
        'waggle_store_objects{kind="node"} 2',
        'waggle_service_tasks{service="web",state="running"} 2',
        'waggle_service_replicas_desired{service="web"} 2',
        'waggle_service_replicas_running{service="web"} 2',
      ]),
    );
    expect(ofWorker.split("\n")).toEqual(
      expect.arrayContaining(["waggle_agent_connected 1", 'waggle_agent_tasks{state="running"} 1']),
    );
    expect(ofManager).toMatch(/waggle_planner_changes_total\{planner="scheduler"\} [1-9]/);
    expect(ofWorker).not.toContain("waggle_raft");
  },
);

test.each([
  "examples/monitoring/alerts.yml",
  "examples/monitoring/grafana.json",
  "docs/MONITORING.md",
])("every metric that %s uses exists", async (file) => {
  const served = [...(await scrape(manager)).matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name);
  // Only nodes that run as root have these.
  const { families } = new NetworkMetrics({ problems: [], bridgeOf: () => undefined });
  const known = [...served, ...families.map(({ name }) => `waggle_${name}`)];
  const text = readFileSync(join(MONITORING, "../..", file), "utf8");
  const used = text.match(/\b(waggle|process)_\w*[a-z]\b/g)!;
  expect(used.filter((name) => !known.includes(name.replace(/_bucket$/, "")))).toEqual([]);
});

test("the alert rules pass their tests", { tags: ["promtool"] }, async () => {
  await expect(
    promtool(["test", "rules", join(MONITORING, "alerts.test.yml")]),
  ).resolves.toBeUndefined();
  await expect(
    promtool(["check", "config", join(MONITORING, "prometheus.yml")]),
  ).resolves.toBeUndefined();
});

test("the port serves nothing else, and a second node cannot take it", async () => {
  const url = new URL(metricsUrl(manager));
  expect((await fetch(new URL("/services", url))).status).toBe(404);
  expect((await fetch(url, { method: "POST" })).status).toBe(405);
  await expect(swarm.startNode("second", "--metrics-addr", url.host)).rejects.toThrow(
    "Choose another --metrics-addr",
  );
});

test.runIf(process.platform === "linux")("a manager measures the tasks of all nodes", async () => {
  const { Services, Tasks, Warnings } = await manager.client.tasks.usage({ service: "web" });
  expect(Warnings).toEqual([]);
  expect(Services).toMatchObject([{ Name: "web", RunningTasks: 2, MeasuredTasks: 2 }]);
  expect(new Set(Tasks.map(({ NodeID }) => NodeID)).size).toBe(2);
  for (const { MemoryBytes } of Tasks) expect(MemoryBytes).toBeGreaterThan(100_000);
});
