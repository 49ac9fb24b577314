// Runs the local `docker` CLI and its helpers, and reads its configuration files.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { type Environment, messageOf } from "@waggle/client/internal";
import { DOCKER_RESPONSE_TIMEOUT_MS } from "../limits.ts";

/** The part of Docker's `config.json` with the current context, the accounts and the proxies. */
export interface DockerConfig {
  readonly currentContext?: string;
  readonly auths?: Readonly<Record<string, { auth?: string; identitytoken?: string }>>;
  readonly credsStore?: string;
  readonly credHelpers?: Readonly<Record<string, string>>;
  /** Proxy settings, keyed by Engine address or `default`. */
  readonly proxies?: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

interface DockerContext {
  readonly Endpoints: { readonly docker?: { readonly Host?: unknown } };
}

/**
 * Runs `docker` or one of its helpers, and returns the output. Undefined if it is not installed,
 * fails, or takes too long.
 * @throws if the system cannot start it, as while its file is being written.
 */
export function runProgram(
  [program, ...args]: readonly [string, ...string[]],
  env: Environment,
  input = "",
): Promise<string | undefined> {
  const result = new Promise<string | undefined>((resolve) => {
    const options = { env, timeout: DOCKER_RESPONSE_TIMEOUT_MS };
    const child = execFile(program, args, options, (error, output) =>
      resolve(error === null ? output : undefined),
    );
    child.stdin?.on("error", () => undefined).end(input);
  });
  // `execFile` throws some errors of the start instead of passing them to its callback.
  return result.catch((cause: unknown) => {
    throw new Error(`cannot start ${program} (${messageOf(cause)}). Check its file and the PATH`, {
      cause,
    });
  });
}

/** The name of the context that `docker` would use. */
export async function dockerContext(env: Environment): Promise<string> {
  if (env["DOCKER_HOST"]) return "default";
  const names = [env["DOCKER_CONTEXT"], (await readDockerConfig(env)).currentContext];
  return names.find((name) => typeof name === "string" && name !== "") ?? "default";
}

/** The address of the Engine that `docker` would use. */
export async function dockerHost(env: Environment): Promise<string> {
  if (env["DOCKER_HOST"]) return env["DOCKER_HOST"];
  const name = await dockerContext(env);
  const id = createHash("sha256").update(name).digest("hex");
  const meta = await readDockerFile<DockerContext>(env, `contexts/meta/${id}/meta.json`);
  const host = meta.Endpoints?.docker?.Host;
  return typeof host === "string" ? host : "unix:///var/run/docker.sock";
}

export function readDockerConfig(env: Environment): Promise<DockerConfig> {
  return readDockerFile<DockerConfig>(env, "config.json");
}

/**
 * Reads JSON in the configuration folder of `docker`. A missing or damaged file counts as empty.
 */
async function readDockerFile<T>(env: Environment, name: string): Promise<Partial<T>> {
  const file = join(env["DOCKER_CONFIG"] ?? join(env["HOME"] ?? "/", ".docker"), name);
  return parseObject<T>(await readFile(file, "utf8").catch(() => undefined));
}

/** Parses a JSON object. Invalid JSON yields an empty object. */
export function parseObject<T>(text = "{}"): Partial<T> {
  try {
    return { ...(JSON.parse(text) as T) };
  } catch {
    return {};
  }
}

/**
 * The build arguments that `docker build` adds for the Engine at `host`. Without a host, those of
 * the entry `default`.
 */
export async function proxyArguments(
  env: Environment,
  host = "default",
): Promise<Record<string, string>> {
  const { proxies } = await readDockerConfig(env);
  const chosen = proxies?.[host] ?? proxies?.["default"];
  const entries = ["http", "https", "ftp", "all", "no"].flatMap((kind) => {
    const [name, value = ""] = [`${kind}_proxy`, chosen?.[`${kind}Proxy`]];
    return value === "" ? [] : [name, name.toUpperCase()].map((each) => [each, value] as const);
  });
  return Object.fromEntries(entries);
}
