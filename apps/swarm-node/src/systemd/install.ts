import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { writeFileAtomically } from "@waggle/client/internal";
import { isRoot, systemDisk } from "@waggle/node/internal";
import { codeOf, messageOf, refusal, unavailable } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { TASKS_UNIT, UNIT_MARK } from "./unit.ts";

export const UNIT = "swarm-node.service";

/** The systemd instance that runs the node: the system's or a user's. */
export interface SystemdTarget {
  /** The folder of its units. */
  readonly folder: string;
  /** Options for `systemctl` and `journalctl`. */
  readonly options: readonly string[];
}

/**
 * Writes the unit, starts it and enables it at boot. A running node is restarted if its unit
 * changed, or with `mustRestart`. Returns whether it changed.
 * @throws NodeError `unavailable` if the node does not start, `invalid-argument` if the unit was
 *   not written by this program.
 */
export async function installUnit(
  target: SystemdTarget,
  content: string,
  mustRestart = false,
): Promise<boolean> {
  const file = join(target.folder, UNIT);
  const existing = await readUnit(file);
  const isChanged = existing !== content;
  if (isChanged) {
    await mkdir(dirname(file), { recursive: true });
    await writeFileAtomically(file, (partial) => writeFile(partial, content));
    await systemctl(target, "daemon-reload");
  }
  await systemctl(target, "enable", UNIT);
  await syncUnits(target);
  try {
    await systemctl(target, isChanged || mustRestart ? "restart" : "start", UNIT);
  } catch (cause) {
    throw unavailable(
      `${file} was installed, but the node does not start: ${await lastLogLine(target)}\nsystemd keeps trying. Install it` +
        " again with other options, or run `swarm-node systemd uninstall`.",
      { cause },
    );
  }
  return isChanged;
}

/**
 * Stops the node and removes its unit. Returns false if there was none. Throws errors as
 * {@link installUnit} does.
 */
export async function uninstallUnit(target: SystemdTarget): Promise<boolean> {
  const file = join(target.folder, UNIT);
  if ((await readUnit(file)) === undefined) return false;
  await systemctl(target, "disable", "--now", UNIT);
  // Stopping the tasks' unit kills only its main process, not the tasks. A unit from before 0.2.0
  // did not start it.
  await systemctl(target, "stop", TASKS_UNIT).catch(() => undefined);
  await rm(file);
  await systemctl(target, "daemon-reload");
  return true;
}

/**
 * Reads the installed unit, or returns `undefined` if there is none.
 * @throws NodeError `invalid-argument` if it was not written by this program.
 */
export async function readUnit(file: string): Promise<string | undefined> {
  let content: string;
  try {
    content = await readFile(file, "utf8");
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  }
  if (content.startsWith(UNIT_MARK)) return content;
  throw refusal(
    `${file} was not written by this command. Nothing was changed. Remove it first if it is not needed.`,
  );
}

/**
 * Writes the names of units, and the links that enable them, to the disk. After a power cut, the
 * node must start again.
 */
async function syncUnits({ folder }: SystemdTarget): Promise<void> {
  const wants = (await readdir(folder)).filter((name) => existsSync(join(folder, name, UNIT)));
  for (const name of [...wants, "."]) await systemDisk.sync(join(folder, name));
}

async function systemctl(target: SystemdTarget, ...args: readonly string[]): Promise<void> {
  try {
    await promisify(execFile)("systemctl", [...target.options, ...args]);
  } catch (cause) {
    throw unavailable(messageOf(cause).trim(), { cause });
  }
}

async function lastLogLine({ options }: SystemdTarget): Promise<string> {
  const field = options.includes("--user") ? "_SYSTEMD_USER_UNIT" : "_SYSTEMD_UNIT";
  const args = [...options, `${field}=${UNIT}`, "--lines=1", "--output=cat", "--quiet"];
  const { stdout } = await promisify(execFile)("journalctl", args).catch(() => ({ stdout: "" }));
  return (
    stdout.trim() || `for the reason, run \`journalctl ${[...options, "-u", UNIT].join(" ")}\``
  );
}

/**
 * Returns the systemd instance for this user: the system's for root, and otherwise the user's own.
 *
 * @throws NodeError `unavailable` if the machine does not run systemd.
 */
export function findSystemd(io: CliIo): SystemdTarget {
  if (!existsSync("/run/systemd/system")) {
    throw unavailable(
      "this machine does not run systemd. Nothing was changed. Let another supervisor run `swarm-node run`, and stop it with" +
        " SIGTERM.",
    );
  }
  if (isRoot()) return { folder: "/etc/systemd/system", options: [] };
  const configuration = io.env["XDG_CONFIG_HOME"] ?? join(io.env["HOME"] ?? "", ".config");
  return { folder: join(configuration, "systemd", "user"), options: ["--user"] };
}

/**
 * Notifies systemd that the node is ready, if its unit has `Type=notify`. Uses the program
 * `systemd-notify`, because Node.js cannot write to systemd's socket.
 */
export async function notifyReady({ env, err }: CliIo): Promise<void> {
  if (env["NOTIFY_SOCKET"] === undefined) return;
  const run = (file: string, ...args: string[]): Promise<unknown> =>
    promisify(execFile)(file, args, { env });
  try {
    await run("systemd-notify", "--ready");
  } catch (error) {
    // Debian's SELinux policy runs systemd-notify in a domain that cannot reach systemd. With
    // runcon, it stays in the node's domain.
    await run("runcon", "--role=system_r", "systemd-notify", "--ready").catch(() =>
      err(`cannot notify systemd that the node is ready: ${messageOf(error)}\n`),
    );
  }
}
