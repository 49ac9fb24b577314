// Completes a service with values derived from its other keys, from variables and from files.
import { join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Named } from "../model/common.ts";
import type { Dependency, Service, Step } from "../model/service.ts";
import type { LoadContext } from "../load-context.ts";
import { HOOK } from "../shapes/hooks.ts";
import { childOf, locate, type Node } from "../tree.ts";
import { readEnvFile } from "../variables/env-file.ts";
import { isStoredFile, lookUp, type ProjectInputs } from "./find-files.ts";

/** A service as parsed, before derived values are added. */
export interface ParsedService extends Service {
  readonly pre_start?: readonly (Step & Pick<ParsedService, "env_file">)[];
  readonly env_file?: readonly {
    readonly path: string;
    readonly required?: boolean;
    readonly format?: string;
  }[];
}

/** Adds the derived values to a parsed service. `node` is the service in the YAML tree. */
export async function completeService(
  written: ParsedService,
  node: Node,
  sources: ProjectInputs,
  reading: LoadContext,
): Promise<Service> {
  const { env_file: _, build, deploy, scale, image, pre_start, ...rest } = written;
  const joinsDefault = ["network_mode", "provider"].every(
    (key) => childOf(node, key) === undefined,
  );
  const hasDockerfile = ["dockerfile", "dockerfile_inline"].some(
    (key) => childOf(childOf(node, "build"), key) !== undefined,
  );
  const args = [...inherit(build?.args, sources)].filter(([, value]) => value !== null);
  const service = {
    image,
    build:
      build &&
      omitUndefined({
        ...build,
        ...(hasDockerfile ? {} : { dockerfile: "Dockerfile" }),
        args: namedOf(args),
      }),
    ...rest,
    depends_on: namedOf([
      ...impliedDependencies(written),
      ...Object.entries(written.depends_on ?? {}),
    ]),
    deploy: deploy && omitUndefined({ ...deploy, replicas: deploy.replicas ?? scale }),
    environment: namedOf(await readEnvironment(written, node, sources, reading)),
    labels: namedOf(await readLabels(written, node, reading)),
    networks: written.networks ?? (joinsDefault ? { default: null } : undefined),
    pre_start,
    scale,
  };
  const steps: object[] = [];
  for (const [index, { env_file, ...step }] of (pre_start ?? []).entries()) {
    const stepNode = childOf(node, "pre_start");
    const at = (stepNode?.kind === "list" ? stepNode.items[index] : undefined) ?? node;
    // As in Compose, the `environment` of the service wins over the files of the step.
    const variables = { env_file, environment: { ...written.environment, ...step.environment } };
    const environment = env_file && namedOf(await readEnvironment(variables, at, sources, reading));
    steps.push({
      ...omitUndefined({ image }),
      ...withoutInherited(step, service),
      ...(environment && { environment }),
    });
  }
  return omitUndefined({ ...service, pre_start: pre_start && steps }) as Service;
}

/** `docker compose config` repeats the keys of a service in its steps, which adds nothing. */
function withoutInherited(step: Step, service: Named<unknown>): object {
  return Object.fromEntries(
    Object.entries(step).filter(
      ([key, value]) =>
        key === "entrypoint" || key in HOOK || !isDeepStrictEqual(value, service[key]),
    ),
  );
}

/**
 * Lists implicit dependencies: services that this one links to or shares something with. For
 * duplicates, the last entry wins.
 */
function impliedDependencies(service: Service): [string, Dependency][] {
  const started = { condition: "service_started", required: true } as const;
  const nameOf = (text: string): string => text.split(":", 1)[0] ?? text;
  const volumes = (service.volumes_from ?? [])
    .filter((source) => !source.startsWith("container:"))
    .map(nameOf);
  const shared = [service.network_mode, service.ipc, service.pid, service.uts].flatMap(
    (mode) => /^service:(.*)/s.exec(mode ?? "")?.[1] ?? [],
  );
  return [
    ...volumes.map((name): [string, Dependency] => [name, { ...started }]),
    ...[...shared, ...(service.links ?? []).map(nameOf)].map((name): [string, Dependency] => [
      name,
      { ...started, restart: true },
    ]),
  ];
}

async function readEnvironment(
  service: { readonly [Key in "env_file" | "environment"]?: ParsedService[Key] | undefined },
  node: Node,
  sources: ProjectInputs,
  reading: LoadContext,
): Promise<[string, string | null][]> {
  const { stored } = sources;
  const own = inherit(service.environment, sources);
  const values = new Map<string, string>();
  const variables = {
    lookup: (name: string) => lookUp(sources, name) ?? own.get(name) ?? undefined,
    reading,
  };
  for (const [index, { path, required = true, format }] of (service.env_file ?? []).entries()) {
    const place = locate(node, ["env_file", index]);
    const isStored = isStoredFile(sources, path);
    const storedNames = isStored ? [...stored.values.keys()] : [];
    for (const name of storedNames) values.set(name, stored.values.get(name) ?? "");
    reading.count(storedNames.length, node.place);
    if ((isStored || !required) && !(await reading.has(path, place))) continue;
    const advice = adviceIfMissing(sources, path);
    await readEnvFile({ path, format, place, advice }, values, variables);
    for (const name of storedNames) stored.noteLocal(name, values.get(name) ?? "", path);
  }
  return [...values, ...own];
}

/** A fresh clone often lacks an `env_file`. Stored variables can replace only `.env`. */
function adviceIfMissing({ directory }: ProjectInputs, path: string): string {
  const store = `\`swarm-node env import ${relative(directory, path)}\` on a machine that has it`;
  return path === join(directory, ".env")
    ? `Create it, or store its variables in the swarm: run ${store}.`
    : `Create it. To store its variables in the swarm instead, run ${store}, and write \`env_file: .env\`.`;
}

async function readLabels(
  service: Service,
  node: Node,
  reading: LoadContext,
): Promise<[string, string][]> {
  const labels = new Map<string, string>();
  for (const [index, path] of (service.label_file ?? []).entries()) {
    const earlier = new Map(labels);
    reading.count(earlier.size, node.place);
    const place = locate(node, ["label_file", index]);
    await readEnvFile({ path, place }, labels, { lookup: (name) => earlier.get(name), reading });
  }
  return [...labels, ...Object.entries(service.labels ?? {})];
}

/** Fills in each name that has no value from the variable of that name. */
function inherit(
  values: Named<string | null> | undefined,
  sources: ProjectInputs,
): Map<string, string | null> {
  return new Map(
    Object.entries(values ?? {}).map(([name, value]) => [
      name,
      value ?? lookUp(sources, name) ?? null,
    ]),
  );
}

/** A mapping, or undefined if it would be empty. */
export function namedOf<T>(entries: readonly (readonly [string, T])[]): Named<T> | undefined {
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Removes the keys whose value is undefined. */
export function omitUndefined(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
