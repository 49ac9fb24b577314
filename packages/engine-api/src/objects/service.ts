import { isDeepStrictEqual } from "node:util";
import type { ServiceJson, UpdateStatusJson } from "@waggle/client";
import type { ServiceView } from "@waggle/swarm-manager";
import type { Service, UpdateStatus } from "@waggle/swarm-state";
import type { WriteStyle } from "../json/codec.ts";
import { toOptionalTime, toTime } from "../json/times.ts";
import { escapeControls } from "../json/escape-controls.ts";
import { endpointSpec, portConfig } from "./endpoint-spec.ts";
import { writeMeta } from "./meta.ts";
import { type NetworksById, writeAddresses } from "./network.ts";
import { serviceSpec } from "./service-spec.ts";

/** Options for writing services. */
export interface ServiceStyle extends WriteStyle {
  /** Whether to include the task counts (`status=true`). */
  readonly status: boolean;
}

export function writeService(
  view: ServiceView,
  networks: NetworksById,
  style: ServiceStyle,
): ServiceJson {
  const { service } = view;
  const { previousSpec, isSpecRepeated = false, updateStatus, jobStatus } = service;
  const spec = serviceSpec.write(service.spec, style);
  const rollbackSpec = previousSpec && serviceSpec.write(previousSpec, style);
  return {
    ...writeMeta(service),
    Spec: spec,
    // Tools compare the two specs to learn whether their update changed something.
    PreviousSpec: isSpecRepeated ? spec : rollbackSpec,
    // Not part of Docker's API. After an update that changed nothing, Docker's rollback is a no-op.
    // Waggle's restores this spec.
    RollbackSpec:
      isSpecRepeated && !isDeepStrictEqual(previousSpec, service.spec) ? rollbackSpec : undefined,
    Endpoint: writeEndpoint(service, networks),
    UpdateStatus: updateStatus ? writeUpdateStatus(updateStatus) : writeJobState(view),
    ServiceStatus: style.status
      ? {
          RunningTasks: view.runningTasks,
          DesiredTasks: view.desiredTasks,
          CompletedTasks: view.completedTasks,
        }
      : undefined,
    JobStatus: jobStatus && {
      JobIteration: { Index: jobStatus.iteration },
      LastExecution: toTime(jobStatus.startedAtMs),
    },
  };
}

/**
 * Docker returns an empty endpoint for services without addresses and ports, whatever their spec
 * says.
 */
function writeEndpoint(
  { spec, endpoint }: Service,
  networks: NetworksById,
): ServiceJson["Endpoint"] {
  if (endpoint === undefined) return { Spec: {} };
  const style = { insertDefaults: false };
  const { ports, virtualAddresses } = endpoint;
  return {
    Spec: endpointSpec.write(spec.endpoint ?? { mode: "vip", ports: [] }, style),
    Ports: ports.length === 0 ? undefined : ports.map((port) => portConfig.write(port, style)),
    VirtualIPs:
      virtualAddresses.length === 0
        ? undefined
        : virtualAddresses.flatMap((address) =>
            writeAddresses(address, networks).map((Addr) => ({
              NetworkID: address.networkId,
              Addr,
            })),
          ),
  };
}

/**
 * Reports a failed or scheduled job as an update status. Docker has no state for those, so its
 * command line would wait forever.
 */
function writeJobState({
  service,
  completedTasks,
  failedTask,
}: ServiceView): UpdateStatusJson | undefined {
  if (service.schedule !== undefined) {
    return { State: "completed", Message: "the job runs at the times of its schedule" };
  }
  return (
    failedTask && {
      State: "paused",
      Message:
        `the job has ended with ${completedTasks} completed tasks: task ${failedTask.id} did not complete, and its` +
        " restart policy allows no further attempt. To run the job again, use `docker service update --force`",
    }
  );
}

function writeUpdateStatus(status: UpdateStatus): UpdateStatusJson {
  return {
    State: status.state.replace("-", "_") as UpdateStatusJson["State"],
    StartedAt: toTime(status.startedAtMs),
    CompletedAt: toOptionalTime(status.completedAtMs),
    Message: escapeControls(status.message),
  };
}
