import { userInfo } from "node:os";
import { join } from "node:path";
import { InvalidArgumentError } from "commander";
import { isRoot, SYSTEM_DATA_DIRECTORY } from "@waggle/node/host";
import { type CliIo, variable } from "./cli-io.ts";

/**
 * The default data directory: a system directory for root, one in the home directory for other users.
 * @throws InvalidArgumentError for a user without a home directory.
 */
export function defaultDataDirectory(env: CliIo["env"]): string {
  const named = variable(env, "WAGGLE_DATA_DIR");
  if (named !== undefined) return named;
  if (isRoot()) return SYSTEM_DATA_DIRECTORY;
  const data = variable(env, "XDG_DATA_HOME") ?? join(homeDirectory(env), ".local", "share");
  return join(data, "waggle");
}

function homeDirectory(env: CliIo["env"]): string {
  const named = variable(env, "HOME");
  if (named !== undefined) return named;
  try {
    return userInfo().homedir;
  } catch {
    // Users of containers often have no entry in /etc/passwd.
    throw new InvalidArgumentError(
      "there is no directory for the node's data, because this user has no home directory: set HOME, or use --data-dir.",
    );
  }
}
