import { join } from "node:path";
import { InvalidArgumentError } from "commander";
import * as contexts from "@waggle/client/internal";
import { messageOf } from "../../errors.ts";
import { type CliIo, type FormatOptions, print, variable } from "../../io/cli-io.ts";
import { describeUse, describeUser } from "../../io/describe.ts";
import { jsonOption } from "../../io/output.ts";
import { renderTable } from "../../io/table.ts";
import { readKey } from "../../io/read-file.ts";
import type { CliCommand } from "../context.ts";

/** `context`: the swarms on other machines that commands can go to. */
export function addContextCommands(program: CliCommand, io: CliIo): void {
  const group = program.subcommand(
    "context",
    "manage connections to remote swarms, over SSH or TLS",
  );
  group
    .subcommand("add", "create a context or add managers to one, and make it the current context")
    .argument("<name>", "name of the context", contextName)
    .argument(
      "[address...]",
      "manager addresses as ssh://USER@HOST[:PORT]; the first that responds is used." +
        " Alternatively, an invitation or exported context (- reads it from standard input;" +
        " default: $WAGGLE_INVITATION), followed by additional managers as tls://HOST[:PORT]",
    )
    .action(async (name: string, words: string[]) => {
      await add(name, words, io);
      io.out(describeUse(name, io));
    });
  group
    .listCommand("list contexts; an asterisk marks the current one")
    .formatOption()
    .addOption(jsonOption())
    .action((options: FormatOptions) => {
      const [current, { all }] = [contexts.currentContext(io.env), contexts.readContexts(io.env)];
      const rows = [{ name: contexts.LOCAL, machines: [] }, ...all].map(({ name, machines }) => ({
        name,
        current: name === current,
        machines: contexts.urlsOf(machines),
      }));
      const cells = rows.map((row) => [
        row.current ? `${row.name} *` : row.name,
        row.machines.join(" ") || "this machine",
      ]);
      print(rows, () => renderTable(["NAME", "MACHINES"], cells, options), options, io);
    });
  group
    .subcommand("use", "set the current context")
    .argument("<context>", `name of a context, or ${contexts.LOCAL} for the node on this machine`)
    .action(async (name: string) => {
      contexts.findContext(name, io.env);
      await contexts.writeContexts({ ...contexts.readContexts(io.env), current: name }, io.env);
      io.out(describeUse(name, io));
    });
  group
    .removeCommand("remove a context or some of its addresses; the machines are not changed")
    .argument("<context>", "name of a context", contextName)
    .argument("[address...]", "addresses to remove (default: the whole context)")
    .action((name: string, addresses: string[]) => remove(name, addresses, io));
  addUserContextCommands(group, io);
}

async function add(name: string, words: readonly string[], io: CliIo): Promise<void> {
  const secret = words.find(isSecretArgument);
  const addresses = words.filter((word) => !isSecretArgument(word));
  const hasKey = contexts
    .readContexts(io.env)
    .all.some((each) => each.name === name && contexts.isUserContext(each));
  const needsKey = addresses.length === 0 || (addresses.every(contexts.isTlsUrl) && !hasKey);
  if (secret !== undefined || needsKey) await addUserContext(name, secret, addresses, io);
  else await contexts.addToContext(contexts.contextOf(name, addresses), io.env);
}

async function remove(name: string, addresses: readonly string[], io: CliIo): Promise<void> {
  const known = contexts.urlsOf(contexts.findContext(name, io.env)?.machines ?? []);
  const urls = contexts.urlsOf(contexts.contextOf(name, addresses).machines);
  const unknown = urls.find((url) => !known.includes(url));
  if (unknown !== undefined) throw new InvalidArgumentError(`${name} has no machine ${unknown}.`);
  const machines = urls.length === 0 ? [] : known.filter((url) => !urls.includes(url));
  const { current: before } = contexts.readContexts(io.env);
  await contexts.updateContextMachines(name, () => machines, io.env);
  if (machines.length === 0) await contexts.deleteCredentials(name, io.env);
  io.out(`Removed ${machines.length === 0 ? `the context ${name}` : urls.join(", ")}.\n`);
  if (before === name && machines.length === 0) io.out(describeUse(contexts.LOCAL, io));
}

