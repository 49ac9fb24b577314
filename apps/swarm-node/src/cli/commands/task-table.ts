import type { Client, Filters, TaskJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { ago, type FormatOptions, renderJson, renderTable, shortId } from "../../io/output.ts";
import { isGlobal } from "./service-mode.ts";

/** Prints tasks by service and slot. In each slot, the newest comes first. */
export async function printTasks(
  client: Client,
  filters: Filters,
  { format }: FormatOptions,
  io: CliIo,
): Promise<void> {
  const tasks = await client.tasks.list({ filters });
  // The API omits both if they are zero. This JSON has always had them.
  const complete = () => tasks.map((task) => ({ Slot: 0, NodeID: "", ...task }));
  io.out(format === "json" ? renderJson(complete()) : await renderTasks(client, tasks));
}

async function renderTasks(client: Client, tasks: readonly TaskJson[]): Promise<string> {
  const nodes = await client.nodes.list();
  const services = await client.services.list();
  const hosts = new Map(nodes.map((node) => [node.ID, node.Description.Hostname]));
  const specs = new Map(services.map((service) => [service.ID, service.Spec]));
  const hostOf = ({ NodeID: id = "" }: TaskJson): string => hosts.get(id) ?? id;
  /** The name that `exec` and `explain task` accept. */
  const nameOf = (task: TaskJson): string => {
    const spec = specs.get(task.ServiceID);
    const replica = spec !== undefined && isGlobal(spec.Mode) ? hostOf(task) : (task.Slot ?? 0);
    return `${spec?.Name ?? task.ServiceID}.${replica}`;
  };
  const sorted = tasks.toSorted(
    (a, b) =>
      a.ServiceID.localeCompare(b.ServiceID) ||
      (a.Slot ?? 0) - (b.Slot ?? 0) ||
      Date.parse(b.Status.Timestamp) - Date.parse(a.Status.Timestamp),
  );
  const rows = sorted.map((task) => [
    shortId(task.ID),
    nameOf(task),
    task.Spec.ContainerSpec.Image,
    hostOf(task),
    task.DesiredState,
    `${task.Status.State} ${ago(task.Status.Timestamp)}`,
    task.Status.Err ?? "",
  ]);
  return renderTable(["ID", "NAME", "IMAGE", "NODE", "DESIRED", "CURRENT", "ERROR"], rows);
}
