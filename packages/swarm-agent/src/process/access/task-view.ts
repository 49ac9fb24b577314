import type { Readable, Writable } from "node:stream";
import { TaskAccessError } from "@waggle/swarm-state";
import { PATH_DEFAULT } from "../environment.ts";
import { COMMAND_OUTPUT_CHARS_MAX } from "../limits.ts";
import { openShell, type Shell, startHelper } from "../shell.ts";

/**
 * How to run a helper program so that it sees the files of a task, with the rights of the task's
 * user.
 */
export interface TaskView {
  readonly enter: readonly string[];
  /** Kills the program. */
  readonly signal: AbortSignal;
}

/** The system's `tar`, running in a task. */
export interface RunningTar {
  readonly stdin: Writable;
  readonly stdout: Readable;
  /** Resolves when it has ended: to `undefined`, or to its error. Never rejects. */
  readonly ended: Promise<TaskAccessError | undefined>;
  kill(): void;
}

/** Warnings of GNU tar about files that change while being read. The archive is still complete. */
const HARMLESS =
  /^(?:.*: (?:file changed as we read it|File removed before we read it|socket ignored)\n)+$/;

/** Starts `tar` with `args` in `folder`. */
export async function startTar(
  view: TaskView,
  folder: string,
  args: readonly string[],
): Promise<RunningTar> {
  const script = 'cd -P "$1" && shift && exec tar "$@"';
  const argv = [...view.enter, "/bin/sh", "-c", script, "waggle-cp", folder, ...args];
  const env = {
    PATH: nodePath(),
    LC_ALL: process.platform === "darwin" ? "en_US.UTF-8" : "C",
    // Otherwise macOS adds a file `._NAME` for extended attributes.
    COPYFILE_DISABLE: "1",
    // Otherwise GNU tar reads a backslash in a name as an escape. Other versions do not know the
    // option.
    TAR_OPTIONS: "--no-unquote",
  };
  const child = await startHelper(argv, { env, signal: view.signal });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors = (errors + text).slice(0, COMMAND_OUTPUT_CHARS_MAX);
  });
  // With this listener, Node keeps unread output when the child exits.
  child.stdout.on("readable", () => undefined);
  const ended = new Promise<TaskAccessError | undefined>((resolve) => {
    child.once("close", (code) => {
      const isDone = code === 0 || (code === 1 && HARMLESS.test(errors));
      const [reason = ""] = errors.split("\n");
      resolve(isDone ? undefined : new TaskAccessError("failed", reason || "tar was killed"));
    });
  });
  const kill = (): void => {
    child.kill("SIGKILL");
    child.stdout.destroy();
  };
  return { stdin: child.stdin, stdout: child.stdout, ended, kill };
}

/** Runs `use` with a shell in the task, and closes the shell. */
export async function withShell<T>(view: TaskView, use: (shell: Shell) => Promise<T>): Promise<T> {
  const shell = await openShell({ ...view, path: nodePath() });
  try {
    return await use(shell);
  } finally {
    shell.close();
  }
}

/**
 * Makes a path absolute. It keeps a last `/` or `/.`, which have a meaning.
 * @throws TaskAccessError `invalid-argument`
 */
export function absolutePath(path: string): string {
  if (path === "" || path.includes("\0")) {
    throw new TaskAccessError("invalid-argument", "the path is empty or contains a zero byte");
  }
  return path.startsWith("/") ? path : `/${path}`;
}

export function notFound(path: string): TaskAccessError {
  return new TaskAccessError(
    "not-found",
    `Could not find the file ${path} in the task, or its user may not see it`,
  );
}

function nodePath(): string {
  return process.env["PATH"] ?? PATH_DEFAULT;
}
