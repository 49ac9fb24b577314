// Finds the registry credentials that the `docker` command would use.
import type { Environment } from "@waggle/client/internal";
import { runProgram, type DockerConfig, parseObject, readDockerConfig } from "./docker-cli.ts";

/** The name under which `docker login` stores the account of Docker Hub. */
const DOCKER_HUB = "https://index.docker.io/v1/";

/** Registry credentials in the Engine's format. */
export type Credentials = { readonly serveraddress: string } & (
  | { readonly username: string; readonly password: string }
  | { readonly identitytoken: string }
);

/**
 * Finds the credentials for an image's registry: in `DOCKER_AUTH_CONFIG`, or else from
 * `docker login`.
 */
export function credentialsFor(image: string, env: Environment): Promise<Credentials | undefined> {
  const [first = "", ...path] = image.split("/");
  const isHost = path.length > 0 && /[.:]|^localhost$/.test(first);
  return credentialsAt(isHost ? registryOf(first) : DOCKER_HUB, env);
}

/** Loads all of the user's registry credentials. */
export async function allCredentials(env: Environment): Promise<Credentials[]> {
  const { auths, credHelpers, credsStore = "" } = await readDockerConfig(env);
  const stored =
    credsStore === "" ? "{}" : await runProgram([`docker-credential-${credsStore}`, "list"], env);
  const keys = Object.keys({ ...auths, ...credHelpers, ...parseObject(stored), ...authsOf(env) });
  const registries = [...new Set(keys.map(registryOf))];
  const accounts = await Promise.all(registries.map((each) => credentialsAt(each, env)));
  return accounts.filter((each) => each !== undefined);
}

/** The value of the headers `X-Registry-Auth` and `X-Registry-Config`. Engines need the padding. */
export function encodeHeader(value: object): string {
  const text = Buffer.from(JSON.stringify(value)).toString("base64");
  return text.replaceAll("+", "-").replaceAll("/", "_");
}

/** The header without a login. It makes the managers forget the login that a service has. */
export const NO_LOGIN: string = encodeHeader({});

async function credentialsAt(
  serveraddress: string,
  env: Environment,
): Promise<Credentials | undefined> {
  const given = findIn(authsOf(env), serveraddress);
  if (given !== undefined) return given;
  const config = await readDockerConfig(env);
  const helper = config.credHelpers?.[serveraddress] ?? config.credsStore ?? "";
  if (helper === "") return findIn(config.auths, serveraddress);
  const answer = await runProgram([`docker-credential-${helper}`, "get"], env, serveraddress);
  const { Username: username = "", Secret: password = "" } =
    parseObject<Record<string, string>>(answer);
  if (password === "") return undefined;
  if (username === "<token>") return { serveraddress, identitytoken: password };
  return { serveraddress, username, password };
}

function authsOf(env: Environment): DockerConfig["auths"] {
  return parseObject<DockerConfig>(env["DOCKER_AUTH_CONFIG"]).auths;
}

function findIn(auths: DockerConfig["auths"], serveraddress: string): Credentials | undefined {
  const keys = Object.keys(auths ?? {}).filter((key) => registryOf(key) === serveraddress);
  const key = keys.includes(serveraddress) ? serveraddress : keys[0];
  const { auth = "", identitytoken = "" } = auths?.[key ?? ""] ?? {};
  if (identitytoken !== "") return { serveraddress, identitytoken };
  const [username = "", ...password] = Buffer.from(auth, "base64").toString().split(":");
  if (password.length === 0) return undefined;
  return { serveraddress, username, password: password.join(":") };
}

/** Normalizes a registry address. */
export function registryOf(address: string): string {
  const [host = ""] = address.replace(/^https?:\/\//, "").split("/");
  return /^(?:index\.)?docker\.io$/.test(host) ? DOCKER_HUB : host;
}
