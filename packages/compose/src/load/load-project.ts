import { basename, join } from "node:path";
import { ComposeError } from "../errors.ts";
import { nodeFileSystem } from "../file-system.ts";
import type { Named } from "../model/common.ts";
import type { Job } from "../model/job.ts";
import type { ComposeModel, Project, Resource } from "../model/project.ts";
import { secretsInLabels, secretsInRoutes } from "../model/route-secrets.ts";
import type { Service } from "../model/service.ts";
import type { LoadOptions } from "../options.ts";
import { LoadContext } from "../load-context.ts";
import { project as projectShape } from "../shapes/project.ts";
import { beganWithPwd, childOf, locate, type Node, referencesAt, wasRelative } from "../tree.ts";
import { substitute } from "../variables/substitute.ts";
import { checkJobNames, checkModel, SECTIONS, resourceReferencesOf } from "./check.ts";
import { ProjectMerger } from "./combine.ts";
import { completeService, omitUndefined, namedOf, type ParsedService } from "./complete-service.ts";
import { findSources, nonEmpty, type ProjectInputs } from "./find-files.ts";

/** A project as parsed, before derived values are added. */
interface ParsedProject extends Omit<ComposeModel, "name" | "services" | "jobs"> {
  readonly version?: string;
  readonly services?: Named<ParsedService>;
  readonly jobs?: Named<ParsedService & Job>;
}

/**
 * Reads a project as `docker compose config` does. It only reads files: it runs nothing, and uses
 * no network.
 * @throws ComposeError
 */
export async function loadProject(options: LoadOptions): Promise<Project> {
  const reading = new LoadContext(options.fileSystem ?? nodeFileSystem);
  const merger = new ProjectMerger(reading);
  const sources = await findSources(options, reading);
  const name = await projectName(options, sources, merger, reading);
  const env = new Map([...sources.env, ["COMPOSE_PROJECT_NAME", name]]);
  const root = await merger.combine({ ...sources, env });
  if (root?.kind !== "mapping" || [...root.entries.keys()].every((key) => key === "version")) {
    throw new ComposeError(
      "invalid",
      `${sources.files.join(" and ")} is empty. A Compose file has \`services\`.`,
    );
  }
  const { version: _, ...written }: ParsedProject = projectShape.read(root, { path: "", reading });

  // By default the empty profile is active, so `profiles: ["${OFF:-}"]` is a switch.
  const chosen =
    nonEmpty(options.profiles) ??
    (env.get("COMPOSE_PROFILES") ?? "").split(",").map((profile) => profile.trim());
  checkJobNames(written, root);
  const selected = { ...written.services, ...written.jobs }[options.service ?? ""];
  const profiles = [...chosen, ...(selected?.profiles ?? [])];
  const inactive = new Map<string, Service>();
  const activeIn = async (section: "services" | "jobs"): Promise<[string, Service][]> => {
    const active: [string, Service][] = [];
    for (const [key, service] of Object.entries<ParsedService>(written[section] ?? {})) {
      const node: Node = childOf(childOf(root, section), key) ?? root;
      if (isActive(service, profiles)) {
        active.push([key, await completeService(service, node, { ...sources, env }, reading)]);
      } else inactive.set(key, service);
    }
    return active;
  };
  const services = Object.fromEntries(await activeIn("services"));
  const jobs = namedOf(await activeIn("jobs")) as Named<Job> | undefined;
  const networks = { default: { name: `${name}_default`, ipam: {} }, ...written.networks };
  const model = { ...written, name, services, jobs, networks } as ComposeModel;
  checkModel(model, inactive, root);
  const used = withUsedEntries(model);
  for (const [key, volume] of Object.entries(written.volumes ?? {})) {
    if ("x-standby" in volume && used.volumes?.[key] === undefined) {
      reading.notice(
        `volumes.${key}.x-standby: has no effect: no service mounts the volume.`,
        locate(root, ["volumes", key]),
      );
    }
  }
  for (const files of [used.secrets, used.configs]) {
    for (const { environment } of Object.values(files ?? {})) {
      if (environment !== undefined) sources.stored.noteReference(environment);
    }
  }
  noteMissingDotEnv(options, sources, reading);
  return {
    model: used,
    directory: sources.directory,
    files: reading.files,
    defaultFiles: sources.defaultFiles,
    env: Object.fromEntries([...merger.includedVariables, ...env]),
    overrides: sources.stored.overrides,
    inactiveServices: Object.fromEntries(inactive),
    selected: options.service,
    blanks: reading.blanks,
    notices: reading.notices,
    locate: (path) => locate(root, path),
    wasRelative: (path) => wasRelative(root, path),
    beganWithPwd: (path) => beganWithPwd(root, path),
    referencesAt: (path) => referencesAt(root, path),
  };
}

