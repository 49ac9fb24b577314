import type { Environment } from "@waggle/client/internal";
import { askProgram, type DockerConfig, parseObject, readDockerFile } from "./docker-program.ts";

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
