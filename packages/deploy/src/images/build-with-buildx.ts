import { spawn } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import type { Environment } from "@waggle/client/internal";
import type { Build } from "@waggle/compose";
import type { ShipOptions } from "../artifacts/ship-context.ts";
import { SECRET_VALUE_CHARS_MIN } from "../limits.ts";
import { argumentsOf, type BuildPlan, extraHostsOf, isRemote, ulimitsOf } from "./build-plan.ts";
import { dockerContext } from "./docker-cli.ts";
import type { ImageShipContext } from "./engines.ts";

/** The variables that change what `docker`, buildx or a credential helper does. */
const DOCKER_SETTING = new RegExp(
  `^(?:${[
    "PATH|HOME|TMPDIR|GODEBUG|GNUPGHOME|NODE_OPTIONS|SSH_AUTH_SOCK|SSL_CERT_(?:FILE|DIR)",
    "(?:HTTPS?|ALL|NO)_PROXY|(?:https?|all|no)_proxy",
    "(?:BUILDX|DOCKER_CLI|DBUS|DYLD|LD|OTEL|XDG)_.*|BUILDKIT_HOST",
    "DOCKER_(?:API_VERSION|AUTH_CONFIG|BUILDKIT|CERT_PATH|CONFIG|CONTEXT|CUSTOM_HEADERS)",
    "DOCKER_(?:DEFAULT_PLATFORM|HOST|TLS|TLS_VERIFY)",
    "AWS_(?:ACCESS_KEY_ID|PROFILE|SECRET_ACCESS_KEY|SESSION_TOKEN)|GOOGLE_APPLICATION_CREDENTIALS",
  ].join("|")})$`,
);

type BuildContext = Pick<ShipOptions, "env" | "secrets" | "variables">;

/**
 * The build arguments that cannot pass through the environment, because `docker` or a secret of the
 * build reads a variable of the same name.
 */
function conflictingArguments({ env, secrets = {} }: BuildContext, build: Build): string[] {
  const ofSecrets = build.secrets?.map(({ source = "" }) => secrets[source]?.environment) ?? [];
  return Object.entries(argumentsOf(build))
    .filter(([name, value]) => env[name] !== value)
    .map(([name]) => name)
    .filter((name) => DOCKER_SETTING.test(name) || ofSecrets.includes(name));
}

/**
 * A build argument that would put the value of a variable on the command line of buildx, which all
 * users of the machine can read.
 */
export function exposedArgumentOf(context: BuildContext, build: Build): string | undefined {
  const values = Object.values(context.variables ?? {}).filter(
    ({ length }) => length >= SECRET_VALUE_CHARS_MIN,
  );
  return conflictingArguments(context, build).find((name) =>
    values.some((value) => build.args?.[name]?.includes(value)),
  );
}

/**
 * Builds with `docker buildx`, as Compose does. Returns a name of the image in the local Engine.
 */
export async function buildWithBuildx(
  shipment: ImageShipContext,
  plan: BuildPlan,
): Promise<string> {
  const { builtBases = [] } = plan;
  const conflicting = conflictingArguments(shipment, plan.build);
  const args = Object.entries(argumentsOf(plan.build));
  const env = {
    ...shipment.env,
    ...Object.fromEntries(args.filter(([name]) => !conflicting.includes(name))),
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
    // For a name without a value, buildx reads its environment.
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
