import { spawn } from "node:child_process";
import { once } from "node:events";
import { open } from "node:fs/promises";
import { devNull } from "node:os";
import { textOf } from "../internal/text.ts";
import { startFailed } from "./command.ts";
import { splitForShell } from "./environment.ts";
import { SHIM_SCRIPT } from "./shim.ts";
import type { TaskFiles } from "./task-files.ts";

/** A command that is ready to run. */
export interface Launch {
  /** Path of the program, and its arguments. */
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** Command prefix that enters the task's control groups and namespaces, and changes the user. May be empty. */
  readonly enter: readonly string[];
  /** The user to which `enter` changes, if any. */
  readonly uid?: number | undefined;
  /** Whether to keep the output for the log. */
  readonly keepsOutput: boolean;
  /** The open mount namespace of the task. The shell gets it as `NAMESPACE_FD`. */
  readonly namespaceFd?: number | undefined;
}

/**
 * Starts the task's shell in its own session, so that it survives the agent and its terminal. Resolves when the process
 * exists. `onExit` is called when it ends while this agent runs.
 * @throws ExecutorError `start-failed`.
 */
export async function launch(files: TaskFiles, what: Launch, onExit: () => void): Promise<void> {
  const { shell, prefix } = splitForShell(what.environment);
  const stdout = await open(what.keepsOutput ? files.stdout : devNull, "a");
  const stderr = await open(what.keepsOutput ? files.stderr : devNull, "a");
  try {
    const child = spawn(
      "/bin/sh",
      [
        ...["-c", SHIM_SCRIPT, "waggle-task", files.directory],
        ...what.enter,
        ...prefix,
        ...what.argv,
      ],
      {
        cwd: what.cwd,
        env: shell,
        detached: true,
        stdio: ["ignore", stdout.fd, stderr.fd, "ignore", what.namespaceFd ?? "ignore"],
      },
    );
    child.once("exit", onExit);
    await once(child, "spawn");
    child.unref();
  } catch (error) {
    throw startFailed(textOf(error), error);
  } finally {
    await stdout.close();
    await stderr.close();
  }
}
