import type { PortJson, ServiceJson } from "@waggle/client";
import { renderTable, shortId } from "../../io/output.ts";
import { modeName } from "./service-mode.ts";

/** The table of `service ls`. */
export function renderServices(services: readonly ServiceJson[]): string {
  const rows = services.map((found) => [
    shortId(found.ID),
    found.Spec.Name,
    modeName(found.Spec.Mode),
    replicasText(found),
    found.Spec.TaskTemplate.ContainerSpec.Image,
    isScheduled(found) ? "" : (found.UpdateStatus?.State ?? ""),
    portsText(found.Endpoint.Ports ?? []),
  ]);
  return renderTable(["ID", "NAME", "MODE", "REPLICAS", "IMAGE", "UPDATE", "PORTS"], rows);
}

function isScheduled({ Spec, JobStatus }: ServiceJson): boolean {
  return JobStatus !== undefined && "waggle.schedule" in Spec.Labels;
}

/** `running/desired`, and for jobs also how many tasks have completed. */
export function replicasText(service: ServiceJson): string {
  const { Mode: mode } = service.Spec;
  const { ServiceStatus: status } = service;
  const { RunningTasks: running = 0, DesiredTasks: desired = 0 } = status ?? {};
  if (isScheduled(service)) return `${running} running (scheduled)`;
  const completed = status?.CompletedTasks ?? 0;
  const total =
    mode.GlobalJob === undefined ? mode.ReplicatedJob?.TotalCompletions : completed + desired;
  const counts = `${running}/${desired}`;
  return total === undefined ? counts : `${counts} (${completed}/${total} completed)`;
}

/** As docker prints them: `*:8080-8081->80-81/tcp`. Ports that are open only on the nodes of tasks begin with `host`. */
function portsText(ports: readonly PortJson[]): string {
  const ranges: { prefix: string; outer: number; inner: number; suffix: string; more: number }[] =
    [];
  const sorted = ports.toSorted(
    (a, b) =>
      Number(a.Protocol === "udp") - Number(b.Protocol === "udp") ||
      (a.PublishedPort ?? 0) - (b.PublishedPort ?? 0),
  );
  for (const port of sorted) {
    const { PublishMode, HostIP, PublishedPort: outer = 0, TargetPort: inner = 0, Protocol } = port;
    const [prefix, suffix] = [HostIP ?? (PublishMode === "host" ? "host" : "*"), Protocol ?? "tcp"];
    const last = ranges.at(-1);
    const isSameKind = last?.prefix === prefix && last.suffix === suffix;
    if (isSameKind && outer - last.outer === last.more + 1 && inner - last.inner === last.more + 1)
      last.more += 1;
    else ranges.push({ prefix, outer, inner, suffix, more: 0 });
  }
  return ranges
    .map(({ prefix, outer, inner, suffix, more }) => {
      const span = (first: number): string =>
        more === 0 ? `${first}` : `${first}-${first + more}`;
      return `${prefix}${outer === 0 ? "" : `:${span(outer)}`}->${span(inner)}/${suffix}`;
    })
    .join(", ");
}
