import type { ContainerSpec } from "@waggle/swarm-state";
import { ExecutorError, unsupported } from "../errors.ts";
import { PROGRAM_TIMEOUT_MS } from "../limits.ts";
import { ProgramTimeoutError, runProgram } from "../system/run-program.ts";
import { resolveCommand } from "./command.ts";

/** How to run a command as another user, or with other rights. */
export interface ProcessUser {
  /** A command prefix. Empty for the node's own user and rights. */
  readonly become: readonly string[];
  /** Absent for the node's own user. */
  readonly uid?: number;
  /** Replaces variables that the task would inherit from the node. */
  readonly environment: Readonly<Record<string, string>>;
}

/** The fields of a spec that determine a task's user and privileges. */
export type PrivilegeSpec = Pick<
  ContainerSpec,
  "user" | "groups" | "capabilityAdd" | "capabilityDrop" | "privileges"
>;

/**
 * Resolves the user of a task: `NAME`, `UID`, `NAME:GROUP` or `UID:GID`, with the names of this
 * node. Only a node that runs as root can use other users than its own, add groups, or drop
 * capabilities.
 * @throws ExecutorError `spec-unsupported`, `temporary`.
 */
export async function resolveUser(rights: PrivilegeSpec, path: string): Promise<ProcessUser> {
  const other = await findOtherUser(rights.user);
  const options = [
    ...(other === undefined ? [] : [`--reuid=${other.uid}`, `--regid=${other.gid}`]),
    ...(await groupOptions(other, rights.groups ?? [])),
    ...capabilityOptions(rights),
    ...(rights.privileges?.noNewPrivileges === true ? ["--no-new-privs"] : []),
  ];
  const become =
    options.length === 0 ? [] : [await resolveCommand("setpriv", "/", path), ...options, "--"];
  if (other === undefined) return { become, environment: {} };
  const { account } = other;
  return {
    become,
    uid: Number(other.uid),
    environment:
      account === undefined
        ? { HOME: "/" }
        : { HOME: account.home, USER: account.name, LOGNAME: account.name, SHELL: account.shell },
  };
}

interface OtherUser {
  readonly uid: string;
  readonly gid: string;
  readonly account: Account | undefined;
}

/** `undefined` for the node's own user. */
async function findOtherUser(user: string): Promise<OtherUser | undefined> {
  if (user === "") return undefined;
  const [name = "", group] = user.split(":");
  const account = await findAccount(name);
  const uid = account?.uid ?? name;
  const gid = group === undefined ? account?.gid : await findGroup(group);
  if (!isNumber(uid) || gid === undefined) throw unsupported(`this node has no user "${user}"`);
  if (uid === String(process.getuid?.()) && gid === String(process.getgid?.())) return undefined;
  if (process.getuid?.() !== 0) {
    throw unsupported(
      `this node runs tasks only as its own user, not as "${user}": run it as root, or omit the user`,
    );
  }
  return { uid, gid, account };
}

async function groupOptions(
  other: OtherUser | undefined,
  added: readonly string[],
): Promise<readonly string[]> {
  if (added.length === 0) {
    if (other === undefined) return [];
    return [other.account === undefined ? "--clear-groups" : "--init-groups"];
  }
  const gids = new Set(await usualGroups(other));
  for (const group of added) {
    const gid = await findGroup(group);
    if (gid === undefined) throw unsupported(`this node has no group "${group}"`);
    gids.add(gid);
  }
  return [`--groups=${[...gids].join(",")}`];
}

async function usualGroups(other: OtherUser | undefined): Promise<readonly string[]> {
  if (other === undefined) return (process.getgroups?.() ?? []).map(String);
  if (other.account === undefined) return [];
  const gids = await runProgram("id", ["-G", other.account.name], {
    timeoutMs: PROGRAM_TIMEOUT_MS,
  });
  return gids.trim().split(" ");
}

/**
 * The options that drop capabilities. A process inherits the node's, so adding one only exempts it
 * from being dropped.
 */
function capabilityOptions({
  capabilityAdd = [],
  capabilityDrop = [],
}: PrivilegeSpec): readonly string[] {
  const nameOf = (capability: string): string => {
    if (!/^\w+$/.test(capability)) throw unsupported(`invalid capability: "${capability}"`);
    return capability.toLowerCase().replace(/^cap_/, "");
  };
  const added = capabilityAdd.map(nameOf);
  const dropped = capabilityDrop.map(nameOf).filter((name) => !added.includes(name));
  if (dropped.length === 0) return [];
  const changes = dropped.includes("all")
    ? ["-all", ...added.map((name) => `+${name}`)]
    : dropped.map((name) => `-${name}`);
  return [`--bounding-set=${changes.join(",")}`, "--inh-caps=-all"];
}

interface Account {
  readonly name: string;
  readonly uid: string;
  readonly gid: string;
  readonly home: string;
  readonly shell: string;
}

async function findAccount(nameOrId: string): Promise<Account | undefined> {
  const fields = await lookUp("passwd", nameOrId);
  const [name, , uid, gid, , home = "/", shell = "/bin/sh"] = fields;
  if (name === undefined || uid === undefined || gid === undefined) return undefined;
  return { name, uid, gid, home, shell };
}

async function findGroup(nameOrId: string): Promise<string | undefined> {
  const [, , gid] = await lookUp("group", nameOrId);
  return gid ?? (isNumber(nameOrId) ? nameOrId : undefined);
}

/** Returns the fields of an entry. Empty if there is none. */
async function lookUp(database: "passwd" | "group", key: string): Promise<readonly string[]> {
  if (!/^[\w.][\w.@-]*$/.test(key)) return [];
  try {
    const entry = await runProgram("getent", [database, key], { timeoutMs: PROGRAM_TIMEOUT_MS });
    return entry.trim().split(":");
  } catch (error) {
    // A directory service that does not respond may still have the entry.
    if (error instanceof ProgramTimeoutError) {
      throw new ExecutorError("temporary", error.message, { cause: error });
    }
    return [];
  }
}

function isNumber(text: string): boolean {
  return /^\d{1,10}$/.test(text);
}
