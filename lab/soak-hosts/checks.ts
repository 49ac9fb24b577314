import type { ServiceJson, TaskJson } from "@waggle/client";
import { STACK } from "./data/project.ts";
import { type Kind, KINDS } from "./ledger.ts";
import { type Machine, RELAY_HOST } from "./machine.ts";
import { findReplicas } from "./replicas.ts";
import { refuse } from "./run.ts";
import { JOURNAL } from "./standby/journal.ts";
import type { Swarm } from "./swarm.ts";
import { checkTraffic } from "./traffic.ts";
import type { Users } from "./users.ts";

/** Waits until the swarm is as it must be without faults. */
export async function checkSwarm(swarm: Swarm, users: Users): Promise<void> {
  const { run } = swarm;
  await run.until("all nodes to be ready", () => checkNodes(swarm));
  await run.until("a write to be confirmed", () => users.createConfig());
  await run.until("all replicas to run once and answer", async () => {
    await checkWrites(swarm, users);
    await checkReplicas(swarm, users);
    await checkTraffic(swarm, users);
    await checkEncryption(swarm);
  });
  await run.until("the leader's background work to succeed", () => checkBackgroundWork(swarm));
}

async function checkBackgroundWork(swarm: Swarm): Promise<void> {
  const manager = swarm.nextManager();
  const { NodeID: id } = await manager.info();
  const { Findings: findings } = await manager.ask((client) => client.nodes.explain(id));
  refuse(findings.filter(({ Cause }) => Cause === "work-failing").map(({ Text }) => Text));
}

/** In a swarm that encrypts, each tunnel of each host goes through its WireGuard device. */
async function checkEncryption(swarm: Swarm): Promise<void> {
  const { Spec: spec } = await swarm.ask((client) => client.swarm.inspect());
  if (spec.EncryptNetworks !== true) return;
  for (const { name, host } of swarm.machines) {
    const tunnels = await host.run("ip -details -oneline link show type vxlan".split(" "));
    const plain = tunnels.split("\n").filter((line) => line !== "" && !line.includes(" dev wgle-"));
    refuse(plain.map((line) => `${name} has a tunnel without encryption: ${line.slice(0, 40)}`));
  }
}

async function checkNodes(swarm: Swarm): Promise<void> {
  const nodes = await swarm.nodes();
  const problems =
    nodes.length === swarm.machines.length ? [] : [`${nodes.length} nodes are listed`];
  for (const machine of swarm.machines) {
    const { name, role } = machine;
    const info = await machine.info();
    const node = nodes.find(({ ID: id }) => id === info.NodeID);
    const { Reachability: reachability = "no member", Learner: isLearner } =
      node?.ManagerStatus ?? {};
    const seen = [
      `${info.LocalNodeState} ${info.ControlAvailable ? "manager" : "worker"} ${info.Error}`.trim(),
      `listed as ${node?.Status.State} ${node?.Spec.Role}`,
      isLearner === true ? "learner" : reachability,
    ].join(", ");
    const wanted = `active ${role}, listed as ready ${role}, ${role === "manager" ? "reachable" : "no member"}`;
    if (seen !== wanted) problems.push(`${name} should be a ${role}, and is: ${seen}`);
  }
  const cluster = await swarm.ask((client) => client.swarm.inspect());
  refuse(
    cluster.RootRotationInProgress ? [...problems, "the root rotation has not ended"] : problems,
  );
}

/**
 * Every manager must show every confirmed write at once. So a difference is a finding, and is not
 * waited for.
 */
export async function checkWrites(swarm: Swarm, { ledger }: Users): Promise<void> {
  for (const kind of KINDS) {
    let found = new Map<string, number>();
    for (const manager of swarm.managers) {
      found = await swarm.run.limit(listRevisions(manager, kind));
      const lost = ledger.compare(kind, found);
      if (lost.length > 0) {
        swarm.run.fail(`${manager.name} has lost confirmed writes: ${lost.join("; ")}`);
      }
    }
    ledger.settle(kind, found);
  }
}

interface Labelled {
  readonly Name?: string;
  readonly Labels?: { readonly revision?: string } | undefined;
  /** Networks have none. */
  readonly Spec?: Labelled;
}

async function listRevisions({ node }: Machine, kind: Kind): Promise<Map<string, number>> {
  const objects: Labelled[] = await node.client[kind].list();
  const specs = objects
    .map((object) => object.Spec ?? object)
    .filter((spec) => spec.Labels?.revision !== undefined);
  return new Map(specs.map((spec) => [spec.Name!, Number(spec.Labels?.revision)]));
}

/** Compares the specs with the tasks, and the tasks with the servers on the hosts. */
async function checkReplicas(swarm: Swarm, users: Users): Promise<void> {
  const all = await swarm.ask((client) => client.services.list());
  const withData = new Set(
    all
      .filter(({ Spec }) => Spec.Name.startsWith(`${STACK}_`) || Spec.Name === JOURNAL)
      .map(({ ID }) => ID),
  );
  const services = all.filter(({ ID }) => !withData.has(ID));
  const allTasks = await swarm.ask((client) => client.tasks.list());
  for (const { ID: id } of allTasks) swarm.taskIds.add(id);
  const tasks = allTasks.filter(
    ({ DesiredState: state, ServiceID: id }) => state === "running" && !withData.has(id),
  );
  const hostOf = ({ NodeID: id = "" }: TaskJson): string =>
    swarm.machines.find(({ nodeIds }) => nodeIds.has(id))?.name ?? "no node";
  const problems = services.flatMap((service) => {
    const own = tasks.filter((task) => task.ServiceID === service.ID);
    const isRelayed = users.services.get(service.Spec.Name)?.relaysTo !== undefined;
    const hosts = swarm.machines.filter(({ name }) => (name === RELAY_HOST) === isRelayed);
    return compareTasks(service, own, hosts.length).map(
      (problem) => `${service.Spec.Name}: ${problem}`,
    );
  });
  const replicas = findReplicas();
  for (const task of tasks) {
    const hosts = replicas
      .filter(({ taskId }) => taskId === task.ID)
      .map(({ hostName }) => hostName);
    if (hosts.join() !== hostOf(task)) {
      problems.push(`task ${task.ID} of ${hostOf(task)} runs on: ${hosts.join(", ") || "no host"}`);
    }
  }
  for (const { taskId, service, hostName } of replicas) {
    if (tasks.some((task) => task.ID === taskId)) continue;
    problems.push(`task ${taskId} of ${service} should not run, and runs on ${hostName}`);
  }
  refuse(problems);
}

function compareTasks(
  { Spec: spec }: ServiceJson,
  tasks: readonly TaskJson[],
  hosts: number,
): string[] {
  const wanted = spec.Mode.Replicated?.Replicas ?? hosts;
  const places = new Set(tasks.map((task) => task.Slot ?? task.NodeID));
  const problems = tasks.flatMap(({ ID: id, Spec: template, Status: status }) => {
    if (status.State !== "running") return [`task ${id} is ${status.State} ${status.Err ?? ""}`];
    return template.ForceUpdate === spec.TaskTemplate.ForceUpdate
      ? []
      : [`task ${id} is not updated`];
  });
  if (tasks.length === wanted && places.size === wanted) return problems;
  return [`${tasks.length} tasks for ${places.size} of ${wanted} replicas`, ...problems];
}
