import { createHash } from "node:crypto";
import { chmod, chown } from "node:fs/promises";
import { join } from "node:path";
import type { Mount, Task } from "@waggle/swarm-state";
import type { BundleStore } from "../bundles/bundle-store.ts";
import { SafeTreeWriter } from "../bundles/tree.ts";
import { failAs } from "../errors.ts";
import type { StepOptions } from "../executor.ts";
import { isOwnFolder } from "../files/memory-folder.ts";
import { isAccessible } from "../system/files.ts";
import { isRoot } from "../system/processes.ts";
import { removeTree } from "../system/remove-tree.ts";
import type { OwnUser } from "./own-users.ts";
import type { TaskFiles } from "./task-files.ts";

/** Where a task with a mount namespace sees its bundle. */
const MOUNT_POINT = "/run/bundle";

/** `nobody`, for a task without a user of its own. Numbers work without that account too. */
const SHARED_USER = "65534:65534";

/** The bundles of one process. */
export interface ProcessBundles {
  /** The task with its default user, and with folders of this node instead of bundles. */
  readonly task: Task;
  /** Where the task sees the bundle that is its working directory, if it has one. */
  readonly folder: string | undefined;
  /**
   * Fetches and prepares the bundles. Idempotent.
   * @throws ExecutorError `temporary`, `spec-unsupported`.
   */
  provide(options: StepOptions): Promise<void>;
  /** Releases the bundles. Call it when the task has ended. Idempotent. */
  release(): Promise<void>;
}

interface BundleOptions {
  readonly files: TaskFiles;
  readonly mayMount: boolean;
  readonly ownUser: OwnUser | undefined;
}

/**
 * Reserves the bundles of a process task. On a node running as root, such a task defaults to an
 * unprivileged user, who cannot read the data directory. It therefore gets the bundle as a mount,
 * or as a copy if the node cannot mount. A non-root node cannot switch users, so its tasks use the
 * stored bundle directly.
 */
export function holdBundles(
  store: BundleStore,
  task: Task,
  { files, mayMount, ownUser }: BundleOptions,
): ProcessBundles {
  store.hold(task);
  const { bundle, mounts = [], user } = task.spec.container;
  const stored = bundle === undefined ? undefined : store.pathOf(bundle);
  const isCopied = stored !== undefined && isRoot() && !mayMount;
  const own: Mount | undefined =
    stored !== undefined && mayMount
      ? { type: "bind", source: stored, target: MOUNT_POINT, readOnly: true }
      : undefined;
  const isShared = bundle !== undefined && isRoot() && user === "" && ownUser === undefined;
  const container = {
    ...task.spec.container,
    ...(own && { mounts: [own, ...mounts] }),
    user: isShared ? SHARED_USER : user,
  };
  return {
    task: store.withLocalMounts({ ...task, spec: { ...task.spec, container } }),
    folder: isCopied ? join(bundleCopyPath(files), "files") : (own?.target ?? stored),
    provide: async (options) => {
      await store.provide(task.id, options);
      if (isCopied) {
        const group = (await ownUser?.account())?.id;
        await copy(stored, files, group).catch(failAs("temporary", "could not copy the bundle"));
      }
    },
    release: async () => {
      if (isCopied) await removeBundleCopy(files);
      await store.release(task.id);
    },
  };
}

/** Deletes the task's copy of its bundle. Idempotent. */
export async function removeBundleCopy(files: TaskFiles): Promise<void> {
  if (await isOwnFolder(bundleCopyPath(files))) {
    await removeTree(bundleCopyPath(files));
  }
}

/** With `group`, nobody else can read the copy. */
async function copy(stored: string, files: TaskFiles, group: number | undefined): Promise<void> {
  const folder = bundleCopyPath(files);
  if ((await isOwnFolder(folder)) && (await isAccessible(join(folder, "complete")))) return;
  await removeBundleCopy(files);
  // Fails if another user has taken the name.
  const parent = await SafeTreeWriter.create(folder);
  if (group !== undefined) {
    await chown(folder, 0, group);
    await chmod(folder, 0o750);
  }
  await (await SafeTreeWriter.create(join(folder, "files"))).addTree(stored);
  await parent.addFolder("complete");
}

/**
 * The path of the bundle copy. It is derived from the task's folder, so that a later agent finds it
 * without a record.
 */
function bundleCopyPath({ directory }: TaskFiles): string {
  return `/var/tmp/waggle-bundle-${createHash("sha256").update(directory).digest("hex").slice(0, 24)}`;
}
