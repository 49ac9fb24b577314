import type { Client, NodeJson } from "@waggle/client";

export interface NodeRow {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly role: string;
  readonly state: string;
  /** `undefined` if the node's process has ended. */
  readonly pid: number | undefined;
}

export interface TaskRow {
  readonly id: string;
  readonly name: string;
  readonly node: string;
  readonly state: string;
  readonly pid: number | undefined;
}

/** The state of the swarm that the demo shows. */
export interface SwarmSnapshot {
  readonly nodes: readonly NodeRow[];
  /** Tasks that run or will run, by service and slot. */
  readonly tasks: readonly TaskRow[];
}

/** @param pids - The process ids of the nodes, by name. */
export async function readSnapshot(
  client: Client,
  pids: ReadonlyMap<string, number | undefined>,
): Promise<SwarmSnapshot> {
  const nodes = await client.nodes.list();
  const services = await client.services.list();
  const tasks = await client.tasks.list();
  const names = new Map(services.map((service) => [service.ID, service.Spec.Name]));
  const hosts = new Map(nodes.map((node) => [node.ID, node.Description.Hostname ?? node.ID]));
  const live = tasks
    .filter((task) => task.DesiredState === "running" || task.DesiredState === "ready")
    .sort((a, b) => a.ServiceID.localeCompare(b.ServiceID) || (a.Slot ?? 0) - (b.Slot ?? 0));
  return {
    nodes: nodes.map((node) => ({
      id: node.ID,
      name: node.Description.Hostname ?? "",
      address: node.ManagerStatus?.Addr ?? node.Status.Addr ?? "",
      role: roleOf(node),
      state: node.Status.State,
      pid: pids.get(node.Description.Hostname ?? ""),
    })),
    tasks: live.map((task) => ({
      id: task.ID,
      name: `${names.get(task.ServiceID) ?? task.ServiceID}.${task.Slot ?? 0}`,
      node: hosts.get(task.NodeID ?? "") ?? task.NodeID ?? "",
      state: task.Status.State,
      pid: task.Status.ContainerStatus?.PID,
    })),
  };
}

function roleOf({ ManagerStatus: manager }: NodeJson): string {
  if (manager === undefined) return "worker";
  return `manager ${manager.Leader === true ? "leader" : manager.Reachability}`;
}
