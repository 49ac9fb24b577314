// Makes the machine's usual Docker socket lead to the node, without a restart of the Engine:
//
//   /run/docker.sock         a symbolic link to a proxy socket in /run/waggle, which passes connections on to the node
//   /run/docker-engine.sock  the file on which the Engine listens; a Unix socket works under any name
import { readlinkSync } from "node:fs";
import { link, lstat, readdir, rename, rm, stat, symlink } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { lockDataDirectory } from "./data-directory/lock.ts";
import { codeOf, messageOf, NodeError } from "../base/errors.ts";
import type { Logger } from "../base/logger.ts";
import { grantGroupAccess, ensureSharedFolder, SHARED_FOLDER, shortName } from "./shared-socket.ts";

/** Interval at which the node checks whether the Engine has created the usual socket again. */
const DOCKER_SOCKET_CHECK_MS = 1_000;

const DEFAULT_DOCKER_SOCKET = "/run/docker.sock";
const PROXY_SOCKET_PREFIX = join(SHARED_FOLDER, "steady-");

/** Where the Engine listens while a node has its usual socket. */
export const MOVED_ENGINE_SOCKET = "/run/docker-engine.sock";

export interface DockerSocketOptions {
  /** The node's API. */
  readonly socketPath: string;
  readonly socketGroup: string | undefined;
  readonly logger: Logger;
}

/** Resolves `path` to the Engine's real socket, in case a node has taken it over. */
export function behindNode(path: string): string {
  const isUsual = path === DEFAULT_DOCKER_SOCKET || path === `/var${DEFAULT_DOCKER_SOCKET}`;
  return isUsual && readProxyTarget() !== undefined ? MOVED_ENGINE_SOCKET : path;
}

/**
 * Takes the usual socket, and takes it again whenever the Engine creates a new one. Returns a
 * function that gives it back.
 * @throws NodeError. The Engine has its socket then.
 */
export async function takeDockerSocket(options: DockerSocketOptions): Promise<() => Promise<void>> {
  const proxySocket = proxySocketPath(options.socketPath);
  const unlock = await lock();
  try {
    await take(proxySocket, options);
    await grantGroupAccess(proxySocket, options.socketGroup);
  } catch (cause) {
    await restoreDockerSocket(options.socketPath).finally(unlock);
    throw cause instanceof NodeError ? cause : cannotTake(messageOf(cause), cause);
  }
  const stopped = new AbortController();
  const kept = keepTaken(proxySocket, options, stopped.signal);
  return async () => {
    stopped.abort();
    await kept;
    await restoreEngineSocket().finally(unlock);
  };
}

/**
 * Undoes all that {@link takeDockerSocket} did for the node at `socketPath`, or for any node. It
 * also ends the proxy socket, which otherwise stays for containers of `docker run` that have
 * mounted it.
 */
export async function restoreDockerSocket(socketPath?: string): Promise<void> {
  const prefix = socketPath === undefined ? PROXY_SOCKET_PREFIX : proxySocketPath(socketPath);
  if (readProxyTarget()?.startsWith(prefix) === true) await restoreEngineSocket();
  for (const name of await readdir(SHARED_FOLDER).catch(() => [])) {
    const path = join(SHARED_FOLDER, name);
    if (path.startsWith(prefix)) await rm(path, { force: true });
  }
}

async function lock(): Promise<() => Promise<void>> {
  if (process.platform !== "linux" || process.getuid?.() !== 0) {
    throw cannotTake("that needs root on Linux");
  }
  await ensureSharedFolder().catch((cause: unknown) => {
    throw cannotTake(messageOf(cause), cause);
  });
  return lockDataDirectory(SHARED_FOLDER).catch((cause: unknown) => {
    throw cannotTake("another node has it", cause);
  });
}

/** Has its own loop, because client commands load this file and must not load `swarm-state`. */
async function keepTaken(
  proxySocket: string,
  options: DockerSocketOptions,
  signal: AbortSignal,
): Promise<void> {
  let lastReason: string | undefined;
  while (await sleep(DOCKER_SOCKET_CHECK_MS, true, { signal }).catch(() => false)) {
    const reason = await take(proxySocket, options).then(() => undefined, messageOf);
    if (reason !== undefined && reason !== lastReason) {
      options.logger.warn(`could not make ${DEFAULT_DOCKER_SOCKET} lead to this node`, { reason });
    }
    lastReason = reason;
  }
}

async function take(proxySocket: string, options: DockerSocketOptions): Promise<void> {
  const { ensureProxySocket } = await import("@waggle/swarm-agent/internal");
  await ensureSharedFolder();
  await ensureProxySocket(proxySocket, resolve(options.socketPath));
  const isNew = ((await stat(proxySocket)).mode & 0o060) === 0;
  if (isNew) await grantGroupAccess(proxySocket, options.socketGroup);
  const holder = readProxyTarget();
  if (holder === proxySocket) return;
  const found = await lstat(DEFAULT_DOCKER_SOCKET).catch(() => undefined);
  if (found !== undefined && holder === undefined) {
    await replace(MOVED_ENGINE_SOCKET, (path) => link(DEFAULT_DOCKER_SOCKET, path));
  }
  // Relative, so that it also works in a container that mounts /run elsewhere.
  await replace(DEFAULT_DOCKER_SOCKET, (path) =>
    symlink(relative(dirname(DEFAULT_DOCKER_SOCKET), proxySocket), path),
  );
}

async function restoreEngineSocket(): Promise<void> {
  if (readProxyTarget() !== undefined) {
    await rename(MOVED_ENGINE_SOCKET, DEFAULT_DOCKER_SOCKET).catch(async (error: unknown) => {
      if (codeOf(error) !== "ENOENT") throw error;
      await rm(DEFAULT_DOCKER_SOCKET);
    });
  }
  await rm(MOVED_ENGINE_SOCKET, { force: true });
}

/** Replaces a path atomically, so that clients never find it missing. */
async function replace(path: string, create: (path: string) => Promise<void>): Promise<void> {
  const next = `${path}.new`;
  await rm(next, { force: true });
  await create(next);
  // `rename` does nothing if both paths are hard links to the same file, so remove the temporary
  // path.
  await rename(next, path).finally(() => rm(next, { force: true }));
}

/** The proxy socket to which the usual one leads, if a node has taken it. */
function readProxyTarget(): string | undefined {
  try {
    const target = resolve(dirname(DEFAULT_DOCKER_SOCKET), readlinkSync(DEFAULT_DOCKER_SOCKET));
    return target.startsWith(PROXY_SOCKET_PREFIX) ? target : undefined;
  } catch {
    return undefined;
  }
}

function proxySocketPath(socketPath: string): string {
  return `${PROXY_SOCKET_PREFIX}${shortName(socketPath)}.sock`;
}

function cannotTake(reason: string, cause?: unknown): NodeError {
  return new NodeError(
    "unavailable",
    `the node cannot take ${DEFAULT_DOCKER_SOCKET}: ${reason}. Nothing was changed. Start it without --take-docker-socket.`,
    { cause },
  );
}
