import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { messageOf } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";

/**
 * Notifies systemd that the node is ready, if its unit has `Type=notify`. Uses the program `systemd-notify`, because
 * Node.js cannot write to systemd's socket.
 */
export async function notifyReady({ env, err }: CliIo): Promise<void> {
  if (env["NOTIFY_SOCKET"] === undefined) return;
  try {
    await promisify(execFile)("systemd-notify", ["--ready"], { env });
  } catch (error) {
    err(`cannot notify systemd that the node is ready: ${messageOf(error)}\n`);
  }
}
