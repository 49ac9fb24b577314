import { join, resolve } from "node:path";
import type { Task } from "@waggle/swarm-state";
import {
  ENGINE_RESOLVER,
  isNdots,
  readResolverOfNode,
  RESOLVER_FILE,
  type ResolverSettings,
  resolverSettingsOf,
  resolverText,
} from "../../execution/resolver-file.ts";
import { referencedFiles } from "../../files/referenced-files.ts";
import { writeOwned } from "../../files/write-owned.ts";
import type { MountedFile, TaskFiles } from "../files/task-files.ts";

/**
 * Writes a `resolv.conf` for a task with the option `ndots`. If the Engine saw that option, it
 * would not forward single-label names such as service names. Returns no file if the task needs
 * none.
 */
export async function writeResolverFile(
  task: Task,
  files: Pick<TaskFiles, "folder">,
): Promise<readonly MountedFile[]> {
  const { container } = task.spec;
  const targets = [...(container.mounts ?? []), ...referencedFiles(container)];
  const hasOwn = targets.some(({ target }) => resolve("/", target) === RESOLVER_FILE);
  const settings = await settingsWithNdots(task);
  if (settings === undefined || hasOwn) return [];
  const source = join(await files.folder(task.id), "resolv.conf");
  const text = resolverText([ENGINE_RESOLVER], settings);
  await writeOwned(source, Buffer.from(text), { uid: 0, gid: 0, mode: 0o644 });
  return [{ source, target: RESOLVER_FILE }];
}

/** The task as the Engine should see it. */
export async function withoutNdots(task: Task): Promise<Task> {
  const settings = await settingsWithNdots(task);
  if (settings === undefined) return task;
  const others = settings.options.filter((option) => !isNdots(option));
  // With an empty list, the Engine would use the host's options. `attempts:2` is the resolver's
  // default, so it changes nothing.
  const options = others.length > 0 ? others : ["attempts:2"];
  const dns = { servers: [], search: [], ...task.spec.container.dns, options };
  return { ...task, spec: { ...task.spec, container: { ...task.spec.container, dns } } };
}

async function settingsWithNdots({
  addresses = [],
  spec,
}: Task): Promise<ResolverSettings | undefined> {
  if (addresses.length === 0) return undefined;
  const settings = resolverSettingsOf(spec.container.dns ?? {}, await readResolverOfNode());
  return settings.options.some(isNdots) ? settings : undefined;
}
