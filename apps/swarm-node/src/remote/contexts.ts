import { existsSync, readFileSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { InvalidArgumentError } from "commander";
import type { CliIo } from "../cli/context.ts";
import { variable } from "../cli/variable.ts";
import { codeOf, messageOf, NodeError } from "../errors.ts";
import { writeWhole } from "../write-whole.ts";
import { readSshAddress, type SshAddress } from "./ssh-address.ts";

/** The name that stands for the node of this machine. */
export const LOCAL = "local";

/** A swarm on other machines. */
export interface Context {
  readonly name: string;
  /** Its managers, in the order in which they are tried. */
  readonly machines: readonly SshAddress[];
}

/** What a user has stored. */
export interface Contexts {
  readonly current: string;
  readonly all: readonly Context[];
}

/** The user's configuration folder. `undefined` for a user without a home directory. */
export function configurationFolder(env: CliIo["env"]): string | undefined {
  try {
    const named = variable(env, "XDG_CONFIG_HOME");
    return join(named ?? join(variable(env, "HOME") ?? homedir(), ".config"), "waggle");
  } catch {
    return undefined;
  }
}

/** @throws NodeError `invalid-argument` if the file is damaged: a command must not go to another node instead. */
export function readContexts(env: CliIo["env"]): Contexts {
  const none = { current: LOCAL, all: [] };
  const file = fileOf(env);
  if (file === undefined) return none;
  try {
    return parseContexts(readFileSync(file, "utf8"));
  } catch (cause) {
    // With `su` or `setpriv`, HOME can be that of another user.
    const isOfOthers = codeOf(cause) === "EACCES" && !existsSync(file);
    if (isOfOthers || ["ENOENT", "ENOTDIR"].includes(codeOf(cause))) return none;
    const message = `cannot read the contexts in ${file} (${messageOf(cause)}). Repair or delete that file.`;
    throw new NodeError("invalid-argument", message, { cause });
  }
}

/** Users may edit the file. */
function parseContexts(json: string): Contexts {
  const { current, contexts } = (JSON.parse(json) ?? {}) as Record<string, unknown>;
  if (typeof current !== "string" || !(contexts instanceof Object))
    throw new TypeError('it needs "current" and "contexts"');
  const all = Object.entries(contexts).map(([name, urls]) => {
    if (!Array.isArray(urls) || urls.length === 0 || !urls.every((url) => typeof url === "string"))
      throw new TypeError(`${name} needs a list of machines`);
    return { name: readContextName(name), machines: urls.map(readSshAddress) };
  });
  return { current, all };
}

/** The context of commands that name none. */
export function currentName(env: CliIo["env"]): string {
  return variable(env, "WAGGLE_CONTEXT") ?? readContexts(env).current;
}

/** Replaces the stored contexts. After a crash, the file has the old ones or the new ones. */
export async function writeContexts({ current, all }: Contexts, env: CliIo["env"]): Promise<void> {
  const file = fileOf(env);
  if (file === undefined)
    throw new InvalidArgumentError("this user has no home directory for contexts: set HOME.");
  const contexts = Object.fromEntries(
    all.map(({ name, machines }) => [name, machines.map(({ url }) => url)]),
  );
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const json = `${JSON.stringify({ current, contexts }, undefined, 2)}\n`;
  await writeWhole(file, (partial) => writeFile(partial, json, { mode: 0o600 }));
}

/** Adds machines to a context, which is created if necessary, and makes it the current one. */
export async function addToContext({ name, machines }: Context, env: CliIo["env"]): Promise<void> {
  const { all } = readContexts(env);
  const known = all.find((context) => context.name === name)?.machines ?? [];
  const byUrl = new Map([...known, ...machines].map((machine) => [machine.url, machine]));
  const others = all.filter((context) => context.name !== name);
  const added = { name, machines: [...byUrl.values()] };
  await writeContexts({ current: name, all: [...others, added] }, env);
}

/** `name` can also be the address of one machine. `undefined` for the local node. @throws InvalidArgumentError */
export function findContext(name: string, env: CliIo["env"]): Context | undefined {
  if (name === LOCAL) return undefined;
  if (name.startsWith("ssh://")) return { name, machines: [readSshAddress(name)] };
  const { all } = readContexts(env);
  const found = all.find((context) => context.name === name);
  if (found !== undefined) return found;
  const names = [LOCAL, ...all.map((context) => context.name)].join(", ");
  throw new InvalidArgumentError(`there is no context "${name}". There are: ${names}.`);
}

/** @throws InvalidArgumentError */
export function readContextName(name: string): string {
  if (/^[a-z\d][\w.-]{0,62}$/i.test(name) && name !== LOCAL) return name;
  throw new InvalidArgumentError(
    `a context needs a name of letters, digits, dots and dashes other than "${LOCAL}", such as production.`,
  );
}

function fileOf(env: CliIo["env"]): string | undefined {
  const folder = configurationFolder(env);
  return folder === undefined ? undefined : join(folder, "contexts.json");
}
