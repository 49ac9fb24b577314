// Programs, groups and waits on the machine that `machine add` sets up.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import type { WaitOptions } from "@waggle/client/internal";
import { unavailable } from "../errors.ts";

/** How long `machine add` waits for a node to stop, to start, or to learn that it was removed. */
const MACHINE_WAIT_MS = 60_000;

/**
 * Runs a program of the system. Resolves to its output, or to `undefined` if it fails or does not
 * exist.
 */
export function tryProgram(file: string, ...args: readonly string[]): Promise<string | undefined> {
  const env = { ...process.env, PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin` };
  return promisify(execFile)(file, args, { env, timeout: MACHINE_WAIT_MS }).then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  );
}

export function hasSystemd(): boolean {
  return existsSync("/run/systemd/system");
}

/** The timeout and polling interval when waiting for the local node. */
export const NODE_WAIT: WaitOptions = { timeoutMs: MACHINE_WAIT_MS, pollMs: 100 };

const OWN_GROUP = "waggle";

/**
 * The options of `run` that give the socket of a node running as root to a group. By default it
 * goes to `docker`, if that exists.
 */
export async function ensureSocketGroup(): Promise<string[]> {
  if ((await tryProgram("getent", "group", "docker")) !== undefined) return [];
  const found =
    (await tryProgram("getent", "group", OWN_GROUP)) ??
    (await tryProgram("groupadd", "--system", OWN_GROUP)) ??
    (await tryProgram("addgroup", "-S", OWN_GROUP));
  return found === undefined ? [] : [`--socket-group=${OWN_GROUP}`];
}

export async function removeSocketGroup(): Promise<void> {
  if ((await tryProgram("groupdel", OWN_GROUP)) === undefined) {
    await tryProgram("delgroup", OWN_GROUP);
  }
}

/**
 * Adds a user to the group of the socket. Resolves to its name, or to `undefined` if the user needs
 * no change.
 */
export async function addUserToSocketGroup(user: string, gid: string): Promise<string | undefined> {
  if ((await tryProgram("id", "-u", user)) === "0") return undefined;
  if ((await tryProgram("id", "-G", user))?.split(" ").includes(gid) === true) return undefined;
  const group = gid === "0" ? undefined : (await tryProgram("getent", "group", gid))?.split(":")[0];
  if (group !== undefined) {
    const added =
      (await tryProgram("usermod", "--append", "--groups", group, user)) ??
      (await tryProgram("addgroup", user, group));
    if (added !== undefined) return group;
  }
  throw unavailable(
    `the node runs, but ${user} could not be given the right to open its socket. Start the node with --socket-group and a` +
      " group of that user, or log in as root.",
  );
}
