import { defaultServiceSpec } from "@waggle/swarm-state";
import type { Annotations, Labels, StackDependency, StackService } from "@waggle/swarm-state";
import {
  IMAGE_LABEL,
  PIN_VOLUMES_LABEL,
  PULL_POLICY_LABEL,
  STACK_LABEL,
} from "@waggle/swarm-state/internal";
import { NAME_LENGTH_MAX } from "../../control/limits.ts";
import { isJob } from "../../control/methods/service.ts";
import { invalid } from "../../errors.ts";
import { isScheduled } from "../../rules/schedules/labels.ts";
import { STACK_OBJECTS_MAX, STACK_SERVICES_MAX } from "./limits.ts";
import type { StackSpec } from "./api.ts";

export function withStackLabel<T extends Annotations>(spec: T, stack: string): T {
  return { ...spec, labels: { ...spec.labels, [STACK_LABEL]: stack } };
}

/**
 * The services of a spec with their jobs, each after those that it depends on.
 * @throws ControlError `invalid-argument` if the parts of the spec do not fit together.
 */
export function servicesInOrder(spec: StackSpec): StackService[] {
  const services = spec.services.flatMap(withJobs);
  if (services.length === 0) throw invalid("a stack needs at least one service");
  checkNames(
    "service",
    services.map((service) => service.spec),
    STACK_SERVICES_MAX,
  );
  for (const kind of ["network", "secret", "config"] as const) {
    checkNames(kind, spec[`${kind}s`], STACK_OBJECTS_MAX);
  }
  const byName = new Map(services.map((service) => [service.spec.name, service]));
  const ordered = new Set<StackService>();
  const path = new Set<string>();
  const visit = (service: StackService): void => {
    const { name } = service.spec;
    if (ordered.has(service)) return;
    if (path.has(name)) {
      throw invalid(`services depend on each other: ${[...path, name].join(" → ")}`);
    }
    path.add(name);
    for (const dependency of service.dependsOn) visit(requireDependency(byName, name, dependency));
    path.delete(name);
    ordered.add(service);
  };
  for (const service of services) visit(service);
  return [...ordered];
}

function checkNames(kind: string, objects: readonly Annotations[], countMax: number): void {
  if (objects.length > countMax) {
    throw invalid(`the stack has ${objects.length} ${kind}s, more than ${countMax}: divide it`);
  }
  const names = new Set<string>();
  for (const { name } of objects) {
    if (names.has(name.toLowerCase())) throw invalid(`the stack has two ${kind}s named ${name}`);
    names.add(name.toLowerCase());
  }
}

function requireDependency(
  services: ReadonlyMap<string, StackService>,
  name: string,
  { service, condition }: StackDependency,
): StackService {
  const found = services.get(service);
  if (found === undefined) {
    throw invalid(`${name} depends on ${service}, which the stack does not have`);
  }
  if (isScheduled(found.spec)) {
    throw invalid(`${name} depends on ${service}, but a deployment starts no job with a schedule`);
  }
  if (condition !== "completed" || isJob(found.spec)) return found;
  throw invalid(`${name} waits until ${service} has completed, but that is not a job`);
}

/** Each step before a service becomes a job that waits for the one before it. */
function withJobs({ preStart, ...service }: StackSpec["services"][number]): StackService[] {
  if (preStart.length > 0 && isScheduled(service.spec)) {
    throw invalid(`${service.spec.name} has a schedule, so it cannot have steps before it`);
  }
  const all: StackService[] = [];
  let { dependsOn } = service;
  for (const [at, step] of preStart.entries()) {
    const suffix = `-pre-start-${at + 1}`;
    const name = service.spec.name.slice(0, NAME_LENGTH_MAX - suffix.length) + suffix;
    const { task } = step.spec;
    const condition = task.restart.condition === "any" ? "none" : task.restart.condition;
    const spec = defaultServiceSpec({
      name,
      labels: labelsOfStep(service, step),
      task: { ...task, restart: { ...task.restart, condition } },
      mode: { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 },
    });
    all.push({ ...step, spec, dependsOn, precedes: service.spec.name });
    const done = {
      service: name,
      condition: "completed",
      isRequired: true,
      restarts: false,
    } as const;
    dependsOn = [...service.dependsOn, done];
  }
  return [...all, { ...service, dependsOn }];
}

/**
 * The labels of a `preStart` step. A step is the first to write to a volume, so it must pin it. It
 * also gets its image as its service does.
 */
function labelsOfStep({ spec: { labels, task } }: StackService, step: StackService): Labels {
  const kept = [PIN_VOLUMES_LABEL, PULL_POLICY_LABEL];
  if (PULL_POLICY_LABEL in labels && step.spec.task.container.image === task.container.image) {
    kept.push(IMAGE_LABEL);
  }
  return Object.fromEntries(Object.entries(labels).filter(([key]) => kept.includes(key)));
}
