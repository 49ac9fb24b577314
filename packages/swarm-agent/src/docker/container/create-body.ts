import type { ContainerSpec, HealthCheck, Labels, Task } from "@waggle/swarm-state";
import {
  DEFAULT_STOP_SIGNAL,
  EXPLICIT_SIGTERM,
  isOneOff,
  macOf,
} from "@waggle/swarm-state/internal";
import { expanderOf, taskNameOf } from "../../base/templates.ts";
import { checkOf } from "../../execution/health-rules.ts";
import { resourceVariables } from "../../execution/resource-variables.ts";
import { GRACE_PERIOD_MS_MAX } from "../../limits.ts";
import { sortInternalLast } from "../../task-networks.ts";
import { engineImageName } from "../images/stored-images.ts";
import { NODE_LABEL, TASK_LABEL } from "../labels.ts";
import { endpointsAtCreation, endpointsOf } from "./endpoints.ts";
import { type ContainerPlan, hostConfigOf, portKey } from "./host-config.ts";

const NANOSECONDS_PER_MILLISECOND = 1_000_000;

/**
 * The body of `POST /containers/create`. Values that the spec does not set are omitted, so that the
 * defaults of image and Engine apply.
 */
export function createBodyOf(plan: ContainerPlan): object {
  const { task, node, apiMinor } = plan;
  const { container } = task.spec;
  const expand = expanderOf(task, node);
  const check = checkOf(task);
  const exposed = [...(task.hostPorts ?? []), ...(plan.localPorts ?? [])];
  return {
    Image: engineImageName(container.image),
    Hostname: expand(container.hostname),
    User: container.user,
    WorkingDir: container.dir,
    Env: [...container.env.map((entry) => expandValue(entry, expand)), ...resourceVariables(task)],
    // If it is absent, the image's entrypoint is used. An empty list would remove it.
    ...(container.command.length === 0 ? {} : { Entrypoint: container.command }),
    ...(container.args.length === 0 ? {} : { Cmd: container.args }),
    Tty: container.tty,
    OpenStdin: container.openStdin === true,
    ...(isOneOff(task.service) && { StdinOnce: container.openStdin === true }),
    Labels: labelsOf(task),
    ExposedPorts: Object.fromEntries(exposed.map((port) => [portKey(port), {}])),
    ...stopSignalOf(container.stopSignal),
    // Used when the Engine shuts down and stops its containers.
    StopTimeout: graceSecondsOf(container),
    ...(check === undefined ? {} : { Healthcheck: healthCheckOf(check, apiMinor) }),
    HostConfig: hostConfigOf(plan, expand),
    ...networkingOf(plan),
  };
}

function networkingOf({ task, networks, apiMinor }: ContainerPlan): object {
  const [first] = sortInternalLast(networks);
  if (first === undefined) return {};
  const endpoints = endpointsOf(networks, apiMinor, task.spec.networks)
    .slice(0, endpointsAtCreation(apiMinor))
    .map(({ network, config }) => [network, config] as const);
  return {
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(endpoints) },
    // Since API 1.44 each endpoint has its own MAC address.
    ...(apiMinor < 44 ? { MacAddress: macOf(first.address) } : {}),
  };
}

/**
 * Expands the templates in the value of `KEY=value`. A bare `KEY`, which unsets the image's
 * variable, is unchanged.
 */
function expandValue(entry: string, expand: (text: string) => string): string {
  const at = entry.indexOf("=") + 1;
  return at === 0 ? entry : entry.slice(0, at) + expand(entry.slice(at));
}

function labelsOf(task: Task): Labels {
  return {
    ...task.spec.container.labels,
    "com.docker.swarm.task": "",
    [TASK_LABEL]: task.id,
    "com.docker.swarm.task.name": taskNameOf(task),
    [NODE_LABEL]: task.nodeId,
    "com.docker.swarm.service.id": task.serviceId,
    "com.docker.swarm.service.name": task.service.name,
  };
}

/**
 * The container's stop signal setting. The spec's default must not override the stop signal of an
 * image such as nginx.
 */
function stopSignalOf(signal: string): object {
  if (signal === "" || signal === DEFAULT_STOP_SIGNAL) return {};
  return { StopSignal: signal === EXPLICIT_SIGTERM ? "SIGTERM" : signal };
}

function healthCheckOf(check: HealthCheck, apiMinor: number): object {
  const nanoseconds = (ms: number): number => Math.round(ms * NANOSECONDS_PER_MILLISECOND);
  return {
    Test: check.test,
    Interval: nanoseconds(check.intervalMs),
    Timeout: nanoseconds(check.timeoutMs),
    StartPeriod: nanoseconds(check.startPeriodMs),
    Retries: check.retries,
    ...(apiMinor >= 44 ? { StartInterval: nanoseconds(check.startIntervalMs) } : {}),
  };
}

/** Time between the stop signal and SIGKILL. Docker accepts whole seconds. */
export function graceSecondsOf({ stopGracePeriodMs }: ContainerSpec): number {
  return Math.ceil(Math.min(stopGracePeriodMs, GRACE_PERIOD_MS_MAX) / 1000);
}
