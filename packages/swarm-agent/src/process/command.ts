import { constants } from "node:fs";
import { access, stat } from "node:fs/promises";
import { isAbsolute, join, resolve } from "node:path";
import { startFailed, systemCodeOf } from "../errors.ts";
import { isWithin } from "../system/mount-table.ts";

/**
 * Finds the file of a command: in `path`, or relative to `cwd` if it contains a slash.
 * @throws ExecutorError `start-failed` with Docker's text.
 */
export async function resolveCommand(command: string, cwd: string, path: string): Promise<string> {
  const folder = await stat(cwd).catch(() => undefined);
  if (folder?.isDirectory() !== true) {
    throw startFailed(`chdir to cwd ("${cwd}") failed: no such file or directory`);
  }
  if (command.includes("/")) {
    const file = resolve(cwd, command);
    const problem = await checkExecutable(file);
    if (problem !== undefined) throw startFailed(`exec: "${command}": ${problem}`);
    return file;
  }
  for (const entry of path.split(":")) {
    const file = join(isAbsolute(entry) ? entry : resolve(cwd, entry), command);
    if (command !== "" && (await checkExecutable(file)) === undefined) return file;
  }
  throw startFailed(`exec: "${command}": executable file not found in $PATH`);
}

/**
 * Like {@link resolveCommand}, for a task with its own files at `targets`. These cannot be checked
 * before it starts. If they may contain the command, it is returned unchanged, and the task's shell
 * finds it.
 */
export async function resolveTaskCommand(
  command: string,
  { cwd, path, targets }: { cwd: string; path: string; targets: readonly string[] },
): Promise<string> {
  const isOwn = (file: string): boolean => targets.some((target) => isWithin(file, target));
  const isOwnFolder = isOwn(cwd) || targets.some((target) => isWithin(target, cwd));
  const files = (command.includes("/") ? [""] : path.split(":")).map((entry) =>
    resolve(cwd, entry, command),
  );
  if (files.some(isOwn)) return command;
  if (!isOwnFolder) return resolveCommand(command, cwd, path);
  return resolveCommand(command.includes("/") ? resolve(cwd, command) : command, "/", path);
}

async function checkExecutable(file: string): Promise<string | undefined> {
  try {
    if ((await stat(file)).isDirectory()) return "is a directory";
    await access(file, constants.X_OK);
    return undefined;
  } catch (error) {
    return systemCodeOf(error) === "EACCES" ? "permission denied" : "no such file or directory";
  }
}
