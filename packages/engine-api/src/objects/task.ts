import type { LocalTaskJson, TaskJson, TaskSpecJson } from "@waggle/client";
import type { Network, NetworkAddress, Task, TaskSpec, TaskStatus } from "@waggle/swarm-state";
import { replicaNumber, shownDesiredState, taskReasonOf } from "@waggle/swarm-state/internal";
import { toTime } from "../json/times.ts";
import { escapeControls } from "../json/escape-controls.ts";
import { portConfig } from "./endpoint-spec.ts";
import { writeMeta } from "./meta.ts";
import { type NetworksById, writeAddresses, writeNetworkObject } from "./network.ts";
import { writeGenericResources } from "./resources.ts";
import { taskSpec } from "./task-spec.ts";

export function writeTask(task: Task, networks: NetworksById): TaskJson {
  const number = replicaNumber(task);
  return {
    ...writeMeta(task),
    Labels: {},
    Spec: writeSpec(task.spec),
    ServiceID: task.serviceId,
    Slot: number === 0 ? undefined : number,
    NodeID: task.nodeId === "" ? undefined : task.nodeId,
    Status: writeTaskStatus(task.status),
    DesiredState: shownDesiredState(task),
    JobIteration: task.jobIteration === undefined ? undefined : { Index: task.jobIteration },
    NetworksAttachments: writeAttachments(task, networks),
    GenericResources: writeGenericResources(task.genericResources),
    Volumes: null,
  };
}

export function writeLocalTask(task: Task): LocalTaskJson {
  const number = replicaNumber(task);
  return {
    ID: task.id,
    ServiceID: task.serviceId,
    ServiceName: task.service.name,
    Slot: number === 0 ? undefined : number,
    Image: task.spec.container.image,
    DesiredState: shownDesiredState(task),
    Status: writeTaskStatus(task.status),
  };
}

/** In Docker's API, the specs of tasks have no field `Runtime`. */
function writeSpec(spec: TaskSpec): TaskSpecJson {
  return { ...taskSpec.write(spec, { insertDefaults: false }), Runtime: undefined };
}

/**
 * The ingress network comes first, as in Docker. Omits networks that were removed while their last
 * tasks stop.
 */
function writeAttachments(task: Task, networks: NetworksById): TaskJson["NetworksAttachments"] {
  const rank = ({ networkId }: NetworkAddress): number =>
    networks.get(networkId)?.spec.ingress === true ? 0 : 1;
  const addresses = (task.addresses ?? []).toSorted((a, b) => rank(a) - rank(b));
  const attachments = addresses.flatMap((address) => {
    const network: Network | undefined = networks.get(address.networkId);
    return network === undefined
      ? []
      : [{ Network: writeNetworkObject(network), Addresses: writeAddresses(address, networks) }];
  });
  return attachments.length === 0 ? undefined : attachments;
}

function writeTaskStatus(status: TaskStatus): TaskJson["Status"] {
  const { container, ports = [] } = status;
  const style = { insertDefaults: false };
  return {
    Timestamp: toTime(status.timestampMs),
    State: status.state,
    Message: escapeControls(status.message) || undefined,
    Err: escapeControls(status.error) || undefined,
    Reason: taskReasonOf(status),
    ContainerStatus: container && {
      ContainerID: container.containerId,
      PID: container.pid,
      ExitCode: container.exitCode ?? 0,
    },
    PortStatus:
      ports.length === 0 ? {} : { Ports: ports.map((port) => portConfig.write(port, style)) },
  };
}
