// Checks that the parts of a project are consistent with each other.
import { ComposeError } from "../errors.ts";
import type { ComposeModel } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import { suggest } from "../shapes/suggest.ts";
import { locate, type Node, type Path } from "../tree.ts";

/** The path of an invalid value, and the error message that follows that path. */
type Problem = readonly [Path, string];

/** The top-level keys whose entries services use. */
export const SECTIONS = ["networks", "volumes", "secrets", "configs", "models"] as const;

/** A service's reference to a top-level entry. */
export interface ResourceReference {
  readonly section: (typeof SECTIONS)[number];
  readonly name: string;
  /** The path of the reference, relative to the service. */
  readonly path: Path;
}

/** Lists the top-level entries that a service references. */
export function resourceReferencesOf({
  networks = {},
  models = {},
  volumes = [],
  secrets = [],
  configs = [],
  build,
}: Service): ResourceReference[] {
  const byKey = (section: ResourceReference["section"], entries: object): ResourceReference[] =>
    Object.keys(entries).map((name) => ({ section, name, path: [section, name] }));
  const bySource = (
    section: ResourceReference["section"],
    items: readonly { source?: string }[],
    ...path: Path
  ): ResourceReference[] =>
    items.map(({ source: name = "" }, index) => ({
      section,
      name,
      path: [...path, section, index],
    }));
  return [
    ...byKey("networks", networks),
    ...byKey("models", models),
    ...bySource("volumes", volumes).filter(
      ({ name }, index) => name !== "" && volumes[index]?.type === "volume",
    ),
    ...bySource("secrets", secrets),
    ...bySource("secrets", build?.secrets ?? [], "build"),
    ...bySource("configs", configs),
  ];
}

/**
 * Validates the model, and throws at the first problem. `inactive` lists the services whose
 * profiles are not active.
 */
export function checkModel(
  model: ComposeModel,
  inactive: ReadonlyMap<string, Service>,
  root: Node,
): void {
  for (const [path, problem] of findProblems(model, inactive)) {
    const name = path.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`)).join("");
    throw new ComposeError("invalid", `${name.slice(1)} ${problem}`, locate(root, path));
  }
}

/** Throws if a job has the key of a service, in whatever profiles they are. */
export function checkJobNames(
  { services = {}, jobs = {} }: { readonly services?: object; readonly jobs?: object },
  root: Node,
): void {
  const key = Object.keys(jobs).find((each) => Object.hasOwn(services, each));
  if (key === undefined) return;
  const message = `jobs.${key} has the name of a service. Rename one of them.`;
  throw new ComposeError("invalid", message, locate(root, ["jobs", key]));
}

function* findProblems(
  model: ComposeModel,
  inactive: ReadonlyMap<string, Service>,
): Generator<Problem> {
  const services = new Map<string, Service>(Object.entries({ ...model.services, ...model.jobs }));
  const isJob = (name: string): boolean => Object.hasOwn(model.jobs ?? {}, name);
  const sectionOf = (name: string): string => (isJob(name) ? "jobs" : "services");
  const containers = new Map<string | undefined, string>();
  for (const [name, service] of services) {
    const problems = [
      ...checkSettings(service),
      ...checkMounts(service),
      ...checkUses(service, model),
      ...checkOthers(service, services, inactive),
    ];
    for (const [path, problem] of problems) yield [[sectionOf(name), name, ...path], problem];
    const job = isJob(name) ? undefined : Object.keys(service.depends_on ?? {}).find(isJob);
    if (job !== undefined) {
      yield [
        ["services", name, "depends_on", job],
        "names a job, which only its triggers start. Instead, move the job to `services`, and wait for it with `condition: service_completed_successfully`.",
      ];
    }
    const other = containers.get(service.container_name);
    if (other !== undefined) {
      yield [["services", name, "container_name"], `is also that of the service ${other}.`];
    }
    if (service.container_name !== undefined) containers.set(service.container_name, name);
  }
  for (const [name, { external, file, environment }] of Object.entries(model.secrets ?? {})) {
    if (external !== true && (file ?? environment) === undefined) {
      yield [["secrets", name], "needs one of file, environment, or `external: true`."];
    }
  }
  const cycle = findCycle(services);
  if (cycle !== undefined) {
    const [first = ""] = cycle;
    yield [[sectionOf(first), first, "depends_on"], `leads to a cycle: ${cycle.join(" → ")}.`];
  }
}

function* checkSettings(service: Service): Generator<Problem> {
  const { build, deploy, platform, scale } = service;
  if ((service.image ?? build ?? service.provider) === undefined) {
    yield [[], "needs an image or a build."];
  }
  if (build?.dockerfile !== undefined && build.dockerfile_inline !== undefined) {
    yield [["build"], "may have dockerfile or dockerfile_inline, but not both."];
  }
  if (platform !== undefined && build?.platforms?.includes(platform) === false) {
    yield [["build", "platforms"], `must include the service's platform, ${platform}.`];
  }
  if (service.network_mode !== undefined && service.networks !== undefined) {
    yield [["network_mode"], "and networks exclude each other."];
  }
  if (!/^(?:CMD|CMD-SHELL|NONE)$/.test(service.healthcheck?.test?.[0] ?? "NONE")) {
    yield [["healthcheck", "test"], "must start with CMD, CMD-SHELL or NONE, or be a string."];
  }
  if ((scale ?? deploy?.replicas ?? 1) > 1 && service.container_name !== undefined) {
    yield [["container_name"], "must be unique, so the service cannot have several replicas."];
  }
  const { limits, reservations } = deploy?.resources ?? {};
  for (const [key, other, parent, value] of [
    ["scale", "replicas", deploy, deploy?.replicas],
    ["cpus", "resources.limits.cpus", limits, limits?.cpus],
    ["mem_limit", "resources.limits.memory", limits, limits?.memory],
    ["pids_limit", "resources.limits.pids", limits, limits?.pids],
    ["mem_reservation", "resources.reservations.memory", reservations, reservations?.memory],
  ] as const) {
    if (service[key] !== undefined && parent !== undefined && service[key] !== value) {
      yield [[key], `differs from deploy.${other}. Set only that.`];
    }
  }
}

