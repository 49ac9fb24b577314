// Commands record each secret file that they use, so that `deploy` names it before sending it.
import { dirname, resolve } from "node:path";
import { messageOf } from "../errors.ts";
import type { CliIo } from "./cli-io.ts";
import { readText } from "./read-file.ts";

/** Like `readText`, for a file that holds a secret. @throws InvalidArgumentError */
export async function readSecret(
  path: string,
  io: Pick<CliIo, "signal" | "env" | "err">,
): Promise<string> {
  const text = await readText(path, io);
  await recordSecret(path, io);
  return text;
}

/**
 * Records that a file holds a secret. A failure is only a warning. For `-`, Linux tells which file
 * was redirected to standard input.
 */
export async function recordSecret(
  path: string,
  { env, err }: Pick<CliIo, "env" | "err">,
): Promise<void> {
  const { recordSecretFile } = await import("@waggle/deploy/internal");
  await recordSecretFile(path === "-" ? "/dev/stdin" : path, env).catch((error: unknown) =>
    err(
      `Warning: could not record that this file holds a secret (${messageOf(error)}). \`deploy\` may not notice if it enters an image or a bundle.\n`,
    ),
  );
}

/** Records a secret file that a command has created, and warns if it is in a Compose project. */
export async function noteNewSecret(path: string, io: CliIo): Promise<void> {
  await recordSecret(path, io);
  const { findProject } = await import("@waggle/compose");
  // Only a Compose file that was found can be invalid.
  const isInProject = await findProject({ directory: dirname(resolve(path)), env: {} }).then(
    (project) => project !== undefined,
    () => true,
  );
  if (!isInProject) return;
  io.err(
    `Warning: ${path} is in the folder of a Compose project, from where it can enter Git. Move it elsewhere, such as to your home directory.\n`,
  );
}
