// How many tasks a service has, where they run, and how they are replaced.
import type { ServiceModeJson, TaskSpecJson, UpdateConfigJson } from "@waggle/client";
import type { Duration, Named } from "../model/common.ts";
import type { Service } from "../model/service.ts";
import { parseDuration } from "../units.ts";
import { requireOneOf } from "./choice.ts";
import type { ServiceContext } from "./context.ts";
import { hasSchedule } from "./schedule.ts";

/** Microseconds: the kernel's default for `cpu_period`. */
const CPU_PERIOD = 100_000;

/**
 * Restart policies, in the spelling of both Docker containers and services. Compose accepts both.
 */
const RESTARTS = {
  no: "none",
  always: "any",
  "unless-stopped": "any",
  "on-failure": "on-failure",
  none: "none",
  any: "any",
} as const;

/** Converts a duration of the model to nanoseconds, the unit of specs. */
export function nanoseconds(time: Duration | undefined): number | undefined {
  return time === undefined ? undefined : parseDuration(time);
}

/** Translates `deploy.mode`, `deploy.replicas` and `scale`. */
export function modeOf({ service, report, jobs, key }: ServiceContext): ServiceModeJson {
  const { deploy, scale = 1 } = service;
  const modes = ["replicated", "global", "replicated-job", "global-job"] as const;
  const mode = requireOneOf(deploy?.mode, modes, report.at("deploy", "mode")) ?? "replicated";
  const isJob = mode.endsWith("-job") || jobs.has(key) || hasSchedule(service);
  const count = deploy?.replicas ?? scale;
  if (!mode.startsWith("global")) {
    return isJob
      ? { ReplicatedJob: { MaxConcurrent: count, TotalCompletions: count } }
      : { Replicated: { Replicas: count } };
  }
  if ((deploy?.replicas ?? service.scale) !== undefined) {
    report
      .at("deploy", "mode")
      .refuse("a global service has one task on each node. Remove `replicas` and `scale`");
  }
  return isJob ? { GlobalJob: {} } : { Global: {} };
}

/** Translates `restart` and `deploy.restart_policy`. */
export function restartOf(
  { service, report, folders, name }: ServiceContext,
  isJob: boolean,
): TaskSpecJson["RestartPolicy"] {
  const policy = service.deploy?.restart_policy;
  const [word, attempts = ""] = service.restart?.split(":") ?? [];
  if (!/^\d*$/.test(attempts)) {
    report.at("restart").refuse("write a number of attempts, such as on-failure:3");
  }
  const at =
    policy?.condition === undefined
      ? report.at("restart")
      : report.at("deploy", "restart_policy", "condition");
  const words = Object.keys(RESTARTS) as (keyof typeof RESTARTS)[];
  let Condition =
    RESTARTS[requireOneOf(policy?.condition ?? word, words, at) ?? (isJob ? "no" : "always")];
  if (isJob && Condition === "any") {
    if (!folders.history.hasService(name)) at.notice("a job is restarted only if it fails");
    Condition = "on-failure";
  }
  return {
    Condition,
    Delay: nanoseconds(policy?.delay),
    MaxAttempts: policy?.max_attempts ?? Number(attempts),
    Window: nanoseconds(policy?.window),
  };
}

/**
 * Whether the service may be a one-time setup step, which is not restarted after it exits with 0. A
 * service that looks like a server is restarted.
 */
export function mayBeSetupStep(context: ServiceContext, routeLabels: Named<string>): boolean {
  const { service, servers, key } = context;
  const isServer = servers.has(key) || declaresPorts(context, routeLabels);
  return !isServer && (service.restart ?? service.deploy?.restart_policy) === undefined;
}

/** Whether the service has a route, `ports` or `expose`. */
export function declaresPorts({ service }: ServiceContext, routeLabels: Named<string>): boolean {
  const { deploy, ports = [], expose = [] } = service;
  const labels = Object.keys({ ...routeLabels, ...deploy?.labels });
  const isRouted = labels.some((label) => label.startsWith("waggle.route"));
  return isRouted || ports.length + expose.length > 0;
}

/** Translates the limits and reservations, of `deploy` and of the service itself. */
export function resourcesOf({ service, report }: ServiceContext): TaskSpecJson["Resources"] {
  const { limits = {}, reservations = {} } = service.deploy?.resources ?? {};
  const at = report.at("deploy", "resources");
  if (reservations.pids !== undefined) {
    at.at("reservations", "pids").notice("has no effect: it is only a limit");
  }
  if (limits.generic_resources !== undefined) {
    at.at("limits", "generic_resources").notice("has no effect: it is only a reservation");
  }
  return {
    Limits: {
      NanoCPUs: nanoCpus(limits.cpus ?? service.cpus ?? quotaOf(service)),
      MemoryBytes: amount(limits.memory ?? service.mem_limit),
      Pids: amount(limits.pids ?? service.pids_limit),
    },
    Reservations: {
      NanoCPUs: nanoCpus(reservations.cpus),
      MemoryBytes: amount(reservations.memory ?? service.mem_reservation),
      GenericResources: reservations.generic_resources?.flatMap(
        ({ discrete_resource_spec: spec }) =>
          spec === undefined
            ? []
            : { DiscreteResourceSpec: { Kind: spec.kind, Value: spec.value } },
      ),
    },
  };
}

function quotaOf({ cpu_quota: quota = 0, cpu_period: period = CPU_PERIOD }: Service): number {
  return quota / period;
}

/** Converts CPUs to billionths of a CPU. The model has only 32-bit float precision. */
function nanoCpus(cpus = 0): number {
  return amount(Math.round(cpus * 1e4) * 1e5);
}

/** Converts a limit. Compose writes "no limit" as -1, and specs as 0. */
function amount(value: string | number = 0): number {
  return Math.max(Number(value), 0);
}

/** Translates `deploy.placement` and `platform`. */
export function placementOf({
  service: { deploy, platform },
}: ServiceContext): TaskSpecJson["Placement"] {
  const { constraints, preferences, max_replicas_per_node: MaxReplicas } = deploy?.placement ?? {};
  const [first, second] = platform?.toLowerCase().split("/") ?? [];
  // One word is a system or an architecture.
  const isWhole = second !== undefined || ["linux", "darwin", "windows"].includes(first ?? "");
  return {
    Constraints: constraints,
    Preferences: preferences?.map(({ spread = "" }) => ({ Spread: { SpreadDescriptor: spread } })),
    MaxReplicas,
    Platforms:
      platform === undefined
        ? undefined
        : [isWhole ? { OS: first, Architecture: second } : { Architecture: first }],
  };
}

/** Translates `deploy.update_config` or `deploy.rollback_config`. `order` is the default. */
export function rolloutOf(
  { service, report }: ServiceContext,
  key: "update_config" | "rollback_config",
  order: UpdateConfigJson["Order"],
): UpdateConfigJson {
  const config = service.deploy?.[key] ?? {};
  const actions = ["pause", "continue", "rollback"] as const;
  return {
    Parallelism: config.parallelism ?? 1,
    Delay: nanoseconds(config.delay),
    Monitor: nanoseconds(config.monitor),
    FailureAction: requireOneOf(
      config.failure_action,
      actions,
      report.at("deploy", key, "failure_action"),
    ),
    MaxFailureRatio: config.max_failure_ratio,
    Order: config.order ?? order,
  };
}
