import { defaultServiceSpec } from "@waggle/swarm-state";
import type { ContainerSpec, Labels, Mount, ServiceSpec, Task, View } from "@waggle/swarm-state";
import {
  COMPOSE_LABEL,
  executorFor,
  IMAGE_LABEL,
  ONE_OFF_LABEL,
  ONE_OFF_SIZE_LABEL,
  PIN_VOLUMES_LABEL,
  PULL_POLICY_LABEL,
  READ_PATHS_LABEL,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import { NAME_LENGTH_MAX } from "../../control/limits.ts";
import { isJob } from "../../control/methods/service.ts";
import { byAge } from "../../planner/replicas.ts";
import { isAvailable, wasAssigned } from "../../planner/task-predicates.ts";
import { isPlacedByPins, pinnedVolumesOf } from "../../planner/volumes/pins.ts";
import type { OneOffCommand } from "./api.ts";

/**
 * The labels that a command inherits. Other labels would give the command the routes or the
 * schedule of its service.
 */
const KEPT_LABELS = [
  STACK_LABEL,
  COMPOSE_LABEL,
  PIN_VOLUMES_LABEL,
  READ_PATHS_LABEL,
  IMAGE_LABEL,
  PULL_POLICY_LABEL,
];

const SUFFIX_CHARS = 6;

/** The job that runs a command with the settings of `origin`. `id` is the id of the job. */
export function oneOffSpec(
  view: View,
  origin: ServiceSpec,
  command: OneOffCommand,
  id: string,
): ServiceSpec {
  const { task } = origin;
  const suffix = `-once-${id.slice(-SUFFIX_CHARS)}`;
  const nodeId = nodeWithData(view, origin);
  const { constraints } = task.placement;
  return defaultServiceSpec({
    name: origin.name.slice(0, NAME_LENGTH_MAX - suffix.length) + suffix,
    labels: labelsOf(origin, command),
    mode: { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 },
    endpoint: { mode: "dnsrr", ports: [] },
    task: {
      ...task,
      container: containerOf(origin, command),
      // The command must fit beside the task that has reserved the resources.
      reservations: { ...task.reservations, nanoCpus: 0, memoryBytes: 0 },
      restart: { ...task.restart, condition: "none" },
      placement: {
        ...task.placement,
        constraints: nodeId === undefined ? constraints : [...constraints, `node.id==${nodeId}`],
      },
      networks: task.networks?.map((network) => ({ ...network, aliases: [] })),
    },
  });
}

function labelsOf({ name, labels, mode }: ServiceSpec, { size }: OneOffCommand): Labels {
  return {
    ...Object.fromEntries(Object.entries(labels).filter(([key]) => KEPT_LABELS.includes(key))),
    // Each node of a global service has its own data. A pin would bind the volume to one of them.
    ...(mode.type.startsWith("global") && { [PIN_VOLUMES_LABEL]: "false" }),
    ...(size && { [ONE_OFF_SIZE_LABEL]: `${size.rows}x${size.columns}` }),
    [ONE_OFF_LABEL]: name,
  };
}

function containerOf(origin: ServiceSpec, command: OneOffCommand): ContainerSpec {
  const { container } = origin.task;
  const { entrypoint, args, env } = command;
  const nameOf = (entry: string): string | undefined => entry.split("=", 1)[0];
  const replaced = new Set(env.map(nameOf));
  // Override the entry point with `[""]`, because an empty list would keep that of the image.
  const none = executorFor(container.image) === "process" ? [] : [""];
  return {
    ...container,
    command: entrypoint?.length === 0 ? none : (entrypoint ?? container.command),
    args: args.length > 0 || entrypoint !== undefined ? args : container.args,
    env: [...container.env.filter((entry) => !replaced.has(nameOf(entry))), ...env],
    user: command.user || container.user,
    dir: command.dir || container.dir,
    tty: command.tty,
    openStdin: command.stdin,
    mounts: container.mounts?.map((mount) => asInFirstReplica(origin, mount)),
    healthCheck: {
      test: ["NONE"],
      intervalMs: 0,
      timeoutMs: 0,
      startPeriodMs: 0,
      startIntervalMs: 0,
      retries: 0,
    },
  };
}

/**
 * Expands a mount's templates as for the first replica. The job has another name and slot, so its
 * templates would name new, empty volumes.
 */
function asInFirstReplica(origin: ServiceSpec, mount: Mount): Mount {
  const source = mount.source
    .replaceAll(/\{\{ *\.Service\.Name *\}\}/g, origin.name)
    .replaceAll(/\{\{ *\.Task\.Slot *\}\}/g, isJob(origin) ? "0" : "1");
  return { ...mount, source };
}

/** For mounts without a pin: the node on which the first replica runs, or ran last. */
function nodeWithData(view: View, origin: ServiceSpec): string | undefined {
  const { name, task: spec } = origin;
  const serviceId = view.byName("service", name)?.id;
  const isOnNode = ({ type, source }: Mount): boolean =>
    type === "bind" || (type === "volume" && source !== "");
  if (serviceId === undefined || spec.container.mounts?.some(isOnNode) !== true) return undefined;
  const first = { serviceId, service: origin, spec, slot: 1 };
  if (isPlacedByPins(origin) && pinnedVolumesOf(view, first).length > 0) return undefined;
  const isUsable = (task: Task): boolean => {
    const node = view.get("node", task.nodeId);
    return task.slot <= 1 && wasAssigned(task) && node !== undefined && isAvailable(node);
  };
  const tasks = [...view.tasksOfService(serviceId)].filter(isUsable).sort(byAge);
  return (tasks.findLast(({ status }) => status.state === "running") ?? tasks.at(-1))?.nodeId;
}
