import { InvalidArgumentError, Option } from "commander";
import type { InvitationJson, UserJson, UserRightsJson, WhoAmIJson } from "@waggle/client";
import { type CliIo, type FormatOptions, print } from "../../io/cli-io.ts";
import { describeUser } from "../../io/describe.ts";
import { ago, byName, formatAge } from "../../io/output.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import { readDurationMs } from "../arguments.ts";
import type { CliCommand } from "../context.ts";

interface RightsOptions {
  readonly role?: UserRightsJson["Role"];
  readonly stack: readonly string[];
  readonly allStacks?: boolean;
  readonly inherit?: boolean;
}

interface InviteOptions extends FormatOptions {
  /** In nanoseconds. */
  readonly expires?: number;
  readonly revoke?: boolean;
}

type AddOptions = RightsOptions & Required<Pick<RightsOptions, "role">> & InviteOptions;

const NAME = "name of the user";
const INHERIT =
  "give the user the variables, volumes and logs that removed stacks of these names have left";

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
      "limit the user to this stack, or to a pattern such as 'shop-pr-*' (repeatable)",
    )
    .flag("--inherit", INHERIT)
    .addOption(expiresOption())
    .formatOption()
    .clientAction(async (client, Name: string, options: AddOptions) => {
      const { role: Role, stack: Stacks, inherit: Inherit, expires: Validity } = options;
      const user = { Name, Role, Stacks, Inherit, Validity };
      printInvitation(await client.users.create(user), options, io);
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
    .listOption("--stack <name>", "replace the list of stacks (repeatable)")
    .addOption(
      new Option("--all-stacks", "let a user with the read role see the whole swarm").conflicts(
        "stack",
      ),
    )
    .flag("--inherit", INHERIT)
    .clientAction(async (client, name: string, options: RightsOptions) => {
      const { role, stack, allStacks = false, inherit: Inherit } = options;
      const setsStacks = allStacks || stack.length > 0;
      if (role === undefined && !setsStacks) {
        throw new InvalidArgumentError("add --role or --stack.");
      }
      const rights = { ...(role && { Role: role }), ...(setsStacks && { Stacks: stack }), Inherit };
      io.out(`${describeUser(await client.users.update(name, rights))}\n`);
    });
  group
    .removeCommand("remove a user, and close their connections")
    .argument("<user>", NAME)
    .clientAction(async (client, name: string) => {
      await client.users.remove(name);
      io.out(`${name}\n`);
    });
}

function roleOption(): Option {
  const description =
    "read: view the swarm, or selected stacks; deploy: view and change selected stacks; admin: full access";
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
