// Uses the local Docker Engine to find the containers that write to a folder, and to read folders
// that this user may not.
import { realpath } from "node:fs/promises";
import { Readable } from "node:stream";
import { type Client, isClientError } from "@waggle/client";
import type { FolderVolume } from "@waggle/compose/stack";
import { DOCKER_RESPONSE_TIMEOUT_MS } from "../limits.ts";

const REQUEST_OPTIONS = { timeoutMs: DOCKER_RESPONSE_TIMEOUT_MS };
const EMPTY_IMAGE = "waggle-empty";
const EMPTY_ARCHIVE = new Uint8Array(1024);

interface ListedContainer {
  readonly Names: readonly string[];
  readonly Labels: Readonly<Record<string, string>> | null;
  readonly Mounts: readonly { Type: string; Source: string; RW: boolean }[] | null;
}

/** The names of the running containers that can write to the folder. */
export async function findWriters(
  engine: Client,
  folder: string,
  project: string,
): Promise<string[]> {
  const containers = (await engine.request(
    "GET",
    "/containers/json",
    REQUEST_OPTIONS,
  )) as ListedContainer[];
  const [folderPath, projectPath] = await Promise.all([
    resolveRealPath(folder),
    resolveRealPath(project),
  ]);
  const writers: string[] = [];
  for (const container of containers) {
    const mounted = await resolveWritablePaths(container);
    const mountsPart = mounted.some((path) => contains(folderPath, path));
    // A parent counts only within the project. Tools mount the home directory, and this command may
    // run in such a tool.
    const mountsParent = mounted.some(
      (path) => contains(path, folderPath) && contains(projectPath, path),
    );
    if (mountsPart || (mountsParent && isOfCompose(container))) writers.push(nameOf(container));
  }
  return writers;
}

function resolveWritablePaths({ Mounts }: ListedContainer): Promise<string[]> {
  const binds = (Mounts ?? []).filter(({ Type, RW }) => Type === "bind" && RW);
  // Docker Desktop has the files of this machine below that folder.
  return Promise.all(
    binds.map(({ Source }) => resolveRealPath(Source.replace(/^\/host_mnt(?=\/)/, ""))),
  );
}

function isOfCompose({ Labels }: ListedContainer): boolean {
  return Labels?.["com.docker.compose.project"] !== undefined;
}

function nameOf({ Names: [name = ""] }: ListedContainer): string {
  return name.replace(/^\//, "");
}

/** Creates a container that only mounts the folder, and is never started. Resolves to its id. */
export async function createHelperContainer(
  engine: Client,
  { path, file = "" }: FolderVolume,
): Promise<string> {
  const Mounts = [{ Type: "bind", Source: path, Target: `/folder/${file}`, ReadOnly: true }];
  const body = { Image: EMPTY_IMAGE, Cmd: ["none"], HostConfig: { NetworkMode: "none", Mounts } };
  const create = () => engine.request("POST", "/containers/create", { body });
  const { Id } = (await create().catch(async (error: unknown) => {
    if (!isClientError(error) || error.status !== 404) throw error;
    const query = { fromSrc: "-", repo: EMPTY_IMAGE };
    const content = Readable.from([EMPTY_ARCHIVE]);
    await engine.request("POST", "/images/create", { query, content });
    return create();
  })) as { readonly Id: string };
  return Id;
}

/** Archives the folder that a helper container mounts. The archive has no extended attributes. */
export function archiveFromHelper(
  engine: Client,
  id: string,
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  return engine.stream("GET", `/containers/${id}/archive`, {
    query: { path: "/folder/." },
    signal,
  });
}

/** Removes a helper container. Never rejects. */
export async function removeHelperContainer(engine: Client, id: string): Promise<void> {
  await engine.request("DELETE", `/containers/${id}`, REQUEST_OPTIONS).catch(() => undefined);
}

function resolveRealPath(path: string): Promise<string> {
  return realpath(path).catch(() => path);
}

function contains(folder: string, path: string): boolean {
  return `${path}/`.startsWith(`${folder}/`);
}
