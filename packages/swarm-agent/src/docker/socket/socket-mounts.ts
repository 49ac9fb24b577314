import { lstat, realpath } from "node:fs/promises";
import { posix } from "node:path";
import type { Mount, Task } from "@waggle/swarm-state";
import { unsupported } from "../../errors.ts";
import { SOCKET_LABEL } from "../labels.ts";

/** The socket folders that stack files use, regardless of where a node's Engine listens. */
const USUAL_FOLDERS = ["/var/run", "/run"];
const USUAL_NAME = "docker.sock";

/**
 * Whether the task wants the Engine itself behind its socket.
 * @throws ExecutorError `spec-unsupported`.
 */
export function wantsBareEngine({ spec, service }: Task): boolean {
  const value = spec.container.labels[SOCKET_LABEL] ?? service.labels[SOCKET_LABEL];
  if (value === undefined || value === "engine") return value === "engine";
  throw unsupported(
    `the label ${SOCKET_LABEL} must have the value engine, not ${JSON.stringify(value)}`,
  );
}

/**
 * Returns the mounts with `replacement` in place of the usual socket and of `sockets`. It is called
 * only if one of them is mounted.
 */
export async function replaceSocket(
  mounts: readonly Mount[],
  sockets: readonly string[],
  replacement: () => Promise<string>,
  folders: readonly string[] = USUAL_FOLDERS,
): Promise<readonly Mount[]> {
  const usual = folders.map((folder) => posix.join(folder, USUAL_NAME));
  const known = await Promise.all([...usual, ...sockets].map(resolveRealPath));
  const result: Mount[] = [];
  for (const mount of mounts) {
    const { type, readOnly } = mount;
    const isSocket = type === "bind" && known.includes(await resolveRealPath(mount.source));
    result.push(isSocket ? { ...mount, source: await replacement() } : mount);
    const target = posix.join(mount.target, USUAL_NAME);
    if (
      (await containsSocket(mount, folders)) &&
      !mounts.some((other) => other.target === target)
    ) {
      result.push({ type, source: await replacement(), target, readOnly });
    }
  }
  return result;
}

/**
 * Whether the mount binds a whole folder that contains the Docker socket. False with shared
 * propagation, where mounting over the socket would also hide it on the host.
 */
async function containsSocket(
  { type, source, bind }: Mount,
  folders: readonly string[],
): Promise<boolean> {
  if (type !== "bind" || bind?.propagation?.endsWith("shared") === true) return false;
  if (!folders.includes(posix.resolve("/", source))) return false;
  return (await lstat(posix.join(source, USUAL_NAME)).catch(() => undefined))?.isSocket() === true;
}

function resolveRealPath(path: string): Promise<string> {
  return realpath(path).catch(() => posix.resolve("/", path));
}
