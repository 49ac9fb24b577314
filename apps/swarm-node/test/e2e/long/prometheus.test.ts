// @module-tag docker
// @module-tag prometheus
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import {
  createDocker,
  type Docker,
  formSwarm,
  type LocalNode,
  type RunningCommand,
  SLEEPER,
  startCommand,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { z } from "zod";
import { METRICS_FLAGS, metricsUrl, MONITORING } from "../monitoring.ts";

const WAIT = { pollMs: 200 };
const answerSchema = z.object({
  data: z.object({ result: z.array(z.object({ metric: z.record(z.string(), z.string()) })) }),
});

let swarm: TestSwarm;
let nodes: LocalNode[];
let docker: Docker;
let prometheus: RunningCommand | undefined;
let address: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 0, workers: 0, logLevel: "info" });
  const names = ["manager-1", "manager-2", "manager-3", "worker-1", "worker-2"];
  nodes = await Promise.all(names.map((name) => swarm.startNode(name, ...METRICS_FLAGS)));
  // It needs five seconds to find its targets, so it starts first.
  address = await startPrometheus();
  await formSwarm(nodes.slice(0, 3), nodes.slice(3));
  docker = createDocker({ directory: swarm.directory, socketPath: nodes[0]!.socketPath });
});

afterAll(async () => {
  prometheus?.process.kill("SIGKILL");
  await prometheus?.result.catch(() => undefined);
  await swarm.stop();
});

/** Uses the real rules, except that they fire after one second. */
async function startPrometheus(): Promise<string> {
  const rules = await readFile(join(MONITORING, "alerts.yml"), "utf8");
  const file = join(swarm.directory, "prometheus.yml");
  const targets = nodes.map((node) => new URL(metricsUrl(node)).host);
  const settings = {
    global: { scrape_interval: "1s", evaluation_interval: "500ms" },
    rule_files: ["alerts.yml"],
    scrape_configs: [{ job_name: "waggle", static_configs: [{ targets }] }],
  };
  await writeFile(join(swarm.directory, "alerts.yml"), rules.replaceAll(/for: \d+m/g, "for: 1s"));
  await writeFile(file, JSON.stringify(settings));
  const data = join(swarm.directory, "prometheus");
  const args = [
    `--config.file=${file}`,
    `--storage.tsdb.path=${data}`,
    "--web.listen-address=127.0.0.1:0",
  ];
  prometheus = startCommand("prometheus", args, { timeoutMs: 600_000 });
  let log = "";
  prometheus.process.stderr!.on("data", (text: string) => (log += text));
  const ended = prometheus.result.then(
    () => Promise.reject(new Error(`Prometheus ended: ${log}`)),
    (cause: unknown) => Promise.reject(new Error("apt-get install prometheus", { cause })),
  );
  const listening = () => /Listening on.* address=(127\.0\.0\.1:[1-9]\d*)/.exec(log)?.[1];
  return Promise.race([ended, waitUntil("Prometheus", listening, WAIT)]);
}

async function query(expression: string): Promise<Record<string, string>[]> {
  const answer = await fetch(
    `http://${address}/api/v1/query?query=${encodeURIComponent(expression)}`,
  );
  if (!answer.ok) throw new Error(`${expression}: ${await answer.text()}`);
  return answerSchema.parse(await answer.json()).data.result.map(({ metric }) => metric);
}

async function untilTrue(expression: string): Promise<void> {
  const describe = async () => JSON.stringify(await query("ALERTS"));
  await waitUntil(expression, async () => (await query(expression))[0], { ...WAIT, describe });
}

function untilFires(alert: string, labels = ""): Promise<void> {
  return untilTrue(`ALERTS{alertstate="firing",alertname="Waggle${alert}",${labels}}`);
}

test("a healthy swarm has no alerts", async () => {
  await swarm.running(await swarm.createService("web", 2), 2);
  await untilTrue("sum(waggle_agent_connected) == 5 and sum(waggle_service_replicas_running) == 2");
  // The other alerts depend on the disk and the load of this machine.
  await untilTrue(
    'absent(ALERTS{alertname!~"Waggle(DiskNearlyFull|SlowDisk|LeaderChangesOften)"})',
  );
  await expect.poll(() => query("up == 1")).toHaveLength(5);
});

test("crashing tasks, a failed update and a killed worker fire their alerts", async () => {
  await docker.run(
    "service",
    "create",
    "--detach",
    "--name=crash",
    "--restart-delay=500ms",
    "process",
    "false",
  );
  await docker.run(
    "service",
    "create",
    "--detach",
    "--name=shop",
    "--constraint=node.role==manager",
    "process",
    ...SLEEPER,
  );
  await untilTrue('waggle_service_replicas_running{service="shop"} == 1');
  await docker.run(
    "service",
    "update",
    "--detach",
    "--args=false",
    "--restart-condition=none",
    "shop",
  );
  await swarm.kill(nodes[4]!);
  await untilFires("TasksCrashInLoop", 'service="crash"');
  await untilFires("UpdatePaused", 'service="shop"');
  await untilFires("ReplicasMissing", 'service="shop"');
  await untilFires("NodeDown", 'hostname="worker-2"');
  expect(await query('ALERTS{alertname="WaggleTasksCrashInLoop",service="web"}')).toEqual([]);
});

test("every query of the Grafana dashboard has a result", async () => {
  const { panels } = z
    .object({
      panels: z.array(z.object({ targets: z.array(z.object({ expr: z.string() })).default([]) })),
    })
    .parse(JSON.parse(await readFile(join(MONITORING, "grafana.json"), "utf8")));
  const expressions = panels.flatMap(({ targets }) =>
    targets.map(({ expr }) =>
      expr.replaceAll("$job", "waggle").replaceAll("$__rate_interval", "5m"),
    ),
  );
  expect(expressions.length).toBeGreaterThan(20);
  for (const expression of expressions) {
    // This swarm has no traffic in networks.
    if (expression.includes("waggle_network_")) await query(expression);
    else await untilTrue(expression);
  }
});

test("a follower that is left behind and a lost quorum fire their alerts", async () => {
  const leader = await swarm.leader();
  const [follower, other] = nodes.slice(0, 3).filter((node) => node !== leader) as [
    LocalNode,
    LocalNode,
  ];
  const id = await swarm.nodeIdOf(follower);
  await swarm.kill(follower);
  // A write fails if the leader changes.
  let count = 0;
  const write = () => leader.client.configs.create({ Name: `config-${count++}`, Data: "eA==" });
  for (let written = 0; written < 110; written++) await waitUntil("a write", write, WAIT);
  await untilFires("FollowerLags", `node_id="${id}"`);
  await swarm.kill(other);
  await untilFires("NoQuorum");
  await expect.poll(() => query("waggle_raft_has_leader == 0")).toHaveLength(1);
});
