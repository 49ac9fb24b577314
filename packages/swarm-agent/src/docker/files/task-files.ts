import { mkdir, readdir, rm, rmdir } from "node:fs/promises";
import { platform } from "node:os";
import { join } from "node:path";
import type { FileReference, Task } from "@waggle/swarm-state";
import { isTaskId } from "../../base/task-id.ts";
import type { TemplateNode } from "../../base/templates.ts";
import { unsupported } from "../../errors.ts";
import type { FileContents, StepOptions } from "../../executor.ts";
import { createMemoryFolder, isOwnFolder, memoryFolders } from "../../files/memory-folder.ts";
import { readContent, referencedFiles } from "../../files/referenced-files.ts";
import { type Owner, writeOwned } from "../../files/write-owned.ts";

export interface TaskFilesOptions {
  /** Absolute path. `undefined`: a folder on a tmpfs of the system. */
  readonly folder: string | undefined;
  /** Used instead on a system that has no tmpfs. Default: none. */
  readonly diskFolder?: string | undefined;
  readonly nodeId: string;
  readonly node: TemplateNode;
}

/** A file on this host that is mounted into a container. */
export interface MountedFile {
  readonly source: string;
  readonly target: string;
}

export interface WriteOptions extends StepOptions {
  /** `undefined`: refuse tasks with secrets or configs. */
  readonly contents: FileContents | undefined;
  /** The host's user id of root in containers. 0, unless user namespaces are enabled. */
  readonly rootUid: number;
  readonly rootGid: number;
}

/** Writes the secrets and configs of tasks to files in memory. */
export interface TaskFiles {
  /**
   * Writes all files of a task. Replaces those of an earlier attempt.
   * @throws ExecutorError `temporary`, `spec-unsupported`, `platform-unsupported`.
   */
  write(task: Task, options: WriteOptions): Promise<readonly MountedFile[]>;
  /**
   * Creates the folder of the task's files, and returns its path.
   * @throws ExecutorError `platform-unsupported`.
   */
  folder(taskId: string): Promise<string>;
  remove(taskId: string): Promise<void>;
  /** Ids of tasks with files. */
  taskIds(): Promise<readonly string[]>;
}

export function createTaskFiles({
  folder: given,
  diskFolder,
  nodeId,
  node,
}: TaskFilesOptions): TaskFiles {
  const onDisk = given === undefined && platform() !== "linux" ? diskFolder : undefined;
  const folder = given ?? onDisk;
  // One folder per node, because each node deletes the files of tasks that it does not know.
  const folders = folder === undefined ? memoryFolders(`waggle-${nodeId}`) : [folder];
  const folderOf = async (taskId: string): Promise<string> => {
    const path = join(onDisk ?? (await createMemoryFolder(folders)), taskId);
    await mkdir(path, { recursive: true, mode: 0o700 });
    return path;
  };
  return {
    folder: folderOf,
    write: async (task, options) => {
      const referenced = referencedFiles(task.spec.container);
      if (referenced.length === 0) return [];
      const taskFolder = await folderOf(task.id);
      const files: MountedFile[] = [];
      for (const [index, { kind, reference, target, owner }] of referenced.entries()) {
        refuseColon(kind, reference);
        const content = await readContent({ kind, reference, task, node }, options);
        const source = join(taskFolder, `${kind}-${index}`);
        await writeOwned(source, content, ownerOnHost(owner, options));
        files.push({ source, target });
      }
      return files;
    },
    remove: async (taskId) => {
      if (!isTaskId(taskId)) return;
      for (const path of folders) {
        if (!(await isOwnFolder(path))) continue;
        await rm(join(path, taskId), { recursive: true, force: true });
        // Fails if other tasks have files there.
        await rmdir(path).catch(() => undefined);
      }
    },
    taskIds: async () => {
      const names = await Promise.all(folders.map((path) => readdir(path).catch(() => [])));
      return names.flat().filter(isTaskId);
    },
  };
}

/** The Engine separates the parts of a bind by colons. */
function refuseColon(kind: "secret" | "config", { file }: FileReference): void {
  if (!file.name.includes(":")) return;
  const message = `the file of a ${kind} cannot have a colon in its name: "${file.name}"`;
  throw unsupported(message);
}

function ownerOnHost({ uid, gid, mode }: Owner, { rootUid, rootGid }: WriteOptions): Owner {
  return { uid: uid + rootUid, gid: gid + rootGid, mode };
}
