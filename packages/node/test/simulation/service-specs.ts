import type { Random } from "@waggle/simkit";
import {
  DEFAULT_UPDATE_CONFIG,
  defaultServiceSpec,
  defaultTaskSpec,
  type Network,
  type NetworkSpec,
  type Secret,
  type ServiceMode,
  type ServiceSpec,
  type UpdateConfig,
} from "@waggle/swarm-state";
import { SCHEDULE_LABEL } from "@waggle/swarm-state/internal";

const REPLICAS_MAX = 5;
const MEMORY = 2 ** 20;
const EACH_MINUTE = "* * * * *";

export interface DrawServiceOptions {
  readonly random: Random;
  /** A number that no other service has. */
  readonly number: number;
  /** Whether the tasks may need nearly all memory of a node. Only one service fits then. */
  readonly mayBeLarge: boolean;
}

/** Draws a service of any mode. It runs completely while all nodes are active. */
export function drawService({ random, number, mayBeLarge }: DrawServiceOptions): ServiceSpec {
  const name = `service-${number}`;
  const modes = ["replicated", "replicated", "global", "replicated-job", "global-job"] as const;
  const mode = drawMode(random, random.pick(modes));
  const isJob = mode.type === "replicated-job" || mode.type === "global-job";
  const isLarge = mayBeLarge && mode.type === "replicated";
  const task = defaultTaskSpec({
    image: random.pick(["process", "process:latest", "nginx", "nginx"]),
    stopGracePeriodMs: random.pick([1_000, 5_000]),
  });
  const restart = {
    ...task.restart,
    condition: isJob ? "on-failure" : random.pick(["any", "any", "on-failure"] as const),
    delayMs: random.pick([0, 1_000, 5_000]),
    maxAttempts: isJob ? 0 : random.pick([0, 0, 2]),
  };
  const reservations = { nanoCpus: 0, memoryBytes: isLarge ? 200 * MEMORY : 0 };
  const spec = defaultServiceSpec({
    name,
    labels: isJob && number % 2 === 0 ? { [SCHEDULE_LABEL]: EACH_MINUTE } : {},
    task: { ...task, restart, reservations },
    mode,
    update: isJob ? undefined : drawUpdate(random, isLarge),
    rollback: isJob || random.chance(0.5) ? undefined : drawUpdate(random, isLarge),
    endpoint:
      mode.type === "global" && random.chance(0.5)
        ? hostPort(8_000 + number)
        : random.chance(0.3)
          ? ingressPort(9_000 + number)
          : undefined,
  });
  const maxReplicasPerNode = mode.type === "replicated" ? random.pick([0, 0, 2]) : 0;
  return constrained(
    withTask(spec, { placement: { ...task.placement, maxReplicasPerNode } }),
    random,
  );
}

function drawMode(random: Random, type: ServiceMode["type"]): ServiceMode {
  switch (type) {
    case "replicated":
      return { type, replicas: random.integer(REPLICAS_MAX + 1) };
    case "replicated-job":
      return {
        type,
        maxConcurrent: 1 + random.integer(3),
        totalCompletions: random.integer(REPLICAS_MAX + 1),
      };
    case "global":
    case "global-job":
      return { type };
  }
}

/** With `isLarge`, a node has no capacity for both the old and the new task. */
function drawUpdate(random: Random, isLarge: boolean): UpdateConfig {
  return {
    ...DEFAULT_UPDATE_CONFIG,
    parallelism: random.integer(4),
    delayMs: random.pick([0, 0, 1_000]),
    monitorMs: random.pick([500, 3_000]),
    failureAction: random.pick(["pause", "continue", "rollback"]),
    maxFailureRatio: random.pick([0, 0.5]),
    order: isLarge ? "stop-first" : random.pick(["stop-first", "stop-first", "start-first"]),
  };
}

function hostPort(publishedPort: number): ServiceSpec["endpoint"] {
  const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "host" } as const;
  return { mode: "dnsrr", ports: [{ ...port, publishedPort }] };
}

function ingressPort(publishedPort: number): ServiceSpec["endpoint"] {
  const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "ingress" } as const;
  return { mode: "vip", ports: [{ ...port, publishedPort }] };
}

export function networkSpec(name: string): NetworkSpec {
  const driver = { name: "overlay", options: {} } as const;
  return { name, labels: {}, driver, internal: false, attachable: false, ingress: false };
}

export function inNetwork(spec: ServiceSpec, { id }: Network): ServiceSpec {
  return withTask(spec, { networks: [{ networkId: id, aliases: [] }] });
}

export function withSecret(spec: ServiceSpec, { id, spec: { name } }: Secret): ServiceSpec {
  const secrets = [{ id, name, file: { name, uid: "0", gid: "0", mode: 0o444 } }];
  return withTask(spec, { container: { ...spec.task.container, secrets } });
}

function withTask(spec: ServiceSpec, change: Partial<ServiceSpec["task"]>): ServiceSpec {
  return { ...spec, task: { ...spec.task, ...change } };
}

/** The spec with another number of replicas or completions. */
export function scaled(spec: ServiceSpec, random: Random): ServiceSpec {
  const mode = drawMode(random, spec.mode.type);
  if (mode.type !== "replicated-job" || spec.mode.type !== "replicated-job") {
    return { ...spec, mode };
  }
  // Active tasks of a job continue when fewer are allowed, which the checker does not follow.
  return { ...spec, mode: { ...mode, maxConcurrent: spec.mode.maxConcurrent } };
}

/** The spec with another environment, which is shown by `hasSpecOf`. */
export function updated(spec: ServiceSpec, number: number): ServiceSpec {
  return withTask(spec, { container: { ...spec.task.container, env: [`VERSION=${number}`] } });
}

export function forced(spec: ServiceSpec): ServiceSpec {
  return withTask(spec, { forceUpdate: spec.task.forceUpdate + 1 });
}

/** The spec with or without a constraint on the node's zone. */
export function constrained(spec: ServiceSpec, random: Random): ServiceSpec {
  const constraints = random.pick([[], ["node.labels.zone!=b"]]);
  return withTask(spec, { placement: { ...spec.task.placement, constraints } });
}

/**
 * Whether all replicas run although tasks have failed and nodes are few, and the service then comes
 * to rest.
 */
export function isUnlimited({ mode, task, labels }: ServiceSpec): boolean {
  if (mode.type.endsWith("job")) return labels[SCHEDULE_LABEL] !== EACH_MINUTE;
  const { restart, placement } = task;
  return (
    restart.condition === "any" && restart.maxAttempts === 0 && placement.maxReplicasPerNode === 0
  );
}

/** Lifts the limits, and replaces all tasks. */
export function unlimited(spec: ServiceSpec): ServiceSpec {
  if (SCHEDULE_LABEL in spec.labels) return { ...spec, labels: { [SCHEDULE_LABEL]: "@yearly" } };
  if (isUnlimited(spec)) return forced(spec);
  const { restart, placement } = spec.task;
  return withTask(forced(spec), {
    restart: { ...restart, condition: "any", maxAttempts: 0 },
    placement: { ...placement, maxReplicasPerNode: 0 },
  });
}
