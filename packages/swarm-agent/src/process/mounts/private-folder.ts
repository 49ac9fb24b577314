import { createHash } from "node:crypto";
import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Task } from "@waggle/swarm-state";
import type { TemplateNode } from "../../base/templates.ts";
import { failAs } from "../../errors.ts";
import type { FileContents, StepOptions } from "../../executor.ts";
import { createMemoryFolder, isOwnFolder, memoryFolders } from "../../files/memory-folder.ts";
import { readContent, referencedFiles } from "../../files/referenced-files.ts";
import { writeOwned } from "../../files/write-owned.ts";
import type { TaskFiles } from "../task-files.ts";

export interface PrivateFolderOptions {
  readonly task: Task;
  readonly node: TemplateNode;
  readonly files: TaskFiles;
  /** `undefined`: refuse tasks with secrets or configs. */
  readonly contents: FileContents | undefined;
  /**
   * Finds the id of the task's user, if a node that runs as root was given one. A mount namespace
   * does not need it.
   */
  readonly reader?: (() => Promise<number>) | undefined;
}

/**
 * Returns the folder for the secrets and configs of a task without a mount namespace, and creates
 * it if needed. Only the node's user can open it. If the task has another user, all can enter it,
 * and the files belong to that user.
 * @throws ExecutorError `platform-unsupported` on Linux without a file system in memory.
 */
export async function providePrivateFolder({
  files,
  reader,
}: Pick<PrivateFolderOptions, "files" | "reader">): Promise<string> {
  if (process.platform === "linux") {
    return createMemoryFolder(inMemory(files), reader === undefined ? 0o700 : 0o711);
  }
  // macOS has no file system in memory.
  const folder = join(files.directory, "files");
  await mkdir(folder, { recursive: true, mode: 0o700 });
  return folder;
}

/**
 * Writes each secret and config to its target below the folder.
 * @throws ExecutorError `temporary`, `spec-unsupported`.
 */
export async function fillPrivateFolder(
  options: PrivateFolderOptions,
  step: StepOptions,
): Promise<void> {
  const { task, node, contents } = options;
  const folder = await providePrivateFolder(options);
  const uid = await options.reader?.();
  for (const file of referencedFiles(task.spec.container)) {
    const content = await readContent({ ...file, task, node }, { ...step, contents });
    const path = join(folder, file.target);
    await mkdir(dirname(path), { recursive: true, mode: 0o711 }).catch(
      failAs("start-failed", `could not create the folder of ${file.target}`),
    );
    await writeOwned(
      path,
      content,
      uid === undefined ? file.owner : { uid, gid: 0, mode: 0o400 | (file.owner.mode & 0o100) },
    );
  }
}

/** Deletes the folder with the task's secrets and configs. Idempotent. */
export async function removePrivateFolder(files: TaskFiles): Promise<void> {
  for (const folder of [...inMemory(files), join(files.directory, "files")]) {
    if (await isOwnFolder(folder)) await rm(folder, { recursive: true, force: true });
  }
}

/**
 * The candidate folders in memory. Their name is derived from the task's folder, so that a later
 * agent finds it without a record.
 */
function inMemory({ directory }: TaskFiles): readonly string[] {
  const hash = createHash("sha256").update(directory).digest("hex");
  return memoryFolders(`waggle-task-${hash.slice(0, 24)}`);
}