/** Says once how to get the variables of a `.env` that Git has left out of a clone. */
function noteMissingDotEnv(
  { storedEnv, envFiles }: LoadOptions,
  { directory, stored }: ProjectInputs,
  reading: LoadContext,
): void {
  const hasFile =
    nonEmpty(envFiles) !== undefined || reading.files.includes(join(directory, ".env"));
  // Without `storedEnv`, the swarm was not asked, and may have the variables.
  const isNoneStored = storedEnv !== undefined && stored.values.size === 0;
  if (!reading.lacksVariable || hasFile || !isNoneStored) return;
  reading.notice(
    "There is no .env, and the swarm stores no variables for this stack. To store them, run `swarm-node env import .env` on a machine that has the file.",
  );
}

/** The name that the options, the variables, the files or the folder give the project. */
export async function projectName(
  options: LoadOptions,
  sources: ProjectInputs,
  merger: ProjectMerger,
  reading: LoadContext,
): Promise<string> {
  return givenName(options, sources) ?? (await deriveName(sources, merger, reading));
}

function givenName(options: LoadOptions, { env }: ProjectInputs): string | undefined {
  const name = [options.name, env.get("COMPOSE_PROJECT_NAME")].find(
    (each) => each !== undefined && each !== "",
  );
  if (name === undefined || name === normalizeName(name)) return name;
  const message = `"${name}" cannot be the name of a project. A name has only small letters, digits, "-" and "_", and starts with a letter or digit.`;
  throw new ComposeError("invalid", message);
}

/**
 * The last `name` in the files, or that of the folder. It is needed first, because it is a variable
 * too.
 */
async function deriveName(
  { files, directory, env }: ProjectInputs,
  merger: ProjectMerger,
  reading: LoadContext,
): Promise<string> {
  const nodes: (Node | undefined)[] = [];
  for (const file of files) {
    for (const document of await merger.parse(file)) nodes.push(childOf(document, "name"));
  }
  const node = nodes.findLast((each) => each?.kind === "string" && each.text !== "");
  const text =
    node?.kind === "string"
      ? substitute(node.text, node.place, { lookup: (name) => env.get(name), reading })
      : basename(directory);
  const name = normalizeName(text);
  if (name === "") {
    throw new ComposeError(
      "invalid",
      `"${text}" gives no name for the project. Set \`name\` to one with letters or digits.`,
      node?.place,
    );
  }
  return name;
}

function normalizeName(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z\d_-]/g, "")
    .replace(/^[_-]+/, "");
}

function isActive({ profiles }: Service, active: readonly string[]): boolean {
  return (
    profiles === undefined ||
    active.some((profile) => profile === "*" || profiles.includes(profile))
  );
}

/** Keeps the top-level entries that a service, its routes or a job use, and names them. */
function withUsedEntries(model: ComposeModel): ComposeModel {
  const users: Service[] = Object.values({ ...model.services, ...model.jobs });
  const used = new Set(
    users.flatMap(resourceReferencesOf).map(({ section, name }) => `${section}/${name}`),
  );
  const inRoutes = new Set(users.flatMap(secretsInRoutes));
  const inLabels = new Set(users.flatMap(secretsInLabels));
  for (const [key, { name }] of Object.entries<Partial<Resource>>(model.secrets ?? {})) {
    if (inRoutes.has(key) || inLabels.has(name ?? `${model.name}_${key}`)) {
      used.add(`secrets/${key}`);
    }
  }
  const sections = SECTIONS.map((section) => {
    const entries = Object.entries<Partial<Resource>>(model[section] ?? {}).filter(([key]) =>
      used.has(`${section}/${key}`),
    );
    const named = entries.map(
      ([key, entry]) =>
        [key, { name: entry.external === true ? key : `${model.name}_${key}`, ...entry }] as const,
    );
    return [section, namedOf(section === "models" ? entries : named)] as const;
  });
  const { name, services, ...rest } = model;
  return omitUndefined({
    name,
    services,
    ...rest,
    ...Object.fromEntries(sections),
  }) as ComposeModel;
}
