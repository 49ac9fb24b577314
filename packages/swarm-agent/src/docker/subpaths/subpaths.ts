// Engines before API 1.45 cannot mount a part of a volume, and none creates a missing one. So the
// agent does both.
import { type FileHandle, mkdir, rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Mount, Task } from "@waggle/swarm-state";
import { CREATE_SUBPATH_LABEL } from "@waggle/swarm-state/internal";
import { isTaskId } from "../../base/task-id.ts";
import { expanderOf, type TemplateNode } from "../../base/templates.ts";
import { ExecutorError, failAs, textOf, unsupported } from "../../errors.ts";
import { ignoreMissing, isAccessible } from "../../system/files.ts";
import { isRoot } from "../../system/processes.ts";
import { runProgram } from "../../system/run-program.ts";
import type { EngineClient } from "../engine/client.ts";
import { createVolume } from "../engine/volumes.ts";
import { CALL_TIMEOUT_MS } from "../limits.ts";
import { pathOfHandle } from "../../system/descriptors.ts";
import { openSubpath } from "./open-subpath.ts";

const SUBPATHS_SINCE = 45;

/**
 * The parent folder of subpath mounts. It is outside every folder that is deleted recursively,
 * which would delete volume data.
 */
const MOUNTS_FOLDER = "/run/waggle-subpaths";

/**
 * Where a container also mounts the entire volumes. Otherwise the Engine could prune them, and a
 * move would not see that they are in use.
 */
const HOLDING_FOLDER = "/.waggle-volumes";

/**
 * Prepares the subpaths of a task, and returns the task as the Engine can run it. Call it again
 * before the start: a reboot removes the mounts.
 * @throws EngineError; ExecutorError `spec-unsupported`, `start-failed`.
 */
export async function provideSubpaths(
  { engine, node }: { readonly engine: EngineClient; readonly node: TemplateNode },
  task: Task,
): Promise<Task> {
  const { container } = task.spec;
  if (container.mounts?.some(hasSubpath) !== true) return task;
  const apiMinor = await engine.apiMinor();
  const isNative = apiMinor >= SUBPATHS_SINCE;
  const mounts: Mount[] = [];
  let folder: string | undefined;
  for (const [index, mount] of container.mounts.entries()) {
    const isNeeded = hasSubpath(mount) && (!isNative || creates(mount));
    await using handle = isNeeded ? await open(engine, mount, expanderOf(task, node)) : undefined;
    if (isNative || !isNeeded) mounts.push(mount);
    else if (handle === undefined) {
      throw unsupported(
        `the Docker Engine of this node (API 1.${apiMinor}) does not support mounting a subpath of a volume, which needs API 1.${SUBPATHS_SINCE}.` +
          " The node can do that instead for a named local volume, if it runs as root on the machine of the Engine",
      );
    } else {
      folder ??= await createFolder(task.id);
      mounts.push(...(await bind(mount, handle, folder, String(index))));
    }
  }
  if (folder === undefined) return task;
  const tmpfs = { mode: 0o700 };
  mounts.push({ type: "tmpfs", source: "", target: HOLDING_FOLDER, readOnly: false, tmpfs });
  return { ...task, spec: { ...task.spec, container: { ...container, mounts } } };
}

/** Removes the mounts that {@link provideSubpaths} has made. A running container keeps its own. */
export async function releaseSubpaths(taskId: string): Promise<void> {
  const folder = join(MOUNTS_FOLDER, taskId);
  if (!isTaskId(taskId) || !(await isAccessible(folder))) return;
  // It fails if nothing is mounted. If something stays mounted, the folder cannot be removed.
  await runProgram("umount", ["-l", folder], { timeoutMs: CALL_TIMEOUT_MS }).catch(() => undefined);
  await rmdir(folder).catch(ignoreMissing);
}

function hasSubpath({ volume }: Mount): boolean {
  return (volume?.subpath ?? "") !== "";
}

function creates({ volume }: Mount): boolean {
  return volume?.labels?.[CREATE_SUBPATH_LABEL] === "true";
}

/**
 * Opens a mount's subpath, first creating the volume as the container would. `undefined` if this
 * process cannot reach the volume's files.
 */
async function open(
  engine: EngineClient,
  mount: Mount,
  expand: (text: string) => string,
): Promise<FileHandle | undefined> {
  const { subpath = "", labels = {}, driver } = mount.volume ?? {};
  const isLocal = ["", "local"].includes(driver?.name ?? "");
  const isPlain = isLocal && Object.keys(driver?.options ?? {}).length === 0;
  if (process.platform !== "linux" || !isRoot() || !isPlain || mount.source === "") {
    return undefined;
  }
  const Name = expand(mount.source);
  const Labels = Object.fromEntries(
    Object.entries(labels).map(([key, text]) => [key, expand(text)]),
  );
  const { mountpoint: root, isLocal: hasFiles } = await createVolume(engine, Name, Labels);
  if (!hasFiles || !(await isAccessible(root))) return undefined;
  return openSubpath(root, subpath, creates(mount)).catch((cause: unknown) => {
    const message = `${subpath} in the volume ${Name} ${textOf(cause)}. Put it there, or change the mount at ${mount.target}`;
    throw new ExecutorError("start-failed", message, { cause });
  });
}

/**
 * Creates the folder for a task's mount sources. They are on a tmpfs of their own. An Engine that
 * does not see these mounts then refuses them, instead of binding empty folders.
 */
async function createFolder(taskId: string): Promise<string> {
  const folder = join(MOUNTS_FOLDER, taskId);
  await releaseSubpaths(taskId);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await runMount("-t", "tmpfs", "-o", "size=64k,mode=700", "tmpfs", folder);
  return folder;
}

/**
 * Bind-mounts the open file for the Engine. Its path in the volume is unsafe, because a container
 * could replace it with a symlink.
 */
async function bind(
  mount: Mount,
  handle: FileHandle,
  folder: string,
  name: string,
): Promise<Mount[]> {
  const source = join(folder, name);
  await ((await handle.stat()).isDirectory() ? mkdir(source) : writeFile(source, ""));
  await runMount("--no-canonicalize", "--bind", pathOfHandle(handle), source);
  const volume = { ...mount.volume, noCopy: true, subpath: undefined };
  return [
    { type: "bind", source, target: mount.target, readOnly: mount.readOnly },
    { ...mount, target: `${HOLDING_FOLDER}/${name}`, readOnly: true, volume },
  ];
}

async function runMount(...args: string[]): Promise<void> {
  await runProgram("mount", args, { timeoutMs: CALL_TIMEOUT_MS }).catch(
    failAs("start-failed", "could not mount a subpath of a volume"),
  );
}
