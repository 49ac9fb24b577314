import { InvalidArgumentError, Option } from "commander";
import type { Client, InvitationJson, UserJson, UserRightsJson, WhoAmIJson } from "@waggle/client";
import { type CliIo, type FormatOptions, print } from "../../io/cli-io.ts";
import { describeUser } from "../../io/describe.ts";
import { ago, byName, counted, describeError, formatAge } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { readDurationMs } from "../arguments.ts";
import type { CliCommand } from "../context.ts";

interface RightsOptions {
  readonly role?: UserRightsJson["Role"];
  readonly stack: readonly string[];
}

interface InviteOptions extends FormatOptions {
  /** In nanoseconds. */
  readonly expires?: number;
  readonly revoke?: boolean;
}

type AddOptions = Required<RightsOptions> & InviteOptions;

const NAME = "name of the user";

/** `user add | invite | ls | update | rm`, and `whoami` */
export function addUserCommands(program: CliCommand, io: CliIo): void {
  const group = program.subcommand(
    "user",
    "manage users and their roles. Users connect to the managers over TLS, without SSH or root access",
  );
  group
    .subcommand("add", "create a user, and print an invitation for `context add`")
    .argument("<name>", NAME)
    .addOption(roleOption().makeOptionMandatory())
    .listOption(
      "--stack <name>",
      "stack that a user with the deploy role may change, or a pattern such as 'shop-pr-*' (repeatable)",
    )
    .addOption(expiresOption())
    .formatOption()
    .clientAction(async (client, Name: string, options: AddOptions) => {
      const user = { Name, Role: options.role, Stacks: options.stack, Validity: options.expires };
      printInvitation(await client.users.create(user), options, io);
      await mentionVariables(client, Name, options.stack, io);
    });
  group
    .subcommand("invite", "print a new invitation, for another machine or after a lost key")
    .argument("<user>", NAME)
    .flag("--revoke", "revoke the user's existing keys immediately")
    .addOption(expiresOption())
    .formatOption()
    .clientAction(async (client, name: string, options: InviteOptions) => {
      const request = { Validity: options.expires, Revoke: options.revoke };
      printInvitation(await client.users.invite(name, request), options, io);
    });
  group
    .listCommand("list users")
    .printAction(renderUsers, async (client) => (await client.users.list()).sort(byName));
  addChangeCommands(group, io);
  program.subcommand("whoami", "show your user and role in the swarm").printAction(
    (self: WhoAmIJson) => `${describeUser(self)}\n`,
    (client) => client.users.whoAmI(),
  );
}

function addChangeCommands(group: CliCommand, io: CliIo): void {
  group
    .subcommand("update", "change a user's role or stacks, effective immediately")
    .argument("<user>", NAME)
    .addOption(roleOption())
    .listOption("--stack <name>", "replace the list of stacks for the deploy role (repeatable)")
    .clientAction(async (client, name: string, { role, stack }: RightsOptions) => {
      if (role === undefined && stack.length === 0) {
        throw new InvalidArgumentError("add --role or --stack.");
      }
      const rights = { ...(role && { Role: role }), ...(stack.length > 0 && { Stacks: stack }) };
      io.out(`${describeUser(await client.users.update(name, rights))}\n`);
      await mentionVariables(client, name, stack, io);
    });
  group
    .removeCommand("remove a user, and close their connections")
    .argument("<user>", NAME)
    .clientAction(async (client, name: string) => {
      await client.users.remove(name);
      io.out(`${name}\n`);
    });
}

/**
 * Points out the stored variables of stacks given to a user. Variables outlive their stack, so a
 * reused name may expose another team's passwords.
 */
async function mentionVariables(
  { variables }: Client,
  user: string,
  stacks: readonly string[],
  io: CliIo,
): Promise<void> {
  for (const stack of new Set(stacks)) {
    if (stack.endsWith("*")) {
      io.err(
        `${user} can read the stored variables, and delete the volumes, of all stacks that match ${stack}.\n`,
      );
      continue;
    }
    const subject = `${user} can read the stored variables of ${stack}`;
    const list = `\`swarm-node env ls -p ${stack}\``;
    try {
      const { length } = await variables.list(stack);
      if (length > 0) {
        io.err(
          `${subject}: ${list} lists ${counted(length, "name")}. If they belong to an earlier stack of this name, delete them: \`swarm-node env rm --all -p ${stack}\`.\n`,
        );
      }
    } catch (error) {
      // The stack was granted, so only warn.
      io.err(
        `${subject}, if it has any. See ${list}. This command could not list them: ${describeError(error)}\n`,
      );
    }
  }
}

function roleOption(): Option {
  const description =
    "read: view the swarm; deploy: also change selected stacks; admin: full access";
  return new Option("--role <role>", description).choices(["read", "deploy", "admin"]);
}

function expiresOption(): Option {
  const description = "how long the invitation is valid, such as 30m or 72h (default: 24h)";
  return new Option("--expires <duration>", description).argParser((text) => {
    const ms = readDurationMs(text);
    if (ms === undefined) throw new InvalidArgumentError("it needs a unit, such as 30m or 72h.");
    return Math.round(ms * 1e6);
  });
}

/** Standard output gets only the invitation, for scripts. */
function printInvitation(created: InvitationJson, options: FormatOptions, io: CliIo): void {
  const { User, Invitation, Managers } = created;
  print(created, () => `${Invitation}\n`, options, io);
  if (Managers.length === 0) {
    io.err(
      "No manager has an open port for users, so the invitation names none. `swarm-node explain node self` names the cause.\n",
    );
  } else if (options.format !== "json") {
    io.err(
      `\nThis invitation for ${describeUser(User)} works once, until ${User.InvitationExpiresAt ?? ""}. Keep it secret.\n` +
        `On a machine that reaches ${Managers.join(" or ")}, run: swarm-node context add NAME INVITATION\n`,
    );
  }
}

function renderUsers(users: readonly UserJson[], options?: TableOptions): string {
  const rows = users.map(({ Name, Role, Stacks, Keys, InvitationExpiresAt, CreatedAt }) => [
    Name,
    Role,
    Stacks.join(","),
    String(Keys.length),
    InvitationExpiresAt === undefined ? "" : describeExpiry(InvitationExpiresAt),
    ago(CreatedAt),
  ]);
  return renderTable(["NAME", "ROLE", "STACKS", "KEYS", "INVITATION", "CREATED"], rows, options);
}

function describeExpiry(time: string): string {
  const leftMs = Date.parse(time) - Date.now();
  return leftMs > 0 ? `expires in ${formatAge(leftMs)}` : "expired";
}
