import {
  type PortConfig,
  type Service,
  type ServiceSpec,
  understoodVersion,
  type View,
} from "@waggle/swarm-state";

/** The service's ports in mode `host`, which the node of each task publishes. */
export function hostPortsOf({ endpoint }: ServiceSpec): readonly PortConfig[] {
  return (endpoint?.ports ?? []).filter((port) => port.publishMode === "host");
}

/** The value of `Task.hostPorts`. Absent while a manager's release does not know this field. */
export function hostPortsForTask(view: View, service: Service): readonly PortConfig[] | undefined {
  const ports = hostPortsOf(service.spec);
  return ports.length === 0 || understoodVersion(view) < 2 ? undefined : ports;
}