function* checkMounts({ tmpfs = [], volumes = [] }: Service): Generator<Problem> {
  const targets = new Set<string | undefined>();
  for (const [key, paths] of [
    ["tmpfs", tmpfs.map((text) => text.split(":", 1)[0])],
    ["volumes", volumes.map(({ target }) => target)],
  ] as const) {
    for (const [index, target] of paths.entries()) {
      if (targets.has(target)) yield [[key, index], `is a second mount at ${target}.`];
      targets.add(target);
    }
  }
}

function* checkUses(service: Service, model: ComposeModel): Generator<Problem> {
  const unknown = resourceReferencesOf(service).find(
    ({ section, name }) => !Object.hasOwn(model[section] ?? {}, name),
  );
  if (unknown === undefined) return;
  const { section, name, path } = unknown;
  const advice =
    suggest(name, Object.keys(model[section] ?? {})) ||
    (section === "volumes" ? ` Add it there, or write ./${name} for a folder.` : "");
  yield [path, `names "${name}", which is not in the top-level ${section}.${advice}`];
}

function* checkOthers(
  service: Service,
  services: ReadonlyMap<string, Service>,
  inactive: ReadonlyMap<string, Service>,
): Generator<Problem> {
  for (const [name, { required }] of Object.entries(service.depends_on ?? {})) {
    const profiles = inactive.get(name)?.profiles;
    if (services.has(name) || (profiles !== undefined && !required)) continue;
    const reason =
      profiles === undefined
        ? `is no service.${suggest(name, services.keys())}`
        : `needs the profile ${profiles.join(" or ")}.`;
    yield [["depends_on", name], `names "${name}", which ${reason}`];
    return;
  }
  for (const [name, context] of Object.entries(service.build?.additional_contexts ?? {})) {
    if (
      context.startsWith("service:") &&
      services.get(context.slice("service:".length))?.build === undefined
    ) {
      yield [["build", "additional_contexts", name], "must name a service that has a build."];
    }
  }
}

/**
 * Finds a dependency cycle. The depth-first search is iterative, because a chain may include every
 * service.
 */
function findCycle(services: ReadonlyMap<string, Service>): string[] | undefined {
  const states = new Map<string, "open" | "done">();
  const stack = [{ name: "", waiting: [...services.keys()].reverse() }];
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const name = top.waiting.pop();
    if (name === undefined) {
      states.set(top.name, "done");
      stack.pop();
    } else if (states.get(name) === "open") {
      const names = stack.map((entry) => entry.name);
      return [...names.slice(names.indexOf(name)), name];
    } else if (!states.has(name)) {
      states.set(name, "open");
      stack.push({ name, waiting: Object.keys(services.get(name)?.depends_on ?? {}) });
    }
  }
  return undefined;
}
