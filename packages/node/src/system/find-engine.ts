import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { lstat, readFile } from "node:fs/promises";
import { get } from "node:http";
import { isAbsolute, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as z from "zod";
import type { LateEngine } from "../base/setup.ts";
import { behindNode } from "./docker-socket.ts";

/** Time for a socket to report whether it belongs to a Docker Engine. */
const ENGINE_PROBE_MS = 2_000;
/** How often a node without a Docker Engine looks for one. */
const ENGINE_SEARCH_INTERVAL_MS = 2_000;

export const USUAL_ENGINE_SOCKET = "/var/run/docker.sock";

/** Sockets of Docker Desktop, Colima, Rancher Desktop and OrbStack, below the home directory. */
const IN_HOME = [".docker/run", ".docker/desktop", ".colima/default", ".rd", ".orbstack/run"];

type Variables = Readonly<Record<string, string | undefined>>;

export interface EngineSearch {
  readonly env: Variables;
  /** The socket of this node, which may not respond yet. */
  readonly ownSocket?: string;
  /** Default: `/var/run/docker.sock`, or the Engine behind it. */
  readonly usualSocket?: string | undefined;
}

/**
 * Finds the socket of this machine's Docker Engine. The usual one comes first, so that a node stays
 * with its containers when a user changes the context. A node's socket is never taken for an
 * Engine.
 */
export async function findEngine(search: EngineSearch): Promise<string | undefined> {
  const { env, ownSocket = "", usualSocket = behindNode(USUAL_ENGINE_SOCKET) } = search;
  const isOwn = (path: string): boolean => resolve(path) === resolve(ownSocket);
  const usual = isOwn(usualSocket) ? "node" : await probe(usualSocket);
  // A link may lead to a node that does not respond.
  const isFile = (await lstat(usualSocket).catch(() => undefined))?.isSocket() === true;
  // An Engine that systemd is starting accepts connections, and responds later.
  if (usual === "engine" || (usual === "silent" && isFile)) return usualSocket;
  for (const path of await otherSockets(env)) {
    if (!isOwn(path) && (await probe(path)) === "engine") return path;
  }
  // The node then reports that this Engine is down, or that its user may not use it.
  return usual === "closed" && isFile ? usualSocket : undefined;
}

/** Looks for an Engine until there is one, or `signal` is aborted. */
export function awaitEngine(
  find: () => Promise<string | undefined>,
  signal: AbortSignal,
): LateEngine {
  let socket: string | undefined;
  const found = new Promise<string>((announce) => {
    const search = async (): Promise<void> => {
      while (socket === undefined) {
        await sleep(ENGINE_SEARCH_INTERVAL_MS, undefined, { signal, ref: false });
        socket = await find();
      }
      announce(socket);
    };
    search().catch(() => undefined);
  });
  return { socket: () => socket, found };
}

async function otherSockets(env: Variables): Promise<readonly string[]> {
  const { HOME: home = "", XDG_RUNTIME_DIR: runtime = `/run/user/${process.getuid?.()}` } = env;
  const named = [env["DOCKER_HOST"], await contextHost(env).catch(() => undefined)];
  const folders = [runtime, ...(home === "" ? [] : IN_HOME.map((each) => join(home, each)))];
  return [
    ...named.flatMap((host) => /^unix:\/\/(\/.*)/.exec(host ?? "")?.[1] ?? []),
    ...folders.filter(isAbsolute).map((folder) => join(folder, "docker.sock")),
  ];
}

const configSchema = z.object({ currentContext: z.string() });
const contextSchema = z.object({ Endpoints: z.object({ docker: z.object({ Host: z.string() }) }) });

/** The address in the current context of the `docker` command. Rejects if there is none. */
export async function contextHost(env: Variables): Promise<string> {
  const folder = env["DOCKER_CONFIG"] ?? join(env["HOME"] ?? "/", ".docker");
  const read = async (...path: string[]): Promise<unknown> =>
    JSON.parse(await readFile(join(folder, ...path), "utf8"));
  const name =
    env["DOCKER_CONTEXT"] ?? configSchema.parse(await read("config.json")).currentContext;
  const id = createHash("sha256").update(name).digest("hex");
  return contextSchema.parse(await read("contexts", "meta", id, "meta.json")).Endpoints.docker.Host;
}

/** Detects which kind of server listens on a socket. */
function probe(socketPath: string): Promise<"engine" | "node" | "silent" | "closed"> {
  // Fast path: a node without an Engine probes every few seconds, and an HTTP request costs a
  // hundred times more than this check.
  if (!existsSync(socketPath)) return Promise.resolve("closed");
  return new Promise((answer) => {
    const signal = AbortSignal.timeout(ENGINE_PROBE_MS);
    get({ socketPath, path: "/_ping", agent: false, signal }, (response) => {
      const { server = "", "api-version": version } = response.headers;
      response.on("error", () => undefined).resume();
      if (String(server).startsWith("Waggle/")) answer("node");
      else answer(version === undefined ? "silent" : "engine");
    }).on("error", () => answer(signal.aborted ? "silent" : "closed"));
  });
}
