// Redacts objects outside a user's stacks. Each function lists the fields that it keeps, so new
// fields are hidden by default.
import type { ServiceView } from "@waggle/swarm-manager";
import { defaultTaskSpec } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type {
  Annotations,
  Config,
  Labels,
  Network,
  Secret,
  ServiceSpec,
  Task,
  TaskSpec,
} from "@waggle/swarm-state";
import { redactError, redactCause } from "./redact-messages.ts";

const NETWORK_OPTIONS: ReadonlySet<string> = new Set([
  "encrypted",
  "com.docker.network.driver.mtu",
]);

function pick<T extends object, const K extends keyof T>(from: T, keys: readonly K[]): Pick<T, K> {
  return Object.fromEntries(
    keys.filter((key) => key in from).map((key) => [key, from[key]]),
  ) as Pick<T, K>;
}

function withKeys(map: Labels, isKept: (key: string) => boolean): Labels {
  return Object.fromEntries(Object.entries(map).filter(([key]) => isKept(key)));
}

/** Keeps the name and the safe labels. Other labels can hold secrets, such as proxy passwords. */
export function redactAnnotations({ name, labels }: Annotations): Annotations {
  const isKnown = (key: string): boolean =>
    key === STACK_LABEL || key === "com.docker.stack.image" || key.startsWith("waggle.");
  return { name, labels: withKeys(labels, isKnown) };
}

function publicTaskSpec(spec: TaskSpec): TaskSpec {
  const { container, logDriver, networks } = spec;
  return {
    ...pick(spec, ["limits", "reservations", "restart", "placement", "forceUpdate"]),
    container: {
      ...defaultTaskSpec({ image: container.image }).container,
      ...pick(container, ["user", "stopSignal", "stopGracePeriodMs", "tty", "init", "readOnly"]),
      ...pick(container, ["secrets", "configs", "bundle", "engineNetwork"]),
      ...pick(container, ["privileged", "hostPid", "devices", "capabilityAdd", "capabilityDrop"]),
      mounts: container.mounts?.map((mount) =>
        pick(mount, ["type", "source", "target", "readOnly"]),
      ),
    },
    logDriver: logDriver && { name: logDriver.name, options: {} },
    networks: networks?.map((network) => pick(network, ["networkId", "aliases"])),
  };
}

function publicSpec(spec: ServiceSpec): ServiceSpec {
  return {
    ...redactAnnotations(spec),
    ...pick(spec, ["mode", "update", "rollback", "endpoint"]),
    task: publicTaskSpec(spec.task),
  };
}

/** Redacts a service's specs, the only part that users write. The managers compute the rest. */
export function redactService({ service, failedTask, ...counts }: ServiceView): ServiceView {
  const { spec, previousSpec, updateStatus: status } = service;
  return {
    ...counts,
    service: {
      ...service,
      spec: publicSpec(spec),
      previousSpec: previousSpec && publicSpec(previousSpec),
      updateStatus: status && {
        ...pick(status, ["state", "startedAtMs", "completedAtMs"]),
        message: redactCause(status.message),
      },
    },
    failedTask: failedTask && redactTask(failedTask),
  };
}

export function redactTask(task: Task): Task {
  const { status } = task;
  // Only the scheduler writes the error of a task that has no node yet.
  const error = status.state === "pending" ? status.error : redactError(status.error);
  return {
    ...task,
    service: redactAnnotations(task.service),
    spec: publicTaskSpec(task.spec),
    status: { ...status, error },
    restartLoop: undefined,
  };
}

export function redactNetwork(network: Network): Network {
  const { spec } = network;
  const options = withKeys(spec.driver.options, (key) => NETWORK_OPTIONS.has(key));
  return {
    ...network,
    spec: {
      ...redactAnnotations(spec),
      ...pick(spec, [
        "internal",
        "attachable",
        "ingress",
        "encrypted",
        "ipv6",
        "ipv6Subnet",
        "addressing",
      ]),
      driver: { name: spec.driver.name, options },
    },
  };
}

export function redactFile<T extends Secret | Config>(file: T): T {
  return {
    ...file,
    spec: { ...redactAnnotations(file.spec), data: "", templating: file.spec.templating },
  };
}
