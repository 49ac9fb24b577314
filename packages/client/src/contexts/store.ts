import { existsSync, readFileSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { messageOf } from "../errors.ts";
import { codeOf, type Environment } from "../helpers.ts";
import {
  isTlsUrl,
  readSshAddress,
  readTlsAddress,
  type SshAddress,
  type TlsAddress,
} from "./addresses.ts";
import {
  type Credentials,
  type ExportedContext,
  parseExport,
  readCredentials,
  writeCredentials,
} from "./credentials.ts";
import { ContextError, invalidArgument } from "./errors.ts";
import { CONTEXT_MANAGERS_MAX } from "./limits.ts";
import { writeFileAtomically } from "./atomic-write.ts";

/** The name that stands for the node of this machine. */
export const LOCAL = "local";

const FILE = "contexts.json";

/** The variable with an exported context, and the name of that context. */
const CREDENTIALS = "WAGGLE_CREDENTIALS";

/** A swarm on other machines. `machines` has its managers, in the order in which they are tried. */
export type Context = SshContext | UserContext;

export interface SshContext {
  readonly name: string;
  readonly machines: readonly SshAddress[];
}

/** A context over mutual TLS. */
export interface UserContext {
  readonly name: string;
  readonly machines: readonly TlsAddress[];
  /** Absent if the credentials are stored in the context's folder. */
  readonly credentials?: Credentials;
}

export function isUserContext(context: Context): context is UserContext {
  return isTlsUrl(context.machines[0]?.url ?? "");
}

/** Creates a context from these machines, without duplicates. @throws ContextError */
export function contextOf(name: string, urls: readonly string[]): Context {
  const unique = <T extends { url: string }>(all: T[]): T[] =>
    Array.from(new Map(all.map((machine) => [machine.url, machine])).values());
  if (!urls.some(isTlsUrl)) return { name, machines: unique(urls.map(readSshAddress)) };
  if (urls.every(isTlsUrl)) return { name, machines: unique(urls.map(readTlsAddress)) };
  throw invalidArgument(
    `the context ${name} cannot have both ssh:// and tls:// addresses. Use another context.`,
  );
}

/** A user's stored contexts. */
export interface Contexts {
  readonly current: string;
  readonly all: readonly Context[];
}

/** The user's configuration folder. `undefined` for a user without a home directory. */
export function configurationFolder(env: Environment): string | undefined {
  try {
    const named = readEnvVariable(env, "XDG_CONFIG_HOME");
    return join(named ?? join(readEnvVariable(env, "HOME") ?? homedir(), ".config"), "waggle");
  } catch {
    return undefined;
  }
}

/**
 * Reads the stored contexts.
 * @throws ContextError `unreadable` if the file is corrupt, so that a command cannot reach the
 *   wrong node.
 */
export function readContexts(env: Environment): Contexts {
  const none = { current: LOCAL, all: [] };
  const folder = configurationFolder(env);
  if (folder === undefined) return none;
  const file = join(folder, FILE);
  try {
    return parseContexts(readFileSync(file, "utf8"));
  } catch (cause) {
    // With `su` or `setpriv`, HOME can be that of another user.
    const isOtherUsersHome = codeOf(cause) === "EACCES" && !existsSync(file);
    if (isOtherUsersHome || ["ENOENT", "ENOTDIR"].includes(codeOf(cause))) return none;
    const message = `cannot read the contexts in ${file} (${messageOf(cause)}). Repair or delete that file.`;
    throw new ContextError("unreadable", message, { cause });
  }
}

/** Parses and validates the file, which users may edit. */
function parseContexts(json: string): Contexts {
  const { current, contexts } = (JSON.parse(json) ?? {}) as Record<string, unknown>;
  if (typeof current !== "string" || !(contexts instanceof Object)) {
    throw new TypeError('it needs "current" and "contexts"');
  }
  const all = Object.entries(contexts).map(([name, urls]) => {
    if (
      !Array.isArray(urls) ||
      urls.length === 0 ||
      !urls.every((url) => typeof url === "string")
    ) {
      throw new TypeError(`${name} needs a list of machines`);
    }
    return contextOf(readContextName(name), urls);
  });
  return { current, all };
}

/**
 * The name of the context that `swarm-node` uses by default, or `local` for the node of this
 * machine.
 * @throws ContextError `unreadable`
 */
export function currentContext(env: Environment = process.env): string {
  const exported = readEnvVariable(env, CREDENTIALS) === undefined ? undefined : CREDENTIALS;
  return readEnvVariable(env, "WAGGLE_CONTEXT") ?? exported ?? readContexts(env).current;
}

/** Replaces the stored contexts. After a crash, the file has the old ones or the new ones. */
export async function writeContexts({ current, all }: Contexts, env: Environment): Promise<void> {
  const file = join(requireFolder(env), FILE);
  const contexts = Object.fromEntries(all.map(({ name, machines }) => [name, urlsOf(machines)]));
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const json = `${JSON.stringify({ current, contexts }, undefined, 2)}\n`;
  await writeFileAtomically(file, (partial) => writeFile(partial, json, { mode: 0o600 }));
}

/** Adds machines to a context, which is created if necessary, and makes it the current one. */
export async function addToContext({ name, machines }: Context, env: Environment): Promise<void> {
  const { all } = readContexts(env);
  const known = all.find((context) => context.name === name)?.machines ?? [];
  await replaceContext(contextOf(name, urlsOf([...known, ...machines])), env);
}

/** Creates or replaces a user's context, and makes it the current one. */
export async function storeUserContext(
  name: string,
  { machines, credentials }: ExportedContext,
  env: Environment,
): Promise<void> {
  await writeCredentials(credentialsFolder(name, env), credentials);
  await replaceContext(contextOf(name, urlsOf(machines)), env);
}

async function replaceContext(context: Context, env: Environment): Promise<void> {
  const others = readContexts(env).all.filter(({ name }) => name !== context.name);
  await writeContexts({ current: context.name, all: [...others, context] }, env);
}

/**
 * Puts these managers first in a stored context. The others stay, because they may be addresses
 * that only the user knows.
 */
export async function rememberManagers(
  { name }: Context,
  addresses: readonly string[],
  env: Environment,
): Promise<void> {
  const named = urlsOf(addresses.map(readTlsAddress));
  const change = (urls: string[]): string[] =>
    [...new Set([...named, ...urls])].slice(0, CONTEXT_MANAGERS_MAX);
  await updateContextMachines(name, change, env);
}

/**
 * Changes the machines of a stored context, if it exists. Without machines, the context is removed.
 */
export async function updateContextMachines(
  name: string,
  change: (urls: string[]) => string[],
  env: Environment,
): Promise<void> {
  const stored = readContexts(env);
  const before = stored.all.find((context) => context.name === name);
  if (before === undefined) return;
  const urls = change(urlsOf(before.machines));
  if (urls.join() === urlsOf(before.machines).join()) return;
  const after = urls.length === 0 ? [] : [contextOf(name, urls)];
  const all = stored.all.flatMap((context) => (context === before ? after : [context]));
  const current = stored.current === name && urls.length === 0 ? LOCAL : stored.current;
  await writeContexts({ current, all }, env);
}

export function urlsOf(machines: readonly { readonly url: string }[]): string[] {
  return machines.map(({ url }) => url);
}

/** The folder with the key of a user's context. @throws ContextError */
export function credentialsFolder(name: string, env: Environment): string {
  return join(requireFolder(env), "keys", name);
}

/**
 * Returns a context's credentials, reading them from its folder if necessary.
 *
 * @throws ContextError `unreadable`
 */
export function loadCredentials({ name, credentials }: UserContext, env: Environment): Credentials {
  return credentials ?? readCredentials(credentialsFolder(name, env));
}

export function deleteCredentials(name: string, env: Environment): Promise<void> {
  return rm(credentialsFolder(name, env), { recursive: true, force: true });
}

/**
 * Finds a context by name or machine address. Returns `undefined` for the local node.
 * @throws ContextError
 */
export function findContext(name: string, env: Environment): Context | undefined {
  if (name === LOCAL) return undefined;
  if (name.startsWith("ssh://")) return { name, machines: [readSshAddress(name)] };
  const exported = name === CREDENTIALS ? readEnvVariable(env, CREDENTIALS) : undefined;
  if (exported !== undefined) return { name, ...parseExport(exported, CREDENTIALS) };
  // The name is a secret, which the next error would print.
  if (/^WGL(?:INV|CTX)-/.test(name)) {
    throw invalidArgument(
      `this is a secret, not the name of a context. Pass it to \`swarm-node context add NAME\`, or put an exported context into ${CREDENTIALS}.`,
    );
  }
  const { all } = readContexts(env);
  const found = all.find((context) => context.name === name);
  if (found !== undefined) return found;
  const names = [LOCAL, ...all.map((context) => context.name)].join(", ");
  throw new ContextError("not-found", `there is no context "${name}". There are: ${names}.`);
}

/**
 * Validates a context name.
 *
 * @throws ContextError
 */
export function readContextName(name: string): string {
  if (/^[a-z\d][\w.-]{0,62}$/i.test(name) && name !== LOCAL) return name;
  throw invalidArgument(
    `a context needs a name of letters, digits, dots and dashes other than "${LOCAL}", such as production.`,
  );
}

function requireFolder(env: Environment): string {
  const folder = configurationFolder(env);
  if (folder !== undefined) return folder;
  throw invalidArgument("this user has no home directory for contexts: set HOME.");
}

/** Reads an environment variable. An empty one counts as unset. */
export function readEnvVariable(env: Environment, name: string): string | undefined {
  return env[name] === "" ? undefined : env[name];
}
