import { join } from "node:path";
import { InvalidArgumentError } from "commander";
import {
  CREDENTIAL_FILES,
  credentialsFolder,
  credentialsOf,
  EXPORT_PREFIX,
  findContext,
  formatExport,
  isUserContext,
  parseExport,
  quote,
  readContexts,
  readTlsAddress,
  storeUserContext,
  type UserContext,
} from "@waggle/client/internal";
import { type CliIo, variable } from "../../io/cli-io.ts";
import { describeUser } from "../../io/describe.ts";
import { readKey } from "../../io/read-file.ts";
import type { CliCommand } from "../context.ts";

const CONTEXT = "name of a context that was made from an invitation";

/** `context export | docker` */
export function addUserContextCommands(group: CliCommand, io: CliIo): void {
  group
    .command("export")
    .description("print a user's context with its key as one word, for WAGGLE_CREDENTIALS in CI")
    .argument("<context>", CONTEXT)
    .action((name: string) => {
      const context = requireUserContext(name, io);
      io.out(`${formatExport({ ...context, credentials: credentialsOf(context, io.env) })}\n`);
    });
  group
    .command("docker")
    .description("print the command that creates a docker context for a user's context")
    .argument("<context>", CONTEXT)
    .action(async (name: string) => {
      const { withManagers } = await import("@waggle/client/internal/machines");
      const url = await withManagers(requireUserContext(name, io), io, async (client) => {
        await client.users.whoAmI();
        return client.machine().address.url;
      });
      const file = (part: keyof typeof CREDENTIAL_FILES): string =>
        join(credentialsFolder(name, io.env), CREDENTIAL_FILES[part]);
      const endpoint = `host=${url.replace("tls", "tcp")},ca=${file("authority")},cert=${file("certificate")},key=${file("key")}`;
      io.out(`docker context create ${name} --docker ${quote(endpoint)}\n`);
    });
}

/** Whether an argument of `context add` is an invitation or an exported context, or stands for one on standard input. */
export function isSecretArgument(text: string): boolean {
  return text === "-" || /^\s*WGL(?:INV|CTX)-/.test(text);
}

/** `context add` for a user. Without `given`, the secret is in a variable. */
export async function addUserContext(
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
  const known = readContexts(io.env).all.find((context) => context.name === name);
  if (known !== undefined && !isUserContext(known))
    throw new InvalidArgumentError(`the context ${name} uses ssh. Choose another name.`);
  const machines = addresses.map(readTlsAddress);
  if (secret.trim().startsWith(EXPORT_PREFIX)) {
    const exported = parseExport(secret, "this");
    const all = [...machines, ...exported.machines];
    return storeUserContext(name, { ...exported, machines: all }, io.env);
  }
  const { acceptInvitation } = await import("../../remote/accept-invitation.ts");
  io.out(`You are ${describeUser(await acceptInvitation(name, secret, machines, io))}.\n`);
}

function requireUserContext(name: string, { env }: CliIo): UserContext {
  const context = findContext(name, env);
  if (context !== undefined && isUserContext(context)) return context;
  throw new InvalidArgumentError(
    `${name} has no key of a user. \`swarm-node user add\` prints an invitation for such a context.`,
  );
}
