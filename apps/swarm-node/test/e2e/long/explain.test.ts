import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import type { Finding } from "@waggle/node/internal";
import { afterAll, beforeAll, expect, test } from "vitest";
import { swarmNode, trySwarmNode } from "../swarm-node-command.ts";

let swarm: TestSwarm;
let manager: LocalNode;
let worker: LocalNode;
let web: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 1 });
  [manager, worker] = [swarm.managers[0]!, swarm.workers[0]!];
  web = await swarm.createService("web", 4);
  await swarm.running(web, 4);
});

afterAll(() => swarm.stop());

/** Waits until an explanation has this cause with a matching detail. */
function explained(kind: "services" | "nodes", name: string, cause: string, detail = /./) {
  return waitUntil(`${cause} in ${name}`, async () => {
    const answer = await (await swarm.api())[kind].explain(name);
    return answer.Findings.find(
      (found) => found.Cause === cause && found.Details.some((line) => detail.test(line)),
    );
  });
}

/** The levels of the doctor's findings, by check. Disks differ, so they are left out. */
async function doctor(node: LocalNode): Promise<string[]> {
  const { stdout } = await trySwarmNode(node, ["doctor", "--engine=none", "--format=json"]);
  const findings = JSON.parse(stdout) as Finding[];
  expect(findings.map(({ check }) => check)).toContain("disk-latency");
  return findings.flatMap(({ check, level }) =>
    check.startsWith("disk") ? [] : `${check} ${level}`,
  );
}

test("a plan shows what a drain or a new service would do, and changes nothing", async () => {
  const before = await swarm.tasks(web);
  const [drain, create] = await Promise.all([
    swarmNode(manager, "plan", "drain", "worker-1"),
    swarmNode(
      manager,
      "plan",
      "create",
      "--name=db",
      "--constraint=node.labels.disk==ssd",
      "process",
      "db",
    ),
  ]);
  expect(drain).toMatch(/^1 task would start, 1 would stop\.\n/);
  expect(drain).toMatch(/\nstop +web\.(\d) +worker-1 +node drained\nstart +web\.\1 +manager-\d\n/);
  expect(create).toMatch(
    /PROBLEM: 1 task of db would stay pending\.\n {2}- 4 nodes .*disk==ssd not met\n/,
  );
  expect(await swarm.tasks(web)).toEqual(before);
});

test("the doctor checks a worker that runs, and one that does not", async () => {
  // As root, the doctor warns that this test's PATH lacks the programs for overlay networks.
  const programs = process.getuid?.() === 0 ? ["programs warning"] : [];
  const managers = ["manager ok", "manager ok", "manager ok"];
  const others = [...managers, "name ok", ...programs, "mtu ok", "clock ok"];
  const rest = [
    "versions ok",
    "port ok",
    ...others,
    "certificate ok",
    "root-certificate ok",
    "engine ok",
  ];
  await expect.poll(() => doctor(worker)).toEqual(["node ok", ...rest]);
  await swarm.kill(worker);
  await expect.poll(() => doctor(worker)).toEqual(["node fault", ...rest]);
});

test("a new leader still knows why a task moved and why an update paused", async () => {
  const broken = await swarm.createService("broken", 1, { constraint: ["node.role==manager"] });
  await swarm.running(broken, 1);
  await swarm.updateService(broken, (spec) => ({
    ...spec,
    TaskTemplate: {
      ...spec.TaskTemplate,
      ContainerSpec: { Image: "process", Args: ["sh", "-c", "exit 3"] },
    },
    UpdateConfig: { Parallelism: 1, Monitor: 600e9 },
  }));
  await explained("services", "broken", "update-paused", /exit \(3\)/);
  const outage = await explained("nodes", "worker-1", "node-votes", /^declared dead by manager-\d/);
  expect(outage.Details).toContainEqual(expect.stringMatching(/^suspected by manager-\d/));
  await swarm.running(web, 4);

  const leader = await swarm.leader();
  await swarm.kill(leader);
  expect(await explained("nodes", "worker-1", "node-votes")).toEqual(outage);
  await explained("services", "broken", "update-paused", /exit \(3\)/);
  const workerId = await swarm.nodeIdOf(worker);
  const moved = (await swarm.tasks(web)).find(({ NodeID: id }) => id === workerId)!;
  const survivor = swarm.managers.find((node) => node !== leader)!;
  const text = await swarmNode(survivor, "explain", "task", moved.ID);
  expect(text).toContain("note: It was stopped because node worker-1 went down.");
  expect(text).toMatch(/\n {2}- suspected by manager-\d\n/);
});
