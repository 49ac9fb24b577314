// The `docker` command of this machine: its programs and its files.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Environment } from "@waggle/client/internal";
import { DOCKER_ANSWER_TIMEOUT_MS } from "../limits.ts";

/** The part of Docker's `config.json` with the current context and the accounts. */
export interface DockerConfig {
  readonly currentContext?: string;
  readonly auths?: Readonly<Record<string, { auth?: string; identitytoken?: string }>>;
  readonly credsStore?: string;
  readonly credHelpers?: Readonly<Record<string, string>>;
}

interface DockerContext {
  readonly Endpoints: { readonly docker?: { readonly Host?: unknown } };
}

/** The output of `docker` or one of its helpers. Undefined if it is not installed, fails, or takes too long. */
export function askProgram(
  [program, ...args]: readonly [string, ...string[]],
  env: Environment,
  input = "",
): Promise<string | undefined> {
  return new Promise((resolve) => {
    const options = { env, timeout: DOCKER_ANSWER_TIMEOUT_MS };
    const child = execFile(program, args, options, (error, output) =>
      resolve(error === null ? output : undefined),
    );
    child.stdin?.on("error", () => undefined).end(input);
  });
}

/** The address of the Engine that `docker` would use. */
export async function dockerHost(env: Environment): Promise<string> {
  const { DOCKER_HOST: named = "", DOCKER_CONTEXT: context } = env;
  if (named !== "") return named;
  const name = context ?? (await readDockerFile<DockerConfig>(env, "config.json")).currentContext;
  const id = createHash("sha256").update(String(name)).digest("hex");
  const meta = await readDockerFile<DockerContext>(env, `contexts/meta/${id}/meta.json`);
  const host = meta.Endpoints?.docker?.Host;
  return typeof host === "string" ? host : "unix:///var/run/docker.sock";
}

/** Reads JSON in the configuration folder of `docker`. A missing or damaged file counts as empty. */
async function readDockerFile<T>(env: Environment, name: string): Promise<Partial<T>> {
  const file = join(env["DOCKER_CONFIG"] ?? join(env["HOME"] ?? "/", ".docker"), name);
  return parseObject<T>(await readFile(file, "utf8").catch(() => undefined));
}

function parseObject<T>(text = "{}"): Partial<T> {
  try {
    return { ...(JSON.parse(text) as T) };
  } catch {
    return {};
  }
}

/** The name under which `docker login` stores the account of Docker Hub. */
const DOCKER_HUB = "https://index.docker.io/v1/";

/** An account at a registry, as the Engine takes it. */
export type Credentials = { readonly serveraddress: string } & (
  | { readonly username: string; readonly password: string }
  | { readonly identitytoken: string }
);

/** What `docker login` has stored for the registry of an image, if anything. */
export async function credentialsFor(
  image: string,
  env: Environment,
): Promise<Credentials | undefined> {
  const serveraddress = registryOf(image);
  const config = await readDockerFile<DockerConfig>(env, "config.json");
  const helper = config.credHelpers?.[serveraddress] ?? config.credsStore ?? "";
  if (helper !== "") {
    const answer = await askProgram([`docker-credential-${helper}`, "get"], env, serveraddress);
    const { Username: username = "", Secret: password = "" } =
      parseObject<Record<string, string>>(answer);
    if (password === "") return undefined;
    if (username === "<token>") return { serveraddress, identitytoken: password };
    return { serveraddress, username, password };
  }
  const [, { auth = "", identitytoken = "" } = {}] =
    Object.entries(config.auths ?? {}).find(([key]) => hostOf(key) === hostOf(serveraddress)) ?? [];
  if (identitytoken !== "") return { serveraddress, identitytoken };
  const [username = "", ...password] = Buffer.from(auth, "base64").toString().split(":");
  return auth === "" ? undefined : { serveraddress, username, password: password.join(":") };
}

/** The value of the headers `X-Registry-Auth` and `X-Registry-Config`. Engines need the padding. */
export function encodeHeader(value: object): string {
  const text = Buffer.from(JSON.stringify(value)).toString("base64");
  return text.replaceAll("+", "-").replaceAll("/", "_");
}

function registryOf(image: string): string {
  const [first = "", ...path] = image.split("/");
  const isHost = path.length > 0 && /[.:]|^localhost$/.test(first);
  return isHost && !/^(?:index\.)?docker\.io$/.test(first) ? first : DOCKER_HUB;
}

function hostOf(address: string): string | undefined {
  return address.replace(/^https?:\/\//, "").split("/")[0];
}
