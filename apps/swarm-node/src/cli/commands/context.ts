import { InvalidArgumentError } from "commander";
import {
  addToContext,
  contextOf,
  currentContext,
  deleteCredentials,
  findContext,
  isTlsUrl,
  isUserContext,
  LOCAL,
  readContextName,
  readContexts,
  urlsOf,
  writeContexts,
} from "@waggle/client/internal";
import { messageOf } from "../../errors.ts";
import type { CliIo } from "../../io/cli-io.ts";
import { describeUse } from "../../io/describe.ts";
import {
  formatOption,
  type FormatOptions,
  jsonOption,
  print,
  renderTable,
} from "../../io/output.ts";
import type { CliCommand } from "../context.ts";
import { addUserContext, addUserContextCommands, isSecretArgument } from "./user-context.ts";

/** `context`: the swarms on other machines that commands can go to. */
export function addContextCommands(program: CliCommand, io: CliIo): void {
  const group = program
    .command("context")
    .description("send commands to a swarm on other machines, over ssh or TLS");
  group
    .command("add")
    .description("create a context, or add managers to one, and use it from now on")
    .argument("<name>", "name of the context", contextName)
    .argument(
      "[address...]",
      "ssh://USER@HOST[:PORT] of managers; the first that answers is used. Or an invitation or exported context (- reads it from" +
        " standard input; default: $WAGGLE_INVITATION), and further managers as tls://HOST[:PORT]",
    )
    .action(async (name: string, words: string[]) => {
      await add(name, words, io);
      io.out(describeUse(name, io));
    });
  group
    .command("ls")
    .alias("list")
    .description("list contexts; the current one has a star")
    .addOption(formatOption())
    .addOption(jsonOption())
    .action((options: FormatOptions) => {
      const [current, { all }] = [currentContext(io.env), readContexts(io.env)];
      const rows = [{ name: LOCAL, machines: [] }, ...all].map(({ name, machines }) => ({
        name,
        current: name === current,
        machines: urlsOf(machines),
      }));
      const cells = rows.map((row) => [
        row.current ? `${row.name} *` : row.name,
        row.machines.join(" ") || "this machine",
      ]);
      print(rows, () => renderTable(["NAME", "MACHINES"], cells), options, io);
    });
  group
    .command("use")
    .description("choose where commands go from now on")
    .argument("<context>", `name of a context, or ${LOCAL} for the node of this machine`)
    .action(async (name: string) => {
      findContext(name, io.env);
      await writeContexts({ ...readContexts(io.env), current: name }, io.env);
      io.out(describeUse(name, io));
    });
  group
    .command("rm")
    .alias("remove")
    .description("forget a context, or some of its machines; nothing changes on the machines")
    .argument("<context>", "name of a context", contextName)
    .argument("[address...]", "machines to forget (default: the whole context)")
    .action((name: string, addresses: string[]) => remove(name, addresses, io));
  addUserContextCommands(group, io);
}

async function add(name: string, words: readonly string[], io: CliIo): Promise<void> {
  const secret = words.find(isSecretArgument);
  const addresses = words.filter((word) => !isSecretArgument(word));
  const hasKey = readContexts(io.env).all.some((each) => each.name === name && isUserContext(each));
  const needsKey = addresses.length === 0 || (addresses.every(isTlsUrl) && !hasKey);
  if (secret !== undefined || needsKey) await addUserContext(name, secret, addresses, io);
  else await addToContext(contextOf(name, addresses), io.env);
}

async function remove(name: string, addresses: readonly string[], io: CliIo): Promise<void> {
  const known = urlsOf(findContext(name, io.env)?.machines ?? []);
  const urls = urlsOf(contextOf(name, addresses).machines);
  const unknown = urls.find((url) => !known.includes(url));
  if (unknown !== undefined) throw new InvalidArgumentError(`${name} has no machine ${unknown}.`);
  const machines = urls.length === 0 ? [] : known.filter((url) => !urls.includes(url));
  const stored = readContexts(io.env);
  const all = stored.all
    .map((context) => (context.name === name ? contextOf(name, machines) : context))
    .filter((context) => context.machines.length > 0);
  const current = stored.current === name && machines.length === 0 ? LOCAL : stored.current;
  await writeContexts({ current, all }, io.env);
  if (machines.length === 0) await deleteCredentials(name, io.env);
  io.out(`Removed ${machines.length === 0 ? `the context ${name}` : urls.join(", ")}.\n`);
  if (current !== stored.current) io.out(describeUse(current, io));
}

/** Commander adds the name of the argument only to its own kind of error. */
function contextName(text: string): string {
  try {
    return readContextName(text);
  } catch (error) {
    throw new InvalidArgumentError(messageOf(error));
  }
}
