import { join, resolve } from "node:path";
import { processFeaturesOf } from "@waggle/swarm-state/internal";
import { expanderOf } from "../../base/templates.ts";
import type { StepOptions } from "../../executor.ts";
import { SECRETS_FOLDER, referencedFiles } from "../../files/referenced-files.ts";
import { resolveCommand } from "../command.ts";
import { NAMESPACE_FD } from "../launch.ts";
import type { ProcessMountsOptions } from "./options.ts";
import { fillPrivateFolder, providePrivateFolder, removePrivateFolder } from "./private-folder.ts";

/**
 * Arguments: the program `nsenter`, the task's folder, `needed` or `optional`, the command. The
 * task's shell keeps the namespace open. A task from before 0.2.0 has none if it has only a host
 * name.
 */
const ENTER_SCRIPT = `read -r waggle_pid waggle_rest <"$2/shim" || exit 125
waggle_nsenter=$1; waggle_need=$3; shift 3
[ "$waggle_need" = needed ] || [ -e "/proc/$waggle_pid/fd/${NAMESPACE_FD}" ] || exec "$@"
exec "$waggle_nsenter" --mount="/proc/$waggle_pid/fd/${NAMESPACE_FD}" -- "$@" ${NAMESPACE_FD}<&-`;

/**
 * Arguments: the working directory, the command. Entering a mount namespace resets the working
 * directory.
 */
const CHDIR_SCRIPT = 'cd "$1" || exit 126; unset OLDPWD; shift; exec "$@"';

/**
 * The secrets, configs and mounts of one task: in a mount namespace if the node can make one, else
 * in a private folder.
 */
export interface ProcessMounts {
  /** Paths that the task sees differently than the node. */
  readonly targets: readonly string[];
  /** Variables that tell the task where its secrets and configs are. */
  environment(): Promise<Readonly<Record<string, string>>>;
  /**
   * Returns a command prefix that enters the task's mount namespace and `cwd`. Empty if it has no
   * namespace.
   */
  enter(cwd: string): Promise<readonly string[]>;
  /**
   * Creates the files and mounts, and calls `launch`. That must pass the file descriptor, if any,
   * to the task's shell.
   * @throws ExecutorError `temporary`, `spec-unsupported`, `platform-unsupported`, `start-failed`.
   */
  create(options: StepOptions, launch: (namespaceFd?: number) => Promise<void>): Promise<void>;
  /** Call it when the task has ended. Idempotent. */
  remove(): Promise<void>;
}

/** The mounts of a task that sees only the node's own files. */
export const NO_MOUNTS: ProcessMounts = {
  targets: [],
  environment: () => Promise.resolve({}),
  enter: () => Promise.resolve([]),
  create: (_options, launch) => launch(),
  remove: () => Promise.resolve(),
};

export function createProcessMounts(options: ProcessMountsOptions): ProcessMounts {
  const needs = processFeaturesOf(options.task.spec.container);
  if (needs.includes("process-files") || needs.includes("process-mounts")) {
    return options.mayMount ? inNamespace(options, "needed") : inFolder(options);
  }
  if (options.ownUser?.homeSource !== undefined) return inNamespace(options, "needed");
  return (options.hostname ?? "") === "" ? NO_MOUNTS : inNamespace(options, "optional");
}

function inNamespace(options: ProcessMountsOptions, need: "needed" | "optional"): ProcessMounts {
  const { task, node, files, path, ownUser } = options;
  const { mounts = [] } = task.spec.container;
  const referenced = referencedFiles(task.spec.container);
  const expand = expanderOf(task, node);
  return {
    targets: [
      ...(ownUser === undefined ? [] : [ownUser.home]),
      ...referenced.map(({ target }) => target),
      ...mounts.map(({ target }) => resolve("/", expand(target))),
    ],
    environment: () => Promise.resolve(referenced.length === 0 ? {} : variablesFor("/")),
    enter: async (cwd) => [
      ...["/bin/sh", "-c", ENTER_SCRIPT, "waggle-mounts"],
      ...[await resolveCommand("nsenter", "/", path), files.directory, need],
      ...["/bin/sh", "-c", CHDIR_SCRIPT, "waggle-chdir", cwd],
    ],
    create: async (step, launch) => {
      const { createMountNamespace } = await import("./namespace.ts");
      await using namespace = await createMountNamespace(options, step);
      await launch(namespace.fd);
    },
    // The namespace ends with the task's last process, and its memory is freed.
    remove: () => Promise.resolve(),
  };
}

function inFolder(options: ProcessMountsOptions): ProcessMounts {
  const { files } = options;
  let isRemoved = false;
  return {
    ...NO_MOUNTS,
    // A late health check must not create the folder again.
    environment: async () => (isRemoved ? {} : variablesFor(await providePrivateFolder(options))),
    create: async (step, launch) => {
      try {
        await fillPrivateFolder(options, step);
        await launch();
      } catch (error) {
        await removePrivateFolder(files);
        throw error;
      }
    },
    remove: () => {
      isRemoved = true;
      return removePrivateFolder(files);
    },
  };
}

function variablesFor(root: string): Readonly<Record<string, string>> {
  return { WAGGLE_FILES_DIR: root, WAGGLE_SECRETS_DIR: join(root, SECRETS_FOLDER) };
}
