import type { ContainerSpec } from "@waggle/swarm-state";
import { ExecutorError, unsupported } from "../errors.ts";
import { PROGRAM_TIMEOUT_MS } from "../limits.ts";
import { hasCapability } from "../system/capabilities.ts";
import { ProgramTimeoutError, runProgram } from "../system/run-program.ts";
import { resolveCommand } from "./command.ts";

/** How to run a command as another user, or with other rights. */
export interface ProcessUser {
  /** A command prefix. Empty for the node's own user and rights. */
  readonly become: readonly string[];
  /** Absent for the node's own user. */
  readonly uid?: number;
  /** Replaces variables that the task would inherit from the node. `undefined` removes one. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** The account of a service's own user. The machine does not know it. */
export interface OwnAccount {
  /** Of the user, and of its group. */
  readonly id: number;
  readonly name: string;
  readonly home: string;
}

export const OWN_SHELL = "/bin/sh";

/** A command prefix after which new files are private, since all tasks share folders like /tmp. */
const PRIVATE_UMASK = ["/bin/sh", "-c", 'umask 077; exec "$@"', "waggle-umask"];

/** The fields of a spec that determine a task's user and privileges. */
export type PrivilegeSpec = Pick<
  ContainerSpec,
  "user" | "groups" | "capabilityAdd" | "capabilityDrop" | "privileges"
>;

/**
 * Resolves the user of a task: `NAME`, `UID`, `NAME:GROUP` or `UID:GID`, with the names of this
 * node. Only a node that runs as root can use other users than its own, add groups, or drop
 * capabilities.
 * @param own - the user to take instead.
 * @throws ExecutorError `spec-unsupported`, `temporary`.
 */
export async function resolveUser(
  rights: PrivilegeSpec,
  path: string,
  own?: OwnAccount,
): Promise<ProcessUser> {
  const other =
    own === undefined
      ? await findOtherUser(rights.user)
      : { uid: String(own.id), gid: String(own.id), account: undefined };
  const bounding = boundingOptions(rights);
  const inherited = bounding.length === 0 ? [] : ["--inh-caps=-all"];
  const options = [
    ...(other === undefined ? [] : [`--reuid=${other.uid}`, `--regid=${other.gid}`]),
    ...(await groupOptions(other, rights.groups ?? [])),
    ...bounding,
    ...(own === undefined ? inherited : await ambientOptions(rights)),
    ...(rights.privileges?.noNewPrivileges === true ? ["--no-new-privs"] : []),
  ];
  const become =
    options.length === 0 ? [] : [await resolveCommand("setpriv", "/", path), ...options, "--"];
  if (other === undefined) return { become, environment: {} };
  if (own !== undefined) {
    const { id, name, home } = own;
    return {
      become: [...PRIVATE_UMASK, ...become],
      uid: id,
      // The node's temporary folder may be private.
      environment: { HOME: home, USER: name, LOGNAME: name, SHELL: OWN_SHELL, TMPDIR: undefined },
    };
  }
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
function boundingOptions({
  capabilityAdd = [],
  capabilityDrop = [],
}: PrivilegeSpec): readonly string[] {
  const added = capabilityAdd.map(nameOf);
  const dropped = capabilityDrop.map(nameOf).filter((name) => !added.includes(name));
  if (dropped.length === 0) return [];
  const changes = dropped.includes("all")
    ? ["-all", ...added.map((name) => `+${name}`)]
    : dropped.map((name) => `-${name}`);
  return [`--bounding-set=${changes.join(",")}`];
}

/**
 * The options that give capabilities to a service's own user: those that the spec adds, and the one
 * for ports below 1024, which a container has too.
 */
async function ambientOptions({
  capabilityAdd = [],
  capabilityDrop = [],
}: PrivilegeSpec): Promise<readonly string[]> {
  const lowPorts = "net_bind_service";
  const isDropped = capabilityDrop.map(nameOf).some((name) => name === lowPorts || name === "all");
  const names = capabilityAdd.map(nameOf);
  if (!isDropped && (await hasCapability(lowPorts))) names.push(lowPorts);
  const changes = ["-all", ...names.map((name) => `+${name}`)].join(",");
  return [`--inh-caps=${changes}`, `--ambient-caps=${changes}`];
}

/** The name of a capability for `setpriv`. */
function nameOf(capability: string): string {
  if (!/^\w+$/.test(capability)) throw unsupported(`invalid capability: "${capability}"`);
  return capability.toLowerCase().replace(/^cap_/, "");
}

/** Whether the machine has a user or a group with this id. @throws ExecutorError `temporary`. */
export async function isIdInUse(id: number): Promise<boolean> {
  const entries = await Promise.all([lookUp("passwd", String(id)), lookUp("group", String(id))]);
  return entries.some((fields) => fields.length > 0);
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
