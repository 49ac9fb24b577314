import { Argument, type Command } from "commander";
import type { Client } from "@waggle/client";
import { type Context, contextOf } from "@waggle/client/internal";
import { messageOf, refusal, unavailable } from "../../errors.ts";
import { type CliIo, type FormatOptions, print } from "../../io/cli-io.ts";
import { readKey } from "../../io/read-file.ts";
import { type CliCommand, selectContext, withClient } from "../context.ts";

interface KeyOptions extends FormatOptions {
  readonly quiet?: boolean;
  readonly rotate?: boolean;
}

/** Adds `autolock`, `unlock-key` and `unlock`. */
export function addAutolockCommands(program: CliCommand, io: CliIo): void {
  program
    .subcommand(
      "autolock",
      "require an unlock key whenever a manager starts. A stolen disk then reveals no keys",
    )
    .addArgument(new Argument("<state>", "whether managers are locked").choices(["on", "off"]))
    .printAction(describeKey, async ({ swarm }, state: string) => {
      const EncryptionConfig = { AutoLockManagers: state === "on" };
      await swarm.update((spec) => ({ ...spec, EncryptionConfig }));
      return { unlockKey: await swarm.unlockKey() };
    });
  program
    .subcommand("unlock-key", "print the key that unlocks managers")
    .flag("-q, --quiet", "print only the key")
    .flag("--rotate", "generate a new key first; managers that are down still need the old one")
    .formatOption()
    .clientAction(async ({ swarm }, options: KeyOptions) => {
      if ((await swarm.unlockKey()) === "") {
        throw refusal("there is no unlock key. Create one with `swarm-node autolock on`.");
      }
      if (options.rotate === true) {
        await swarm.update((spec) => spec, { rotateManagerUnlockKey: true });
      }
      const unlockKey = await swarm.unlockKey();
      if (options.quiet === true) io.out(`${unlockKey}\n`);
      else print({ unlockKey }, describeKey, options, io);
    });
  program
    .subcommand(
      "unlock",
      "unlock a manager, or all managers of a context. Reads the unlock key from standard input",
    )
    .action(async (_options: unknown, command: Command) => {
      const context = selectContext(command.optsWithGlobals(), io);
      if (context !== undefined) return unlockContext(context, io);
      return withClient(command, io, async (client) => {
        if (!(await isLocked(client))) throw refusal("this node is not locked");
        await client.swarm.unlock(await readKey(io));
        io.out("This manager is unlocked.\n");
      });
    });
}

async function isLocked(client: Client): Promise<boolean> {
  return (await client.info()).Swarm.LocalNodeState === "locked";
}

/** Unlocks all managers of a context, and continues if one of them fails. */
async function unlockContext({ name, machines }: Context, io: CliIo): Promise<void> {
  const { withManagers } = await import("@waggle/client/internal/machines");
  let key: Promise<string> | undefined;
  const failures: string[] = [];
  for (const machine of machines) {
    io.signal.throwIfAborted();
    await withManagers(contextOf(name, [machine.url]), io, async (client) => {
      if (!(await isLocked(client))) return;
      await client.swarm.unlock(await (key ??= readKey(io)));
      io.out(`${machine.url} is unlocked.\n`);
    }).catch((error: unknown) => {
      const reason = messageOf(error);
      failures.push(reason.startsWith(machine.url) ? reason : `${machine.url}: ${reason}`);
    });
  }
  if (failures.length > 0) throw unavailable(failures.join("\n"));
  if (key === undefined) throw refusal(`no manager of ${name} is locked`);
}

function describeKey({ unlockKey: key }: { readonly unlockKey: string }): string {
  if (key === "") return "Autolock is off.\n";
  return (
    `After each start of a manager, run \`swarm-node unlock\` on it and enter this key:\n\n    ${key}\n\n` +
    "Store it in a password manager. If it is lost while all managers are locked, the swarm cannot be recovered.\n"
  );
}
