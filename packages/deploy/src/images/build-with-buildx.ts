import { spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import type { Environment } from "@waggle/client/internal";
import type { Build } from "@waggle/compose";
import { argumentsOf, type BuildPlan, extraHostsOf, isRemote, ulimitsOf } from "./build-plan.ts";
import { dockerContext } from "./docker-cli.ts";
import type { ImageShipContext } from "./engines.ts";

/**
 * Builds with `docker buildx`, as Compose does. Returns a name of the image in the local Engine.
 */
export async function buildWithBuildx(
  shipment: ImageShipContext,
  plan: BuildPlan,
): Promise<string> {
  const { builtBases = [] } = plan;
  const env = {
    ...shipment.env,
    // Attestations contain the time, so the image would get a new id with each build.
    BUILDX_NO_DEFAULT_ATTESTATIONS: "1",
    // Only the Engine's own builder sees its images. That builder has the name of the context.
    ...(builtBases.length > 0 && { BUILDX_BUILDER: await dockerContext(shipment.env) }),
  };
  const child = spawn("docker", buildxArguments(plan, shipment.secrets, env), {
    env,
    signal: shipment.signal,
  });
  child.stdin.on("error", () => undefined).end(plan.build.dockerfile_inline ?? "");
  child.stdout.setEncoding("utf8").on("data", plan.onOutput);
  child.stderr.setEncoding("utf8").on("data", plan.onOutput);
  const [code, signal] = (await once(child, "close")) as [number | null, string | null];
  if (code !== 0) throw new Error(`docker buildx ended with ${signal ?? `exit code ${code}`}`);
  return plan.tags[0];
}

/** The arguments of `docker`. An inline Dockerfile is its input. */
export function buildxArguments(
  { build, tags, platform, fastCompression }: BuildPlan,
  secrets: ImageShipContext["secrets"] = {},
  env: Environment = {},
): string[] {
  const pairs = (values: Readonly<Record<string, string>> = {}): string[] =>
    Object.entries(values).map(([name, value]) => `${name}=${value}`);
  const options: Record<string, readonly string[] | string | number | boolean | undefined> = {
    ...(fastCompression ? { output: "type=docker,compression-level=1" } : { load: true }),
    progress: "plain",
    tag: tags,
    platform,
    file: dockerfileOf(build),
    target: build.target,
    // Command-line arguments are visible to all users of the machine. So pass only the name where
    // buildx can read the value from its environment.
    "build-arg": Object.entries(argumentsOf(build)).map(([name, value]) =>
      env[name] === value ? name : `${name}=${value}`,
    ),
    "build-context": pairs(build.additional_contexts),
    label: pairs(build.labels),
    "cache-from": build.cache_from,
    "cache-to": build.cache_to,
    "no-cache": build.no_cache,
    "no-cache-filter": build.no_cache_filter,
    pull: build.pull,
    network: build.network,
    "add-host": extraHostsOf(build),
    "shm-size": build.shm_size,
    ulimit: ulimitsOf(build).map(({ Name, Soft, Hard }) => `${Name}=${Soft}:${Hard}`),
    allow: [...(build.entitlements ?? []), ...(build.privileged ? ["security.insecure"] : [])],
    ssh: build.ssh?.map((key) => key.replace(": ", "=")),
    secret: build.secrets?.map(({ source = "", target = source }) => {
      const { file, environment } = secrets[source] ?? {};
      if (environment !== undefined) return `id=${target},type=env,env=${environment}`;
      if (file !== undefined) return `id=${target},type=file,"src=${file.replaceAll('"', '""')}"`;
      throw new Error(
        `a build can use the secret ${source} only if it has "file" or "environment"`,
      );
    }),
  };
  const flags = Object.entries(options).flatMap(([name, values = false]) =>
    values === false ? [] : [values].flat().map((value) => `--${name}=${value}`),
  );
  return ["buildx", "build", ...flags, "--", build.context];
}

function dockerfileOf({ context, dockerfile, dockerfile_inline }: Build): string | undefined {
  if (dockerfile_inline !== undefined) return "-";
  // Without the option, the builder also finds the name in lower case.
  if (dockerfile === undefined || dockerfile === "Dockerfile") return undefined;
  return isRemote(context) ? dockerfile : resolve(context, dockerfile);
}
