import type { Client, NodeJson } from "@waggle/client";

/** The state of the swarm that the demo shows: its nodes, and the tasks that run or will run, by service and slot. */
export type SwarmSnapshot = Awaited<ReturnType<typeof readSnapshot>>;

/** @param pids - The process ids of the nodes, by name. `undefined` if the process has ended. */
export async function readSnapshot(client: Client, pids: ReadonlyMap<string, number | undefined>) {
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
