import { spawn } from "node:child_process";
import { once } from "node:events";
import { open } from "node:fs/promises";
import { devNull } from "node:os";
import { startFailed, textOf } from "../errors.ts";
import { launchSlicer } from "../execution/time-slicers.ts";
import { splitForShell } from "./environment.ts";
import { READ_START_TIME } from "./identity.ts";
import type { Invocation } from "./invocation.ts";
import type { TaskFiles } from "./task-files.ts";

/** A command that is ready to run. */
export interface LaunchSpec {
  /** Path of the program, and its arguments. */
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly cwd: string;
  /**
   * Command prefix that enters the task's control groups and namespaces, and changes the user. May
   * be empty.
   */
  readonly enter: readonly string[];
  /** The user to which `enter` changes, if any. */
  readonly uid?: number | undefined;
  /** Whether to keep the output for the log. */
  readonly keepsOutput: boolean;
  /** The open mount namespace of the task. The shell gets it as `NAMESPACE_FD`. */
  readonly namespaceFd?: number | undefined;
  /**
   * Only for a one-off command: starts the shell with the streams of the client, instead of the
   * files of the log.
   */
  readonly startAttached?: (shell: Invocation, onExit: () => void) => Promise<void>;
}

/**
 * Starts the task's shell in its own session, so that it survives the agent and its terminal.
 * Resolves when the process exists. `onExit` is called when it ends while this agent runs.
 * @throws ExecutorError `start-failed`.
 */
export async function launch(
  files: TaskFiles,
  spec: LaunchSpec,
  onExit: () => void,
): Promise<void> {
  const { shell, prefix } = splitForShell(spec.environment);
  const args = [
    "-c",
    SHIM_SCRIPT,
    "waggle-task",
    files.directory,
    ...spec.enter,
    ...prefix,
    ...spec.argv,
  ];
  const { cwd, uid, namespaceFd, startAttached } = spec;
  if (startAttached !== undefined) {
    const invocation = { argv: ["/bin/sh", ...args], env: shell, cwd, uid, namespaceFd };
    return startAttached(invocation, onExit).catch((error: unknown) => {
      throw startFailed(textOf(error), error);
    });
  }
  await using stdout = await open(spec.keepsOutput ? files.stdout : devNull, "a");
  await using stderr = await open(spec.keepsOutput ? files.stderr : devNull, "a");
  try {
    // Otherwise the user cannot open /dev/stdout.
    if (uid !== undefined && spec.keepsOutput) {
      await Promise.all([stdout.chown(uid, -1), stderr.chown(uid, -1)]);
    }
    await launchSlicer.pause();
    const child = spawn("/bin/sh", args, {
      cwd,
      env: shell,
      detached: true,
      stdio: ["ignore", stdout.fd, stderr.fd, "ignore", namespaceFd ?? "ignore"],
    });
    child.once("exit", onExit);
    await once(child, "spawn");
    child.unref();
  } catch (error) {
    throw startFailed(textOf(error), error);
  }
}

/**
 * The file descriptor in which the task's shell keeps the task's mount namespace open, if it has
 * one.
 */
export const NAMESPACE_FD = 4;

/**
 * The shell script that starts the command of a task. Arguments: the task's folder, the command.
 *
 * The shell continues without the agent, waits for the command and saves its exit code. It writes
 * these files:
 *
 *     shim   its own pid and start time, before anything else; fails if the file exists, so that a task cannot start twice
 *     pid    pid and start time of the command
 *     exit   the exit code
 *
 * Each file is written in a single write and ends with a line feed; without it the file is
 * incomplete. Only the command gets the stop signal. Others may send signals to the process group,
 * which also reach the shell, so it traps them; the command does not inherit these traps. The
 * command runs in the foreground, since shells make background commands ignore SIGINT. The shell
 * would report a command that was ended by a signal in the task's output, so it has no output of
 * its own. When the command has ended, the remaining processes of its group are killed, as in a
 * container.
 */
export const SHIM_SCRIPT: string = String.raw`
waggle_dir=$1; shift
trap : HUP INT QUIT USR1 USR2 PIPE ALRM TERM
set -C
${READ_START_TIME}
printf '%s %s\n' "$$" "$waggle_start" >"$waggle_dir/shim" || exit 125
exec 3>&2 2>/dev/null
(exec /bin/sh -c '
waggle_dir=$1; shift
${READ_START_TIME}
printf "%s %s\n" "$$" "$waggle_start" >"$waggle_dir/pid" || exit 125
unset waggle_dir waggle_start
exec "$@"
' waggle-task "$waggle_dir" "$@") 2>&3 3>&-
printf '%s\n' "$?" >"$waggle_dir/exit"
kill -s KILL 0
`;