/** Validates a context name. Commander adds the argument's name only to its own error class. */
function contextName(text: string): string {
  try {
    return contexts.readContextName(text);
  } catch (error) {
    throw new InvalidArgumentError(messageOf(error));
  }
}

const CONTEXT = "name of a context that was created from an invitation";

/** `context export | docker` */
function addUserContextCommands(group: CliCommand, io: CliIo): void {
  group
    .subcommand(
      "export",
      "print a user's context and key as a single string, for WAGGLE_CREDENTIALS in CI",
    )
    .argument("<context>", CONTEXT)
    .action((name: string) => {
      const context = requireUserContext(name, io);
      io.out(
        `${contexts.formatExport({ ...context, credentials: contexts.loadCredentials(context, io.env) })}\n`,
      );
    });
  group
    .subcommand("docker", "print the command that creates a docker context for a user's context")
    .argument("<context>", CONTEXT)
    .action(async (name: string) => {
      const { withManagers } = await import("@waggle/client/internal/machines");
      const url = await withManagers(requireUserContext(name, io), io, async (client) => {
        await client.users.whoAmI();
        return client.machine().address.url;
      });
      const file = (part: keyof typeof contexts.CREDENTIAL_FILES): string =>
        join(contexts.credentialsFolder(name, io.env), contexts.CREDENTIAL_FILES[part]);
      const endpoint = `host=${url.replace("tls", "tcp")},ca=${file("authority")},cert=${file("certificate")},key=${file("key")}`;
      io.out(`docker context create ${name} --docker ${contexts.quote(endpoint)}\n`);
    });
}

/**
 * Whether an argument of `context add` is an invitation or an exported context, or stands for one
 * on standard input.
 */
function isSecretArgument(text: string): boolean {
  return text === "-" || /^\s*WGL(?:INV|CTX)-/.test(text);
}

/**
 * Implements `context add` for an invitation or exported context. Without `given`, that secret is
 * read from an environment variable.
 */
async function addUserContext(
  name: string,
  given: string | undefined,
  addresses: readonly string[],
  io: CliIo,
): Promise<void> {
  const secret =
    given === "-"
      ? await readKey(io, "Invitation")
      : (given ?? variable(io.env, "WAGGLE_INVITATION") ?? variable(io.env, "WAGGLE_CREDENTIALS"));
  if (secret === undefined) {
    throw new InvalidArgumentError(
      "add ssh://USER@HOST of a manager, or an invitation. It can also be in WAGGLE_INVITATION, or on standard input with -.",
    );
  }
  const known = contexts.readContexts(io.env).all.find((context) => context.name === name);
  if (known !== undefined && !contexts.isUserContext(known)) {
    throw new InvalidArgumentError(`the context ${name} uses ssh. Choose another name.`);
  }
  const machines = addresses.map(contexts.readTlsAddress);
  if (secret.trim().startsWith(contexts.EXPORT_PREFIX)) {
    const exported = contexts.parseExport(secret, "this");
    const all = [...machines, ...exported.machines];
    return contexts.storeUserContext(name, { ...exported, machines: all }, io.env);
  }
  const { acceptInvitation } = await import("../../remote/accept-invitation.ts");
  io.out(`You are ${describeUser(await acceptInvitation(name, secret, machines, io))}.\n`);
}

function requireUserContext(name: string, { env }: CliIo): contexts.UserContext {
  const context = contexts.findContext(name, env);
  if (context !== undefined && contexts.isUserContext(context)) return context;
  throw new InvalidArgumentError(
    `${name} has no key of a user. \`swarm-node user add\` prints an invitation for such a context.`,
  );
}
