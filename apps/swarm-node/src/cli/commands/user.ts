import { InvalidArgumentError, Option } from "commander";
import type { InvitationJson, UserJson, UserRightsJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { describeUser } from "../../io/describe.ts";
import {
  ago,
  byName,
  collect,
  formatAge,
  formatOption,
  type FormatOptions,
  print,
  renderTable,
} from "../../io/output.ts";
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

const NAME = "name of the user";

/** `user add | invite | ls | update | rm`, and `whoami` */
export function addUserCommands(program: CliCommand, io: CliIo): void {
  const group = program
    .command("user")
    .description("manage the users that reach the managers over TLS, without ssh or root");
  group
    .command("add")
    .description("create a user, and print an invitation for `context add`")
    .argument("<name>", NAME)
    .addOption(roleOption().makeOptionMandatory())
    .option("--stack <name>", "a stack that the role deploy may change (repeatable)", collect, [])
    .addOption(expiresOption())
    .addOption(formatOption())
    .clientAction(
      async (client, Name: string, options: Required<RightsOptions> & InviteOptions) => {
        const user = { Name, Role: options.role, Stacks: options.stack, Validity: options.expires };
        printInvitation(await client.users.create(user), options, io);
      },
    );
  group
    .command("invite")
    .description("print a new invitation, for another machine or after a lost key")
    .argument("<user>", NAME)
    .option("--revoke", "remove the keys that the user has, at once", false)
    .addOption(expiresOption())
    .addOption(formatOption())
    .clientAction(async (client, name: string, options: InviteOptions) => {
      const request = { Validity: options.expires, Revoke: options.revoke };
      printInvitation(await client.users.invite(name, request), options, io);
    });
  group
    .command("ls")
    .alias("list")
    .description("list users")
    .addOption(formatOption())
    .clientAction(async (client, options: FormatOptions) =>
      print((await client.users.list()).sort(byName), renderUsers, options, io),
    );
  addChangeCommands(group, io);
  program
    .command("whoami")
    .description("show your user and role in the swarm")
    .addOption(formatOption())
    .clientAction(async (client, options: FormatOptions) =>
      print(await client.users.whoAmI(), (self) => `${describeUser(self)}\n`, options, io),
    );
}

function addChangeCommands(group: CliCommand, io: CliIo): void {
  group
    .command("update")
    .description("change the role or the stacks of a user, at once")
    .argument("<user>", NAME)
    .addOption(roleOption())
    .option("--stack <name>", "replaces all stacks of the role deploy (repeatable)", collect, [])
    .clientAction(async (client, name: string, { role, stack }: RightsOptions) => {
      if (role === undefined && stack.length === 0)
        throw new InvalidArgumentError("add --role or --stack.");
      const rights = { ...(role && { Role: role }), ...(stack.length > 0 && { Stacks: stack }) };
      io.out(`${describeUser(await client.users.update(name, rights))}\n`);
    });
  group
    .command("rm")
    .alias("remove")
    .description("remove a user, and close its connections")
    .argument("<user>", NAME)
    .clientAction(async (client, name: string) => {
      await client.users.remove(name);
      io.out(`${name}\n`);
    });
}

function roleOption(): Option {
  const description = "read: look at the swarm; deploy: also change some stacks; admin: everything";
  return new Option("--role <role>", description).choices(["read", "deploy", "admin"]);
}

function expiresOption(): Option {
  const description = "how long the invitation can be used, such as 30m or 72h (default: 24h)";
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
      "No manager has an open port for users, so the invitation names none. `swarm-node node explain` for a manager names the cause.\n",
    );
  } else if (options.format !== "json") {
    io.err(
      `\nThis invitation for ${describeUser(User)} works once, until ${User.InvitationExpiresAt ?? ""}. Keep it secret.\n` +
        `On a machine that reaches ${Managers.join(" or ")}, run: swarm-node context add NAME INVITATION\n`,
    );
  }
}

function renderUsers(users: readonly UserJson[]): string {
  const rows = users.map(({ Name, Role, Stacks, Keys, InvitationExpiresAt, CreatedAt }) => [
    Name,
    Role,
    Stacks.join(","),
    String(Keys.length),
    InvitationExpiresAt === undefined ? "" : describeExpiry(InvitationExpiresAt),
    ago(CreatedAt),
  ]);
  return renderTable(["NAME", "ROLE", "STACKS", "KEYS", "INVITATION", "CREATED"], rows);
}

function describeExpiry(time: string): string {
  const leftMs = Date.parse(time) - Date.now();
  return leftMs > 0 ? `expires in ${formatAge(leftMs)}` : "expired";
}
